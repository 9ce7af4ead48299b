package dev.stator.storagenode.shard;

import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The store of one group as a sorted map. A crash keeps a prefix of the batches since the last
 * flush, and every ingested file.
 */
final class ModelStore {
    /** The content at one point in time. */
    static final class State {
        final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
        StorePosition position = StorePosition.NONE;
        StoreRanges damage = StoreRanges.NONE;

        State copy() {
            State copy = new State();
            copy.rows.putAll(rows);
            copy.position = position;
            copy.damage = damage;
            return copy;
        }

        void apply(StoreBatch batch) {
            for (RangeDelete delete : batch.rangeDeletes()) {
                rows.subMap(delete.range().from(), delete.range().to()).clear();
                damage = damage.without(delete.range());
            }
            write(batch.writes());
            position = new StorePosition(batch.appliedLsn(), batch.state());
        }

        void write(List<StoreWrite> writes) {
            for (StoreWrite write : writes) {
                if (write instanceof StoreWrite.Put put) {
                    rows.put(put.key(), put.value().toArray());
                } else {
                    rows.remove(write.key());
                }
            }
        }

        /** Returns false where the collector wants rows of a damaged range. */
        boolean scan(ShardPort.StoreScan scan) {
            StoreRange range = scan.range();
            List<StoreRange> met = damage.within(range);
            byte[] end = met.isEmpty() ? range.to() : met.getFirst().from();
            for (var row : rows.subMap(range.from(), end).entrySet()) {
                if (!scan.collector().collect(row.getKey(), row.getValue())) {
                    return true;
                }
            }
            return met.isEmpty();
        }
    }

    private sealed interface Unflushed {}

    private record Batch(StoreBatch batch) implements Unflushed {}

    private record File(List<StoreWrite> rows) implements Unflushed {}

    State present = new State();
    State durable = new State();
    private final List<Unflushed> unflushed = new ArrayList<>();

    void apply(StoreBatch batch) {
        present.apply(batch);
        unflushed.add(new Batch(batch));
    }

    void ingest(List<StoreWrite> rows) {
        present.write(rows);
        unflushed.add(new File(rows));
    }

    void flush() {
        durable = present.copy();
        unflushed.clear();
    }

    void crash(SplittableRandom random) {
        int kept = random.nextBoolean() ? 0 : random.nextInt(unflushed.size() + 1);
        for (int i = 0; i < unflushed.size(); i++) {
            switch (unflushed.get(i)) {
                case Batch(var batch) -> {
                    if (i < kept) {
                        durable.apply(batch);
                    }
                }
                case File(var rows) -> durable.write(rows);
            }
        }
        present = durable;
        flush();
    }

    /** Loses the rows of a range for good, as a salvage does. */
    void lose(StoreRange range) {
        present.rows.subMap(range.from(), range.to()).clear();
        present.damage = present.damage.with(range);
        flush();
    }
}
