package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreRange;
import dev.stator.replication.Invariants;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Copies all that can be read of a store with a damaged file into a new one, step by step. What
 * cannot be read becomes {@link UnreadableRanges}. The new store has the positions of the old one,
 * and is given every batch that the old one takes meanwhile. So it ends with the same rows outside
 * its unreadable ranges.
 *
 * <p>Steps and batches must not overlap in time.
 */
final class Salvage implements AutoCloseable {
    /** The new store's cache is small, since nothing reads that store before it is opened again. */
    private static final long CACHE_BYTES = 1 << 20;

    private static final long MEMTABLE_BYTES_MAX = 16L << 20;

    private final RocksPartitionStore damaged;
    private final RocksPartitionStore copy;
    private byte[] cursor = {};

    /** Creates the new store in the given directory. */
    Salvage(RocksPartitionStore damaged, Path directory, RocksStoreOptions options)
            throws IOException {
        this.damaged = damaged;
        this.copy =
                RocksPartitionStore.create(
                        directory,
                        new RocksStoreOptions(
                                CACHE_BYTES,
                                Math.min(options.memtableBytes(), MEMTABLE_BYTES_MAX)));
    }

    /** Copies the positions and the unreadable ranges. It must be called first. */
    void begin() throws IOException {
        List<StoreBatch> positions = new ArrayList<>();
        damaged.appliedPositions()
                .forEach((group, at) ->
                        positions.add(
                                new StoreBatch(
                                        group, at.appliedLsn(), at.state(), List.of(), List.of())));
        copy.write(positions);
        copy.amend(List.of(), damaged.unreadable());
    }

    /** Applies batches that the old store has written. */
    void follow(List<StoreBatch> batches) throws IOException {
        copy.write(batches);
    }

    /**
     * Copies the next rows, and returns whether there may be more. The store's writes wait
     * meanwhile.
     */
    boolean step() throws IOException {
        IntactRows step = IntactRows.read(damaged, new StoreRange(cursor, DamageSearch.END));
        UnreadableRanges unreadable = copy.unreadable();
        copy.amend(
                List.copyOf(step.rows()),
                step.lostTo()
                        .map(to -> unreadable.with(new StoreRange(step.end(), to)))
                        .orElse(unreadable));
        cursor = step.next();
        return Arrays.compareUnsigned(cursor, DamageSearch.END) < 0;
    }

    /** Copies the rows from this key on once more. */
    void rewindTo(byte[] key) {
        if (Arrays.compareUnsigned(key, cursor) < 0) {
            cursor = key;
        }
    }

    /** Makes the new store durable, and closes it. */
    void finish() throws IOException {
        Invariants.check(
                Arrays.compareUnsigned(cursor, DamageSearch.END) >= 0,
                "a copy replaces a store only after its last key");
        Invariants.check(
                copy.appliedPositions().equals(damaged.appliedPositions()),
                "a copy replaces a store only with the same positions",
                copy.appliedPositions(),
                damaged.appliedPositions());
        copy.close();
    }

    @Override
    public void close() throws IOException {
        copy.closeWithoutFlush();
    }
}
