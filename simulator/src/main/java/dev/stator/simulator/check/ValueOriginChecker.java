package dev.stator.simulator.check;

import dev.stator.model.Item;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Checks that every value that a client sees was sent by some client for the same item,
 * acknowledged or not. This covers all kinds of reads, and the images that writes return.
 */
public final class ValueOriginChecker {

    private final Violations violations;
    private final Map<Long, ItemKey> tokens = new HashMap<>();
    private final Map<Long, ItemKey> writes = new HashMap<>();
    private long values;

    ValueOriginChecker(Violations violations) {
        this.violations = violations;
    }

    /** A client is about to send a write. */
    public void calling(long writeId, ItemKey key, ItemCall call) {
        writes.put(writeId, key);
        call.token().ifPresent(token -> tokens.put(token, key));
    }

    /** Checks an item that a client has received for this key. */
    public void seen(ItemKey key, Item item) {
        values++;
        OptionalLong token = WorkloadItems.image(item).token();
        boolean sent =
                WorkloadItems.isOf(key, item)
                        && key.equals(writes.get(WorkloadItems.writeId(item)))
                        && (token.isEmpty() || key.equals(tokens.get(token.getAsLong())))
                        && WorkloadItems.isIntact(item);
        if (!sent) {
            violations.add(
                    Property.VALUE_ORIGIN,
                    key + " was seen as " + Descriptions.of(item) + ", which nobody wrote");
        }
    }

    public long values() {
        return values;
    }
}
