package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.tools.cluster.ViolationException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Checks that an item is deleted after its expiry time and never before, and that the stream
 * attributes the delete to the service. Times are seconds since 1970, of the clock that the nodes
 * use too.
 */
final class ExpiryChecker {
    private static final String EXPIRING = "expiring-";

    /** The last acknowledged expiry time of each item, until it has passed. */
    private final Map<ItemKey, Long> expiries = new HashMap<>();

    private long expired;

    static ItemKey key(long number) {
        return PowerOffTable.key(EXPIRING + number);
    }

    /** Returns whether the item is one that expires; no client deletes such a one. */
    static boolean owns(ItemKey key) {
        return key.partition().startsWith(EXPIRING);
    }

    synchronized void written(ItemKey key, long expires) {
        expiries.put(key, expires);
    }

    /** Returns how many deletes of expired items the stream has delivered. */
    synchronized long expired() {
        return expired;
    }

    /** Checks a record of the stream, which was read at that time. */
    synchronized void check(StreamChange change, long now) throws ViolationException {
        boolean isExpiry = change.after().isEmpty() && owns(change.key());
        if (change.byService() != isExpiry) {
            throw new ViolationException(
                    "the stream names the wrong author of a change: " + change);
        }
        if (isExpiry
                && change.before()
                        .filter(item -> PowerOffTable.number(item, PowerOffTable.EXPIRES) <= now)
                        .isEmpty()) {
            throw new ViolationException("an item was deleted before its time: " + change);
        }
        expired += isExpiry ? 1 : 0;
    }

    /**
     * Checks a consistent reading of the table, which has ended at that time.
     *
     * @param dueBy items that expire up to then must be gone
     * @return such an item that is still there
     */
    synchronized Optional<String> check(Map<ItemKey, Item> table, long now, long dueBy)
            throws ViolationException {
        expiries.values().removeIf(expires -> expires <= now);
        for (ItemKey key : expiries.keySet()) {
            if (!table.containsKey(key)) {
                throw new ViolationException("an item is gone before its time: " + key);
            }
        }
        return table.entrySet().stream()
                .filter(item ->
                        owns(item.getKey())
                                && PowerOffTable.number(item.getValue(), PowerOffTable.EXPIRES)
                                        <= dueBy)
                .map(item -> item.getKey() + " is still there")
                .findFirst();
    }
}
