package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The first rows of a range that can be read, and the damage that follows them.
 *
 * @param rows all rows of the range below {@code end}
 * @param lostTo is present if the keys from {@code end} up to this one cannot be read
 */
public record IntactRows(List<StoreWrite.Put> rows, byte[] end, Optional<byte[]> lostTo) {
    private static final int STEP_BYTES = 1 << 20;

    /** Returns the key at which reading continues. */
    public byte[] next() {
        return lostTo.orElse(end);
    }

    /** Reads about 1 MiB. It does not look at the store's {@link UnreadableRanges}. */
    static IntactRows read(RocksPartitionStore store, StoreRange range) throws IOException {
        RowCollector collector = new RowCollector(store, range.from());
        return collector.takeUpTo(range.to()) || !collector.rows.isEmpty()
                ? collector.ended()
                : collector.skipDamage(range.to());
    }

    private static final class RowCollector {
        private final RocksPartitionStore store;
        private final List<StoreWrite.Put> rows = new ArrayList<>();
        private byte[] cursor;
        private long rowBytes;

        RowCollector(RocksPartitionStore store, byte[] from) {
            this.store = store;
            this.cursor = from;
        }

        IntactRows ended() {
            return new IntactRows(rows, cursor, Optional.empty());
        }

        private void take(byte[] key, byte[] value) {
            rows.add(new StoreWrite.Put(key, value));
            rowBytes += key.length + value.length;
            cursor = StoreRange.after(key);
        }

        /** Takes rows until the step is full, and returns false if damage comes first. */
        boolean takeUpTo(byte[] end) throws IOException {
            try {
                store.scanStored(
                        new StoreRange(cursor, end),
                        (key, value) -> {
                            take(key, value);
                            return rowBytes < STEP_BYTES;
                        });
            } catch (CorruptStoreException e) {
                return false;
            }
            if (rowBytes < STEP_BYTES) {
                cursor = end;
            }
            return true;
        }

        /**
         * Skips the damaged range. If other files have rows before it, these are returned, and the
         * next step finds the damage again.
         */
        IntactRows skipDamage(byte[] end) throws IOException {
            StoreRange lost = new DamageSearch(store::scanStored).firstFrom(cursor);
            takeUpTo(lower(lost.from(), end));
            if (!rows.isEmpty() || Arrays.equals(cursor, end)) {
                return ended();
            }
            takeByGet(cursor);
            byte[] lostTo = lower(lost.to(), end);
            return Arrays.compareUnsigned(cursor, lostTo) < 0
                    ? new IntactRows(rows, cursor, Optional.of(lostTo))
                    : ended();
        }

        /**
         * Reads one row by a get. A scan of a block's last key also reads the next block, and a get
         * does not.
         */
        private void takeByGet(byte[] key) throws IOException {
            byte[] value;
            try {
                value = store.get(key);
            } catch (CorruptStoreException e) {
                return;
            }
            if (value != null) {
                take(key, value);
            }
            cursor = StoreRange.after(key);
        }

        private static byte[] lower(byte[] key, byte[] other) {
            return Arrays.compareUnsigned(key, other) <= 0 ? key : other;
        }
    }
}
