package dev.stator.server.roles.runtime;

import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.store.ChainedReads;
import dev.stator.protocol.store.StoreRange;
import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.ItemVisitor;
import dev.stator.storageengine.store.StoreReader;
import dev.stator.storagenode.shard.port.ShardPort.StoreScan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs a shard's scans of the store on the readers' threads, and their completions on its loop. */
final class ShardScans {
    /** Decoded items of short attributes take about this many times their stored size. */
    private static final int DECODED_SIZE_FACTOR = 4;

    private final Supplier<? extends StoreReader> store;
    private final Supplier<StoreReaders> readers;
    private final EventLoop loop;
    private final Consumer<Throwable> fail;

    ShardScans(
            Supplier<? extends StoreReader> store,
            Supplier<StoreReaders> readers,
            EventLoop loop,
            Consumer<Throwable> fail) {
        this.store = store;
        this.readers = readers;
        this.loop = loop;
        this.fail = fail;
    }

    void scan(StoreScan scan, Runnable then, Consumer<String> damaged) {
        DiskRead reading = () -> readers.get().deliver(loop, scanNow(store.get(), scan), then);
        readers.get().scan(tableOf(scan.range()), scan.account(), () -> read(reading, damaged));
    }

    void scan(ChainedReads reads, Tenant tenant, Runnable then, Consumer<String> damaged) {
        long deadlineNanos =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(tenant.timeLeftMillis());
        DiskRead reading =
                () -> {
                    boolean isLate = tenant.hasDeadline() && System.nanoTime() - deadlineNanos >= 0;
                    readers.get().deliver(loop, isLate ? 0 : store.get().read(reads), then);
                };
        readers.get().scan(tableOf(reads.range()), tenant.account(), () -> read(reading, damaged));
    }

    /** The first bytes of a key name its table or index. */
    private static long tableOf(StoreRange range) {
        return ByteBuffer.wrap(Arrays.copyOf(range.from(), Long.BYTES)).getLong();
    }

    /**
     * Scans on the calling thread, and returns an estimate of the heap that the collector now
     * holds.
     */
    static long scanNow(StoreReader reader, StoreScan scan) throws IOException {
        long[] bytes = {0};
        ItemVisitor visitor =
                (key, value) -> {
                    bytes[0] += value.length;
                    return scan.collector().collect(key, value);
                };
        if (scan.forward()) {
            reader.scan(scan.range(), visitor);
        } else {
            reader.scanReverse(scan.range(), visitor);
        }
        return bytes[0] * DECODED_SIZE_FACTOR;
    }

    /**
     * Reads on the calling thread. Damage goes to the loop, and any other failure stops the node.
     */
    void read(DiskRead read, Consumer<String> damaged) {
        try {
            read.run();
        } catch (CorruptStoreException e) {
            String detail = String.valueOf(e.getMessage());
            loop.execute(() -> damaged.accept(detail));
        } catch (IOException e) {
            fail.accept(new UncheckedIOException(e));
        } catch (RuntimeException | Error e) {
            fail.accept(e);
        }
    }
}
