package dev.stator.simulator.check;

import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that every entry was evaluated on exactly its prefix of the log.
 *
 * <p>The log carries results, not requests, but each result names its call. The checker evaluates
 * that call again, with its own small model, on the item that the earlier entries produce. The
 * condition must hold, and the result must equal the entry's.
 *
 * <p>No call may have two entries, and an item's timestamps must rise. An item that a transaction
 * only checks gets an entry that changes just its timestamp.
 */
public final class PrefixEvaluationChecker implements CommitListener {

    private final Violations violations;
    private final Runnable onBlindDelete;
    private final Map<Long, SentCall> calls = new HashMap<>();
    private final Map<ItemKey, List<Guard>> deletes = new HashMap<>();
    private final Map<ItemKey, List<Guard>> checks = new HashMap<>();
    private final Map<ByteBuffer, ItemState> items = new HashMap<>();

    /** The items for which a client has sent an unconditional delete. They need not exist. */
    private final Set<ByteBuffer> deletedUnconditionally = new HashSet<>();

    private long entries;

    private static final class SentCall {
        private final ItemKey key;
        private final ItemCall call;
        private boolean evaluated;

        SentCall(ItemKey key, ItemCall call) {
            this.key = key;
            this.call = call;
        }
    }

    /** An item's state after the entries so far. */
    private record ItemState(
            @Nullable ItemKey key, ItemImage image, long writeId, long timestampMicros) {
        static final ItemState NOTHING = new ItemState(null, ItemImage.ABSENT, 0, Long.MIN_VALUE);
    }

    PrefixEvaluationChecker(Violations violations, Runnable onBlindDelete) {
        this.onBlindDelete = onBlindDelete;
        this.violations = violations;
    }

    /** A client is about to send a write. */
    public void calling(long writeId, ItemKey key, ItemCall call) {
        if (call instanceof ItemCall.Delete(Guard guard)) {
            deletes.computeIfAbsent(key, _ -> new ArrayList<>()).add(guard);
        } else {
            calls.put(writeId, new SentCall(key, call));
        }
    }

    /**
     * A client is about to send a delete without a condition, which a leader may log without
     * reading the item.
     */
    public void deletingUnconditionally(byte[] storeKey) {
        deletedUnconditionally.add(ByteBuffer.wrap(storeKey));
    }

    /** Records that a client is about to send a transaction with a condition check of the item. */
    public void checking(ItemKey key, Guard guard) {
        checks.computeIfAbsent(key, _ -> new ArrayList<>()).add(guard);
    }

    @Override
    public void committed(StoreWrite write) {
        entries++;
        ByteBuffer storeKey = ByteBuffer.wrap(write.key());
        ItemState before = items.getOrDefault(storeKey, ItemState.NOTHING);
        items.put(
                storeKey,
                switch (write) {
                    case StoreWrite.Put(var _, StoreValue value) ->
                            put(before, StoredItem.parse(value));
                    case StoreWrite.Delete delete -> deleted(before, delete);
                });
    }

    private ItemState put(ItemState before, StoredItem stored) {
        Item item = stored.item();
        ItemImage image = WorkloadItems.image(item);
        long writeId = WorkloadItems.writeId(item);
        SentCall called = calls.get(writeId);
        if (called == null || !WorkloadItems.isOf(called.key, item)) {
            violations.add(
                    Property.PREFIX_EVALUATION,
                    "the log holds " + image + " by write " + writeId + " of nobody");
        } else if (!isChecked(before, image, writeId)) {
            evaluate(before, image, writeId, called);
        }
        if (stored.timestampMicros() <= before.timestampMicros()) {
            violations.add(
                    Property.PREFIX_EVALUATION,
                    "write %d has timestamp %d after %d"
                            .formatted(
                                    writeId, stored.timestampMicros(), before.timestampMicros()));
        }
        return new ItemState(
                called == null ? null : called.key, image, writeId, stored.timestampMicros());
    }

    /**
     * Returns whether a transaction's condition check explains the entry. Such an entry changes
     * only the timestamp.
     */
    private boolean isChecked(ItemState before, ItemImage image, long writeId) {
        return before.key() != null
                && before.writeId() == writeId
                && before.image().equals(image)
                && checks.getOrDefault(before.key(), List.of()).stream()
                        .anyMatch(guard -> guard.holds(image));
    }

    private void evaluate(ItemState before, ItemImage image, long writeId, SentCall called) {
        if (called.evaluated) {
            violations.add(
                    Property.PREFIX_EVALUATION,
                    "write %d of %s has two entries".formatted(writeId, called.key));
        }
        called.evaluated = true;
        boolean holds = called.call.guard().holds(before.image());
        if (!holds || !called.call.after(before.image()).equals(image)) {
            violations.add(
                    Property.PREFIX_EVALUATION,
                    "write %d of %s, %s, is %s in the log, where the item was %s%s"
                            .formatted(
                                    writeId,
                                    called.key,
                                    Descriptions.of(called.call),
                                    image,
                                    before.image(),
                                    holds ? "" : " and the condition did not hold"));
        }
    }

    /**
     * A delete's entry names no call, so any requested delete whose condition holds explains it.
     */
    private ItemState deleted(ItemState before, StoreWrite.Delete delete) {
        ItemKey key = before.key();
        if (!before.image().present() || key == null) {
            if (deletedUnconditionally.contains(ByteBuffer.wrap(delete.key()))) {
                onBlindDelete.run();
            } else {
                violations.add(
                        Property.PREFIX_EVALUATION,
                        "a delete of what is not there: " + StoreKey.placementKey(delete.key()));
            }
        } else {
            List<Guard> asked = deletes.getOrDefault(key, List.of());
            if (asked.stream().noneMatch(guard -> guard.holds(before.image()))) {
                violations.add(
                        Property.PREFIX_EVALUATION,
                        "a delete of %s that nobody asked for, where the item was %s from write %d"
                                .formatted(key, before.image(), before.writeId()));
            }
        }
        return new ItemState(key, ItemImage.ABSENT, 0, before.timestampMicros());
    }

    /** Whether the result of a call that is no delete was ever committed. */
    boolean hasEntry(long writeId) {
        SentCall called = calls.get(writeId);
        return called != null && called.evaluated;
    }

    /** How many results were evaluated once more. */
    public long entries() {
        return entries;
    }
}
