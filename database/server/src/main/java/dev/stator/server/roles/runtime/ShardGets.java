package dev.stator.server.roles.runtime;

import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.PartitionStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a shard's reads of single keys from the store.
 *
 * <p>The shard first probes the memtables and the block cache on its own thread, since passing a
 * get to another thread costs more than such a read. After a miss the reader repeats that work, so
 * the shard probes only occasionally while most probes miss.
 *
 * <p>The remaining gets of a batch of tasks go to the {@link StoreReaders} together. While the page
 * cache answers them, one reader takes many in a row and is woken once. The longer gets wait for
 * the disk, the fewer go to each reader, down to one, so that the disk works on several at a time.
 *
 * <p>The shard's loop owns this object.
 */
final class ShardGets {
    static final int GETS_PER_READER_MAX = 32;

    /**
     * The target duration of one reader's share of gets. The last get of a share waits that long.
     */
    private static final long READER_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** While most probes miss, only one get in this many probes the memory. */
    static final int PROBE_EVERY = 32;

    /** The weight of the latest probe or get in the moving averages. */
    private static final double LATEST_WEIGHT = 1.0 / 32;

    /** A reader delivers its results early once they reach this size. */
    private static final long DELIVERED_BYTES = 256 << 10;

    private final Supplier<PartitionStore> store;
    private final Supplier<StoreReaders> readers;
    private final EventLoop loop;
    private final Consumer<Throwable> onFailure;
    private final List<PendingGet> unsent = new ArrayList<>();
    private double missRate;
    private double getNanos;
    private int skippedProbes;

    /** One get. The loop passes it to a reader, which fills in the result and passes it back. */
    private static final class PendingGet {
        private final byte[] key;
        private final Consumer<byte @Nullable []> then;
        private final Consumer<String> damaged;
        private byte @Nullable [] value;
        private @Nullable String damage;
        private long tookNanos;

        PendingGet(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
            this.key = key;
            this.then = then;
            this.damaged = damaged;
        }

        void complete() {
            if (damage == null) {
                then.accept(value);
            } else {
                damaged.accept(damage);
            }
        }
    }

    /**
     * Takes suppliers, because the store and the readers are opened after the shards are created.
     */
    ShardGets(
            Supplier<PartitionStore> store,
            Supplier<StoreReaders> readers,
            EventLoop loop,
            Consumer<Throwable> onFailure) {
        this.store = store;
        this.readers = readers;
        this.loop = loop;
        this.onFailure = onFailure;
    }

    /** Reads a key. The loop runs one of the callbacks later, never within this call. */
    void get(byte[] key, Consumer<byte @Nullable []> then, Consumer<String> damaged) {
        PendingGet get = new PendingGet(key, then, damaged);
        try {
            if (isProbeDue() && isInMemory(get)) {
                loop.execute(get::complete);
            } else {
                unsent.add(get);
            }
        } catch (IOException e) {
            onFailure.accept(new UncheckedIOException(e));
        }
    }

    private boolean isProbeDue() {
        if (missRate > 0.5 && ++skippedProbes < PROBE_EVERY) {
            return false;
        }
        skippedProbes = 0;
        return true;
    }

    private boolean isInMemory(PendingGet get) throws IOException {
        boolean isKnown = true;
        try {
            switch (store.get().getFromMemory(get.key)) {
                case PartitionStore.MemoryRead.Known(var value) -> get.value = value;
                case PartitionStore.MemoryRead.OnDisk _ -> isKnown = false;
            }
        } catch (CorruptStoreException e) {
            get.damage = String.valueOf(e.getMessage());
        }
        missRate += ((isKnown ? 0 : 1) - missRate) * LATEST_WEIGHT;
        return isKnown;
    }

    /** Hands the gets since the last call to the readers; to be called after each batch. */
    void send() {
        int each = (int) Math.clamp(READER_NANOS / getNanos, 1, GETS_PER_READER_MAX);
        for (int from = 0; from < unsent.size(); from += each) {
            List<PendingGet> gets =
                    List.copyOf(unsent.subList(from, Math.min(from + each, unsent.size())));
            readers.get().get(() -> readOrReport(gets), (double) gets.size() / each);
        }
        unsent.clear();
    }

    // ---- On a reader's thread

    private void readOrReport(List<PendingGet> gets) {
        try {
            read(gets);
        } catch (IOException e) {
            onFailure.accept(new UncheckedIOException(e));
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void read(List<PendingGet> gets) throws IOException {
        List<PendingGet> done = new ArrayList<>(gets.size());
        long bytes = 0;
        for (PendingGet get : gets) {
            read(get);
            done.add(get);
            bytes += get.value == null ? 0 : get.value.length;
            if (bytes >= DELIVERED_BYTES) {
                deliver(done, bytes);
                done = new ArrayList<>();
                bytes = 0;
            }
        }
        if (!done.isEmpty()) {
            deliver(done, bytes);
        }
    }

    private void read(PendingGet get) throws IOException {
        long beganNanos = System.nanoTime();
        try {
            get.value = store.get().get(get.key);
        } catch (CorruptStoreException e) {
            get.damage = String.valueOf(e.getMessage());
        }
        get.tookNanos = System.nanoTime() - beganNanos;
    }

    private void deliver(List<PendingGet> done, long bytes) {
        readers.get().deliver(loop, bytes, () -> complete(done));
    }

    // ---- Back on the loop

    private void complete(List<PendingGet> done) {
        for (PendingGet get : done) {
            // Cap the sample: a reader that was descheduled does not show a slow disk.
            getNanos += ((double) Math.min(get.tookNanos, READER_NANOS) - getNanos) * LATEST_WEIGHT;
            get.complete();
            get.value = null; // The reader still holds the get while it reads further ones.
        }
    }
}
