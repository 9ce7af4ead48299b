package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.DiskSpace;
import dev.stator.storageengine.disk.SpaceReserve;
import dev.stator.storageengine.store.StoreFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store that finds the disk full. */
class FullStoreTest implements StoreLoop.Listener, RecordLog.Listener {
    private static final long GROUP = 7;
    private static final long DISK_BYTES = 1L << 40;

    private final SlowDisk store = new SlowDisk();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CompletableFuture<Map<Long, Long>> flushed = new CompletableFuture<>();
    private SpaceReserve reserve;
    private DiskFullRetry diskFullRetry;
    private StoreLoop loop;

    @Override
    public void synced(int shard, long records) {}

    @Override
    public void wantsCheckpoint(GroupId group) {}

    @Override
    public void applied(int shard, Map<GroupId, Long> lsns) {}

    @Override
    public void flushed(Map<Long, Long> lsns) {
        flushed.complete(lsns);
    }

    @Override
    public int shards() {
        return 1;
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        reserve = new SpaceReserve(directory);
        diskFullRetry = new DiskFullRetry(Optional.of(reserve));
        diskFullRetry.setWaiting(true);
        StoreLoop.Stores usual = StoreLoopTest.stores(store, StoreLoopTest.changes());
        var stores = new StoreLoop.Stores(store, usual.changes(), usual.backlog(), diskFullRetry);
        loop =
                new StoreLoop(
                        "store",
                        stores,
                        StoreLoopTest.bounds(0),
                        System::currentTimeMillis,
                        this,
                        failure::complete);
        store.flushes.release(1_000);
        loop.start();
    }

    @AfterEach
    void close() {
        diskFullRetry.setWaiting(false);
        loop.close();
    }

    private void write() {
        StoreWrite row = new StoreWrite.Put(new byte[] {1}, new byte[] {1});
        loop.apply(0, new StoreBatch(GROUP, 1, List.of(row), List.of()));
    }

    private DiskSpaceMonitor keeper(long freeBytes) {
        FreeSpace free = new FreeSpace("data", () -> new DiskSpace(freeBytes, DISK_BYTES));
        return new DiskSpaceMonitor(
                free, diskFullRetry, store, new DiscardingLog(1, this), SpaceReserve.FILE_BYTES);
    }

    @Test
    void writesIngestionsAndFlushesAreRepeated() throws Exception {
        store.findsNoSpaceAtFirst = true;
        StoreFile file = store.newFile();
        file.append(List.of(new StoreWrite.Put(new byte[] {2}, new byte[] {2})));
        file.finish();
        write();
        loop.ingest(file);
        loop.flush(() -> {});
        await().until(() -> flushed.isDone() || failure.isDone());

        assertThat(failure).isNotDone();
        assertThat(flushed.get()).containsEntry(GROUP, 1L);
        assertThat(store.get(new byte[] {1})).containsExactly(1);
        assertThat(store.get(new byte[] {2})).containsExactly(2);
    }

    @Test
    void theReserveIsBuiltWhereThereIsSpaceAndReleasedAsFarAsTheStoreNeedsIt() throws Exception {
        keeper(DISK_BYTES).check();
        assertThat(reserve.sizeBytes()).isEqualTo(SpaceReserve.FILE_BYTES);
        reserve.grow();
        reserve.grow();
        keeper(0).check();
        assertThat(reserve.sizeBytes())
                .as("another program would take it")
                .isEqualTo(3L * SpaceReserve.FILE_BYTES);

        store.isFull = true;
        write();
        await().until(diskFullRetry::storeWaits);
        keeper(0).check();
        assertThat(reserve.sizeBytes()).isEqualTo(SpaceReserve.FILE_BYTES);
    }
}
