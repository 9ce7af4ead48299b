package dev.stator.storagenode.partition;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.replication.Invariants;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The items that transactions have prepared, as the leader of a partition knows them (ATC'23,
 * section 3.3). Each intent is a separate row, so the item is unchanged until the transaction is
 * committed; a new leader reads the rows before it evaluates anything.
 *
 * <pre>
 *        prepare proposed             finish proposed               finish committed
 *  free ──────────────────► PREPARED ─────────────────► FINISHING ───────────────────► free
 *                                                           │ another prepare is proposed
 *                                                           └──────────────────────────► PREPARED
 * </pre>
 *
 * <ul>
 *   <li>PREPARED: other writes and transactional reads are refused.
 *   <li>FINISHING: writes are evaluated on the image that the pending finish makes; reads of
 *       transactions are refused, since what they would see is not that image yet.
 * </ul>
 */
final class PreparedItems {
    private final SequencedMap<PlacementKey, PreparedItem> items = new LinkedHashMap<>();

    /** An item's intent, and the change that its commit will make. */
    static final class PreparedItem {
        private final TransactionIntent intent;
        private final Optional<Command.Change> change;
        private final long sinceMillis;
        private long finishLsn;

        private PreparedItem(
                TransactionIntent intent, Optional<Command.Change> change, long sinceMillis) {
            this.intent = intent;
            this.change = change;
            this.sinceMillis = sinceMillis;
        }

        TransactionIntent intent() {
            return intent;
        }

        Optional<Command.Change> change() {
            return change;
        }

        /**
         * Returns the item after the commit. One that was only checked gets the timestamp as well.
         */
        @Nullable StoredItem imageAfter(@Nullable StoredItem before) {
            if (change.isPresent()) {
                return change.get() instanceof Command.Change.Put put ? put.item() : null;
            }
            return before == null
                    ? null
                    : StoredItem.of(before.item(), intent.timestampMicros(), before.sizeBytes());
        }

        boolean finishing() {
            return finishLsn != 0;
        }

        private Conflict conflict(long nowMillis) {
            // The clock may have been set back since.
            return new Conflict(
                    intent, Math.abs(nowMillis - sinceMillis) >= PartitionLimits.STALLED_MILLIS);
        }
    }

    /** Takes the intents that a new leader has read from the store. */
    void load(List<Command.Prepared> found, long nowMillis) {
        items.clear();
        found.forEach(prepared ->
                items.put(
                        prepared.key(),
                        new PreparedItem(prepared.intent(), prepared.change(), nowMillis)));
    }

    /** Returns the intents in a range. No write may be in flight. */
    List<Command.Prepared> in(KeyRange range) {
        return items.entrySet().stream()
                .filter(each -> range.contains(each.getKey()))
                .map(each ->
                        new Command.Prepared(
                                each.getKey(), each.getValue().intent, each.getValue().change))
                .toList();
    }

    /** Drops the intents of a range that now belongs to a child. */
    void splitOff(KeyRange range) {
        items.keySet().removeIf(range::contains);
    }

    /** Drops all intents from memory, because the leadership is lost. */
    void abandon() {
        items.clear();
    }

    /** Returns the lowest timestamp of a transaction, or {@code Long.MAX_VALUE} without one. */
    long oldestMicros() {
        long oldest = Long.MAX_VALUE;
        for (PreparedItem each : items.values()) {
            oldest = Math.min(oldest, each.intent.timestampMicros());
        }
        return oldest;
    }

    /** Returns the highest timestamp of a transaction, or zero without one. */
    long newestMicros() {
        return items.values().stream()
                .mapToLong(each -> each.intent.timestampMicros())
                .max()
                .orElse(0);
    }

    boolean full() {
        return items.size() >= PartitionLimits.PREPARED_ITEMS_MAX;
    }

    /** Returns the conflict that refuses a write of the key, or null if there is none. */
    @Nullable Conflict conflictOfWrite(PlacementKey key, long nowMillis) {
        PreparedItem present = items.get(key);
        return present == null || present.finishing() ? null : present.conflict(nowMillis);
    }

    /**
     * Returns the conflict that refuses a transactional read of the key, or null if there is none.
     */
    @Nullable Conflict conflictOfRead(PlacementKey key, long nowMillis) {
        PreparedItem present = items.get(key);
        return present == null ? null : present.conflict(nowMillis);
    }

    /** Returns the key's intent, or null if it has none or its finish is proposed. */
    @Nullable PreparedItem unfinished(PlacementKey key) {
        PreparedItem present = items.get(key);
        return present == null || present.finishing() ? null : present;
    }

    void proposed(Prepare prepare, Optional<Command.Change> change, long nowMillis) {
        PreparedItem before =
                items.putLast(prepare.key(), new PreparedItem(prepare.intent(), change, nowMillis));
        Invariants.check(
                before == null || before.finishing(),
                "two transactions prepare one item",
                prepare.key(),
                prepare.intent());
    }

    void finishProposed(PreparedItem finished, long lsn) {
        Invariants.check(!finished.finishing(), "finished twice", finished.intent(), lsn);
        finished.finishLsn = lsn;
    }

    /** Frees the key if this committed entry finishes its transaction. */
    void committed(PlacementKey key, long lsn) {
        PreparedItem present = items.get(key);
        if (present != null && present.finishLsn == lsn) {
            items.remove(key);
        }
    }
}
