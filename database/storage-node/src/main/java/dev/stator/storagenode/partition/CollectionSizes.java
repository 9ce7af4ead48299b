package dev.stator.storagenode.partition;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command.CollectionEffect;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.store.StoreValue;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the sizes of the item collections with writes in flight, at the leader of a table with
 * local secondary indexes.
 *
 * <p>A collection is open while any of its keys has a queue. Its size is read when it is opened,
 * before any write to it is evaluated. Each proposed write then updates the size. So a write is
 * evaluated on exactly the size that the log below it gives.
 */
final class CollectionSizes {
    private final LocalIndexes indexes;
    private final CommittedItems rows;
    private final PartitionHost host;
    private final SequencedMap<PlacementKey, ItemCollection> open = new LinkedHashMap<>();

    static final class ItemCollection {
        private final PlacementKey key;
        private final List<KeyQueue> waiting = new ArrayList<>(1);
        private int queues;
        private boolean reading = true;
        private long bytes;
        private @Nullable PendingWrite newest;

        private ItemCollection(PlacementKey key) {
            this.key = key;
        }

        long bytes() {
            return bytes;
        }

        /** Returns the newest write to the collection that was proposed while it is open. */
        @Nullable PendingWrite newest() {
            return newest;
        }

        void proposed(PendingWrite write, long bytesAfter) {
            Invariants.check(!reading, "a size that is not known yet");
            Invariants.check(bytesAfter >= 0, "a collection has a negative size", key, bytesAfter);
            newest = write;
            bytes = bytesAfter;
        }
    }

    CollectionSizes(LocalIndexes indexes, CommittedItems rows, PartitionHost host) {
        this.indexes = indexes;
        this.rows = rows;
        this.host = host;
    }

    /**
     * Adds a key's queue to its collection, and opens that if necessary.
     *
     * @param onSizeKnown gets the queue when the size is known, perhaps from within the call
     * @param refused gets the queue and the answer if the size cannot be read
     */
    void join(
            KeyQueue queue,
            Consumer<KeyQueue> onSizeKnown,
            BiConsumer<KeyQueue, PartitionResponse> refused) {
        PlacementKey key = queue.key().collection();
        ItemCollection present = open.get(key);
        if (present != null) {
            present.queues++;
            queue.joined(present);
            if (present.reading) {
                present.waiting.add(queue);
            } else {
                onSizeKnown.accept(queue);
            }
            return;
        }
        ItemCollection opened = new ItemCollection(key);
        open.put(key, opened);
        opened.queues++;
        queue.joined(opened);
        opened.waiting.add(queue);
        byte[] row = indexes.sizeKey(key);
        rows.read(
                row,
                value ->
                        release(
                                opened,
                                sizeRead(opened, row, value)
                                        ? onSizeKnown
                                        : waiting -> refused.accept(waiting, Refusals.UNDECODABLE)),
                () -> release(opened, waiting -> refused.accept(waiting, Refusals.DAMAGED)));
    }

    private boolean sizeRead(ItemCollection collection, byte[] row, @Nullable StoreValue value) {
        try {
            collection.bytes = SealedRow.size(value == null ? null : value.toArray());
            collection.reading = false;
            return true;
        } catch (MalformedEncodingException e) {
            host.corrupt(row, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static void release(ItemCollection collection, Consumer<KeyQueue> then) {
        List<KeyQueue> released = new ArrayList<>(collection.waiting);
        collection.waiting.clear();
        for (KeyQueue queue : released) {
            if (!queue.abandoned()) {
                then.accept(queue);
            }
        }
    }

    /** Returns what a change does to local indexes; empty if the table has none. */
    Optional<CollectionEffect> effect(KeyQueue queue, @Nullable StoredItem after) {
        ItemCollection collection = queue.collection();
        return collection == null
                ? Optional.empty()
                : Optional.of(indexes.effect(queue.image(), after, collection.bytes()));
    }

    /**
     * Returns whether a change grows a collection beyond its limit. Shrinking is always allowed.
     */
    boolean isTooLarge(KeyQueue queue, CollectionEffect effect) {
        ItemCollection collection = queue.collection();
        return collection != null
                && effect.collectionBytes() > collection.bytes()
                && effect.collectionBytes() > host.collectionBytesMax();
    }

    /** Notes that a key's queue has closed. The collection closes with its last queue. */
    void leave(ItemCollection collection) {
        collection.queues--;
        if (collection.queues == 0) {
            open.remove(collection.key, collection);
        }
    }

    /** Closes all collections, because the leadership is lost. */
    void abandon() {
        open.clear();
    }
}
