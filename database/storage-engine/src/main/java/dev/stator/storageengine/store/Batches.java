package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sums up the batches that a store writes together. */
final class Batches {
    /** What a change takes in a batch of RocksDB besides key and value, the checksum included. */
    private static final int WRITE_OVERHEAD_BYTES = 24;

    private static final int RESERVED_BYTES_MAX = 16 << 20;

    private Batches() {}

    /**
     * Returns each group's last batch. All batches are written together, so only its position is
     * ever visible.
     */
    static Collection<StoreBatch> lastOfEachGroup(List<StoreBatch> batches) {
        Map<Long, StoreBatch> last = new LinkedHashMap<>();
        for (StoreBatch batch : batches) {
            last.put(batch.groupId(), batch);
        }
        return last.values();
    }

    /** Returns the number of rows that are put or deleted, without the groups' positions. */
    static int rows(List<StoreBatch> batches) {
        int rows = 0;
        for (StoreBatch batch : batches) {
            rows += batch.writes().size();
        }
        return rows;
    }

    static int deletes(List<StoreBatch> batches) {
        int deletes = 0;
        for (StoreBatch batch : batches) {
            for (StoreWrite write : batch.writes()) {
                deletes += write instanceof StoreWrite.Delete ? 1 : 0;
            }
        }
        return deletes;
    }

    /**
     * Estimates the size of RocksDB's batch, so that it is allocated once: growing it copies it.
     */
    static int expectedBytes(List<StoreBatch> batches) {
        long bytes = 0;
        for (StoreBatch batch : batches) {
            for (StoreWrite write : batch.writes()) {
                bytes += WRITE_OVERHEAD_BYTES + write.key().length;
                if (write instanceof StoreWrite.Put put) {
                    bytes += put.value().length();
                }
            }
        }
        return (int) Math.min(bytes, RESERVED_BYTES_MAX);
    }

    static boolean writesInto(StoreRange range, List<StoreBatch> batches) {
        return batches.stream()
                .flatMap(batch -> batch.writes().stream())
                .anyMatch(write -> range.contains(write.key()));
    }
}
