package dev.stator.tools.poweroff;

import dev.stator.model.Item;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.tools.cluster.ViolationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that the stream delivers each change once and in order.
 *
 * <p>Each record's old image must equal the new image of the item's previous record, and the last
 * new images must equal the table. Every acknowledged write must have a record, and no refused
 * write may have one.
 */
final class StreamChecker {
    /** The table as rebuilt from the records so far. */
    private final Map<ItemKey, Item> images = new HashMap<>();

    private final Set<Write> delivered = new HashSet<>();

    /** Acknowledged writes for which no check has found a record yet. */
    private final Set<Write> awaited = new HashSet<>();

    private final Set<Write> refused = new HashSet<>();
    private long records;

    private record Write(ItemKey key, long number) {
        @Override
        public String toString() {
            return "write " + number + " of " + key;
        }
    }

    /** A client has ended a put or an update, which leaves its number in the item. */
    synchronized void written(ItemKey key, long number, CallOutcome outcome) {
        if (outcome.isRefused()) {
            refused.add(new Write(key, number));
        } else if (outcome == CallOutcome.DONE) {
            awaited.add(new Write(key, number));
        }
    }

    synchronized long records() {
        return records;
    }

    synchronized void take(StreamChange change) throws ViolationException {
        records++;
        Item last = images.get(change.key());
        if (!Objects.equals(last, change.before().orElse(null))
                || change.before().equals(change.after())) {
            throw new ViolationException(
                    "the stream skips or repeats a change: %s follows %s"
                            .formatted(change, PowerOffTable.describe(last)));
        }
        if (change.after().isEmpty()) {
            images.remove(change.key());
            return;
        }
        images.put(change.key(), change.after().get());
        if (!delivered.add(new Write(change.key(), WorkloadItems.writeId(change.after().get())))) {
            throw new ViolationException("the stream tells a write twice: " + change);
        }
    }

    /**
     * Checks the records up to now against a consistent reading of the table, while no client
     * writes.
     *
     * @return what the stream has not delivered yet
     */
    synchronized Optional<String> check(Map<ItemKey, Item> table) throws ViolationException {
        for (Write write : refused) {
            if (delivered.contains(write)) {
                throw new ViolationException(
                        "the stream tells of a write that was refused: " + write);
            }
        }
        awaited.removeIf(delivered::contains);
        return awaited.stream()
                .map(write -> "no record tells of " + write)
                .findFirst()
                .or(() -> CopyChecker.difference(table, images.values()));
    }
}
