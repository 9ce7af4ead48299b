package dev.stator.storage.store;

import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StoreRange;
import dev.stator.core.store.StoreWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Copies all that can be read of a store with a damaged file into a new one, step by step. What
 * cannot be read becomes {@link Holes}. The new store has the positions of the old one, and is
 * given every batch that the old one takes meanwhile. So it ends with the same rows outside its
 * holes.
 *
 * <p>Steps and batches must not overlap in time.
 */
final class Salvage implements AutoCloseable {
    /** The store's writes wait for one step. */
    private static final int STEP_BYTES = 1 << 20;

    /** Nothing reads the new store before it is opened again. */
    private static final long CACHE_BYTES = 1 << 20;

    private static final long MEMTABLE_BYTES_MAX = 16L << 20;

    private final RocksPartitionStore damaged;
    private final RocksPartitionStore sound;
    private byte[] cursor = {};
    private final List<StoreWrite> rows = new ArrayList<>();
    private long rowBytes;

    /**
     * @param directory of the new store
     */
    Salvage(RocksPartitionStore damaged, Path directory, RocksStoreOptions options)
            throws IOException {
        this.damaged = damaged;
        this.sound =
                RocksPartitionStore.create(
                        directory,
                        new RocksStoreOptions(
                                CACHE_BYTES,
                                Math.min(options.memtableBytes(), MEMTABLE_BYTES_MAX)));
    }

    /** To be called before anything else. */
    void begin() throws IOException {
        List<StoreBatch> positions = new ArrayList<>();
        damaged.appliedPositions()
                .forEach((group, at) ->
                        positions.add(
                                new StoreBatch(
                                        group, at.appliedLsn(), at.state(), List.of(), List.of())));
        sound.write(positions);
        sound.amend(List.of(), damaged.holes());
    }

    /** The old store has taken these batches. */
    void follow(List<StoreBatch> batches) throws IOException {
        sound.write(batches);
    }

    /** Copies the next rows, and returns whether there may be more. */
    boolean step() throws IOException {
        if (!takeUpTo(DamageSearch.END) && rows.isEmpty()) {
            passDamage();
        }
        sound.amend(rows, sound.holes());
        rows.clear();
        rowBytes = 0;
        return Arrays.compareUnsigned(cursor, DamageSearch.END) < 0;
    }

    private void take(byte[] key, byte[] value) {
        rows.add(new StoreWrite.Put(key, value));
        rowBytes += key.length + value.length;
        cursor = StoreRange.after(key);
    }

    /** Takes rows until the step is full, and returns false where damage comes first. */
    private boolean takeUpTo(byte[] end) throws IOException {
        try {
            damaged.scanStored(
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

    /** Other files may have rows before the damaged block; the next step then meets it again. */
    private void passDamage() throws IOException {
        StoreRange lost = new DamageSearch(damaged::scanStored).firstFrom(cursor);
        takeUpTo(lost.from());
        if (rows.isEmpty()) {
            byte[] from = cursor;
            if (takesAlone(from)) {
                from = StoreRange.after(from);
            }
            sound.amend(List.of(), sound.holes().with(new StoreRange(from, lost.to())));
            cursor = lost.to();
        }
    }

    /** A scan of a block's last key looks into the next block, and a get does not. */
    private boolean takesAlone(byte[] key) throws IOException {
        try {
            byte[] value = damaged.get(key);
            if (value != null) {
                take(key, value);
            }
            return true;
        } catch (CorruptStoreException e) {
            return false;
        }
    }

    /** Copies the rows from this key on once more. */
    void rewindTo(byte[] key) {
        if (Arrays.compareUnsigned(key, cursor) < 0) {
            cursor = key;
        }
    }

    /** Makes the new store durable, and closes it. */
    void finish() throws IOException {
        sound.close();
    }

    @Override
    public void close() throws IOException {
        sound.closeWithoutFlush();
    }
}
