package dev.stator.storageengine.store;

import dev.stator.model.Bytes;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Collects batches that a store will write together, and drops the writes that a later batch of the
 * same group overwrites.
 *
 * <p>A key belongs to one group at a time, and changes its group only by a batch that removes
 * ranges or splits. So nothing is merged across such a batch.
 *
 * <p>One thread owns it.
 */
public final class PendingBatches {
    private List<StoreBatch> merged = new ArrayList<>();
    private final SequencedMap<Long, Merging> merging = new LinkedHashMap<>();
    private long sizeBytes;

    /** A group's writes since the last batch that removed ranges. */
    private static final class Merging {
        private final Map<Bytes, StoreWrite> newest = new HashMap<>();
        private StoreBatch last;

        Merging(StoreBatch first) {
            this.last = first;
        }

        StoreBatch toBatch() {
            return new StoreBatch(
                    last.groupId(),
                    last.appliedLsn(),
                    last.state(),
                    List.copyOf(newest.values()),
                    List.of());
        }
    }

    /** Adds a batch after all earlier ones. */
    public void add(StoreBatch batch) {
        if (batch.removesPosition()
                || !batch.rangeDeletes().isEmpty()
                || batch.child().isPresent()) {
            endMerging();
            merged.add(batch);
            sizeBytes += StoreWrite.sizeBytes(batch.writes());
            batch.child().ifPresent(this::add);
            return;
        }
        Merging group = merging.computeIfAbsent(batch.groupId(), _ -> new Merging(batch));
        group.last = batch;
        for (StoreWrite write : batch.writes()) {
            StoreWrite before = group.newest.put(Bytes.wrap(write.key()), write);
            sizeBytes += write.sizeBytes() - (before == null ? 0 : before.sizeBytes());
        }
    }

    private void endMerging() {
        merging.values().forEach(group -> merged.add(group.toBatch()));
        merging.clear();
    }

    public boolean isEmpty() {
        return merged.isEmpty() && merging.isEmpty();
    }

    /** Returns the size of the keys and values that are to be written. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Removes and returns all batches, in an order in which they can be written. */
    public List<StoreBatch> take() {
        endMerging();
        List<StoreBatch> taken = merged;
        merged = new ArrayList<>();
        sizeBytes = 0;
        return taken;
    }
}
