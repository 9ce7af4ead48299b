package dev.stator.consumers.streams;

import static dev.stator.router.consumertable.ConsumerTable.number;
import static dev.stator.router.consumertable.ConsumerTable.value;

import dev.stator.model.Item;
import dev.stator.router.consumertable.ConsumerTable.ItemKey;
import dev.stator.router.consumertable.ConsumerTable.RowWrite;
import java.util.Map;
import java.util.Objects;

/** The writes by which the released build 1ba1ada7 claims and saves, with its expressions. */
public final class ReleasedWrites {
    private ReleasedWrites() {}

    /** Claims or saves a mapping that was last seen so, with the same state. */
    public static RowWrite ofMapping(Item seen, String holder) {
        long serial = seen.get("serial") == null ? 0 : number(seen, "serial");
        return new RowWrite(
                ItemKey.of(seen),
                "SET #serial = :next, #holder = :holder, #checkpoint = :checkpoint,"
                        + " #progress = :progress",
                "attribute_exists(#mapping)"
                        + " AND (attribute_not_exists(#serial) OR #serial = :serial)",
                Map.of(
                        ":serial", value(serial),
                        ":next", value(serial + 1),
                        ":holder", value(holder),
                        ":checkpoint", Objects.requireNonNull(seen.get("checkpoint")),
                        ":progress", Objects.requireNonNull(seen.get("progress"))));
    }

    public static RowWrite claimOfReplica(ItemKey key, String holder) {
        return new RowWrite(
                key,
                "SET #holder = :holder ADD #claims :one, #saves :one",
                "",
                Map.of(":holder", value(holder), ":one", value(1)));
    }

    /** Saves the same state again, as the holder that has read this item after its claim. */
    static RowWrite saveOfReplica(Item claimed, long saves) {
        return new RowWrite(
                ItemKey.of(claimed),
                "SET #state = :state, #saves = :saves",
                "#holder = :holder AND #claims = :claims AND #saves <= :saves",
                Map.of(
                        ":state", Objects.requireNonNull(claimed.get("state")),
                        ":holder", Objects.requireNonNull(claimed.get("holder")),
                        ":claims", value(number(claimed, "claims")),
                        ":saves", value(saves)));
    }
}
