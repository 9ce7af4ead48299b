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
 * Batches on their way to a store, which will write them together: so what a later one of a group
 * overwrites need not be written, and is forgotten here.
 *
 * <p>Relies on what holds for a store: a key belongs to one group at a time, and changes hands only
 * by batches that remove ranges or split. What came before such a batch is not merged with what
 * comes after it.
 *
 * <p>Single owner.
 */
public final class PendingBatches {
    private List<StoreBatch> merged = new ArrayList<>();
    private final SequencedMap<Long, Merging> merging = new LinkedHashMap<>();
    private long sizeBytes;

    /** What has come of a group since the last batch that removed ranges. */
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

    /** The next batch, after all that were added before. */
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

    /** What is to be written, in bytes of keys and values. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Gives away all that was added, in an order in which it can be written. */
    public List<StoreBatch> take() {
        endMerging();
        List<StoreBatch> taken = merged;
        merged = new ArrayList<>();
        sizeBytes = 0;
        return taken;
    }
}
