package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreRanges;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.changelog.ChangeLogOptions;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.store.PartitionStore;
import dev.stator.storageengine.store.StoreFile;
import dev.stator.storagenode.partition.PartitionHost.Urgency;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class StoreLoopTest {
    private static final long GROUP = 7;
    private static final byte[] KEY = {1};
    private static final LogEntry ENTRY =
            new LogEntry(1, Ballot.NONE, LogEntry.Kind.COMMAND, new byte[0]);

    /** As much as is written together. */
    private static final byte[] LARGE = new byte[16 << 20];

    private final SlowDisk store = new SlowDisk();
    private final BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final CompletableFuture<List<String>> notificationsAtSpoolFlush =
            new CompletableFuture<>();
    private volatile boolean hasSpace = true;
    private volatile int shards = 1;
    private final StoreLoop loop = loop(store, StoreLoop.GATHER_NANOS_MAX);

    /** An empty change log in memory. */
    static ChangeLog changes() {
        return changes(new MemoryDisk());
    }

    static StoreLoop.Stores stores(PartitionStore items, ChangeLog changes) {
        try {
            return new StoreLoop.Stores(
                    items,
                    changes,
                    Backlog.open(new MemoryDisk(), changes, _ -> {}),
                    new DiskFullRetry(Optional.empty()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ChangeLog changes(Disk disk) {
        try {
            return ChangeLog.open(
                    disk,
                    new UUID(1, 2),
                    ChangeLogOptions.keeping(ChangeLogOptions.RETENTION_MILLIS, 1 << 20),
                    _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static StoreLoop.StoreBounds bounds(long gatherNanos) {
        return new StoreLoop.StoreBounds(gatherNanos, 128 << 20, 48 << 20, 28 << 20, 32 << 20);
    }

    private StoreLoop loop(SlowDisk disk, long gatherNanosMax) {
        return loop(disk, gatherNanosMax, changes());
    }

    private StoreLoop loop(SlowDisk disk, long gatherNanosMax, ChangeLog changes) {
        return loop(stores(disk, changes), gatherNanosMax);
    }

    private StoreLoop loop(StoreLoop.Stores stores, long gatherNanosMax) {
        return new StoreLoop(
                "store",
                stores,
                bounds(gatherNanosMax),
                System::currentTimeMillis,
                new StoreLoop.Listener() {
                    @Override
                    public void applied(int shard, Map<GroupId, Long> lsns) {
                        notifications.add("applied " + lsns.get(new GroupId(GROUP)));
                    }

                    @Override
                    public void flushed(Map<Long, Long> lsns) {
                        notifications.add("flushed " + lsns.get(GROUP));
                    }

                    @Override
                    public void flushSpool() {
                        notificationsAtSpoolFlush.complete(List.copyOf(notifications));
                    }

                    @Override
                    public boolean hasSpaceToFlush() {
                        return hasSpace;
                    }

                    @Override
                    public long spareBytes() {
                        return hasSpace ? Long.MAX_VALUE : -1;
                    }

                    @Override
                    public int shards() {
                        return shards;
                    }
                },
                failure::complete);
    }

    @BeforeEach
    void start() {
        loop.start();
    }

    @AfterEach
    void close() {
        store.flushes.release(1_000);
        loop.close();
    }

    /** Gives it the next write of one item, for which a client waits. */
    private void apply(long lsn) {
        give(lsn, new byte[] {(byte) lsn});
        loop.expedite(Urgency.NOW);
    }

    private void give(long lsn, byte[] value) {
        give(loop, lsn, value);
    }

    private static void give(StoreLoop loop, long lsn, byte[] value) {
        StoreWrite write = new StoreWrite.Put(KEY, value);
        loop.apply(0, new StoreBatch(GROUP, lsn, List.of(write), List.of()));
    }

    private void flush(String name) {
        loop.flush(() -> notifications.add(name));
    }

    private @Nullable String next() throws InterruptedException {
        return notifications.poll(30, TimeUnit.SECONDS);
    }

    @Test
    void writesGoOnWhileAFlushIsInFlight() throws Exception {
        apply(1);
        flush("first");
        assertThat(next()).isEqualTo("applied 1");
        store.begun.acquire();
        apply(2);
        assertThat(next()).isEqualTo("applied 2");
        store.flushes.release();
        assertThat(next()).isEqualTo("flushed 1");
        assertThat(next()).isEqualTo("first");
    }

    /** Gives it an entry that writes nothing, such as the delete of a large item with an index. */
    private void applyEntry(long group, long lsn, int mebibytes) {
        loop.apply(
                0,
                new StoreBatch(
                        group,
                        lsn,
                        new byte[0],
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        Optional.empty(),
                        mebibytes << 20));
        loop.expedite(Urgency.NOW);
    }

    @Test
    void theStoreIsFlushedWhenOneLogOrAllTogetherHaveGrownByTheirBound() throws Exception {
        store.flushes.release(2);
        applyEntry(GROUP, 1, 27);
        assertThat(next()).isEqualTo("applied 1");
        applyEntry(GROUP, 2, 1);
        assertThat(next()).isEqualTo("applied 2");
        assertThat(notifications.poll(10, TimeUnit.SECONDS)).isEqualTo("flushed 2");

        applyEntry(GROUP + 1, 1, 27);
        assertThat(next()).isEqualTo("applied null");
        applyEntry(GROUP, 3, 20);
        assertThat(next()).isEqualTo("applied 3");
        applyEntry(GROUP, 4, 1);
        assertThat(next()).isEqualTo("applied 4");
        assertThat(notifications.poll(10, TimeUnit.SECONDS)).isEqualTo("flushed 4");
    }

    @Test
    void theSpoolIsFlushedBeforeALogMayBeCut() throws Exception {
        store.flushes.release();
        apply(1);
        assertThat(next()).isEqualTo("applied 1");
        flush("done");
        assertThat(notificationsAtSpoolFlush.get(30, TimeUnit.SECONDS)).isEmpty();
        assertThat(next()).isEqualTo("flushed 1");
    }

    @Test
    void aFlushWaitsUntilTheDiskHasSpace() throws Exception {
        store.flushes.release();
        hasSpace = false;
        flush("late");
        apply(1);
        assertThat(next()).isEqualTo("applied 1");
        apply(2);
        assertThat(next()).isEqualTo("applied 2");
        hasSpace = true;
        apply(3);
        assertThat(next()).isEqualTo("applied 3");
        assertThat(next()).isEqualTo("flushed 3");
        assertThat(next()).isEqualTo("late");
    }

    /** No replica takes part before, and without them there will be no free space. */
    @Test
    void theChangeLogIsFlushedWhereTheStoreWaitsForSpace() throws Exception {
        hasSpace = false;
        ChangeLog changes = changes();
        try (StoreLoop other = loop(store, 0, changes)) {
            other.log(new GroupId(GROUP), ENTRY);
            other.flushChanges(() -> notifications.add("flushed: " + changes.isFlushed()));
            assertThat(next()).isEqualTo("flushed: true");
        }
    }

    @Test
    void oldChangesGoWhereTheDiskIsFull() throws Exception {
        ChangeLog changes = changes();
        changes.add(new GroupId(GROUP), ENTRY, 0);
        changes.flush();
        SlowDisk other = new SlowDisk();
        try (StoreLoop full = loop(other, 0, changes)) {
            full.start();
            full.flush(() -> {});
            other.begun.acquire();
            hasSpace = false;
            other.flushes.release(1_000);
            await().atMost(Duration.ofSeconds(60)).until(() -> changes.status().files() == 0);
        }
    }

    @Test
    void soDoAllBacklogs() throws Exception {
        SlowDisk other = new SlowDisk();
        StoreLoop.Stores stores = stores(other, changes());
        GroupId group = new GroupId(GROUP);
        stores.backlog().keep(group, List.of(ENTRY), System.currentTimeMillis());
        try (StoreLoop full = loop(stores, 0)) {
            full.start();
            full.flush(() -> {});
            other.begun.acquire();
            hasSpace = false;
            other.flushes.release(1_000);
            await().atMost(Duration.ofSeconds(60)).until(() -> !stores.backlog().has(group));
        }
    }

    @Test
    void aLoopThatNeverRanClosesItsFiles() {
        SlowDisk other = new SlowDisk();
        loop(other, 0).close();
        assertThat(other.closed).isTrue();
    }

    @Test
    void whatIsAskedForDuringAFlushIsDoneByTheNextOneTogether() throws Exception {
        apply(1);
        flush("first");
        assertThat(next()).isEqualTo("applied 1");
        store.begun.acquire();
        apply(2);
        assertThat(next()).isEqualTo("applied 2");
        flush("second");
        apply(3);
        assertThat(next()).isEqualTo("applied 3");
        flush("third");
        store.flushes.release(2);
        assertThat(next()).isEqualTo("flushed 1");
        assertThat(next()).isEqualTo("first");
        assertThat(next()).isEqualTo("flushed 3");
        assertThat(next()).isEqualTo("second");
        assertThat(next()).isEqualTo("third");
    }

    @Test
    void manyWritesAreFlushedWithoutBeingAsked() throws Exception {
        store.flushes.release(1_000);
        long lsn = 0;
        String last = "";
        while (!"flushed".equals(last) && lsn < 1_000) {
            give(++lsn, new byte[16 << 20]);
            String reported = next();
            last = reported == null ? "nothing" : reported.split(" ", -1)[0];
        }
        assertThat(last).isEqualTo("flushed");
    }

    /** One that would else wait for ever. */
    @ParameterizedTest
    @EnumSource
    void anExpeditedWriteIsAppliedWithoutDelay(Urgency urgency) throws Exception {
        for (int lsn = 1; lsn <= 10; lsn++) {
            try (StoreLoop longDelay = loop(new SlowDisk(), Long.MAX_VALUE / 4)) {
                longDelay.start();
                give(longDelay, lsn, new byte[] {1});
                longDelay.expedite(urgency);
                assertThat(next()).isEqualTo("applied " + lsn);
            }
        }
    }

    /** Which costs the store one write, and its memory one value. */
    @Test
    void whatIsWrittenOftenIsWrittenOnce() throws Exception {
        for (int lsn = 1; lsn <= 5_000; lsn++) {
            give(lsn, new byte[] {(byte) lsn});
        }
        assertThat(next()).isEqualTo("applied 5000");
        assertThat(store.writes).as("of items").hasValue(1);
        assertThat(store.get(KEY)).containsExactly((byte) 5_000);
    }

    /** To wait for more is of use only where there is space for it. */
    @Test
    void aLoopThatIsBehindDoesNotWait() throws Exception {
        store.flushes.release(1_000);
        int fullWrites = 50;
        long start = System.nanoTime();
        for (int lsn = 1; lsn <= fullWrites; lsn++) {
            give(lsn, LARGE);
        }
        String last = next();
        while (last != null && !last.equals("applied " + fullWrites)) {
            last = next();
        }
        assertThat(last).isEqualTo("applied " + fullWrites);
        assertThat(System.nanoTime() - start)
                .isLessThan(fullWrites * StoreLoop.GATHER_NANOS_MAX / 2);
    }

    @Test
    void aStoreThatFallsBehindIsReportedToItsWriters() throws Exception {
        store.stands.acquire();
        give(1, LARGE);
        long lsn = 1;
        while (loop.keepsUp() && lsn < 100) {
            give(++lsn, LARGE);
        }
        assertThat(lsn).as("of 16 MiB each").isEqualTo(8);
        long before = loop.behindNanos();
        assertThat(before).isPositive();
        assertThat(loop.behindNanos()).as("while it stands still").isGreaterThan(before);
        store.stands.release();
        store.flushes.release(1_000);
        String last = next();
        while (last != null && !last.equals("applied " + lsn)) {
            last = next();
        }
        assertThat(loop.keepsUp()).isTrue();
        assertThat(loop.behindNanos()).isZero();
    }

    @Test
    void whatWasGivenIsInTheStoreOnceTheLoopIsClosed() throws Exception {
        store.flushes.release(1_000);
        give(1, new byte[] {1});
        loop.close();
        assertThat(store.appliedPositions()).containsKey(GROUP);
    }

    @Test
    void aFlushThatFailsIsReported() throws Exception {
        store.broken = true;
        store.flushes.release();
        apply(1);
        flush("never");
        assertThat(failure.get(30, TimeUnit.SECONDS)).hasMessageContaining("the disk is full");
        assertThat(notifications).doesNotContain("never");
    }

    /** The WAL has to keep what the change log lacks. */
    @Test
    void aFlushThatTheChangeLogFailsIsNotReported() throws Exception {
        SimulatedDisk broken = new SimulatedDisk();
        SlowDisk healthy = new SlowDisk();
        healthy.flushes.release(1_000);
        try (StoreLoop other = loop(healthy, 0, changes(broken.open()))) {
            broken.arm(SimulatedDisk.Fault.SYNC);
            other.apply(0, new StoreBatch(GROUP, 1, List.of(), List.of()).logging(ENTRY));
            other.flush(() -> notifications.add("never"));
            other.start();
            assertThat(failure.get(30, TimeUnit.SECONDS)).hasMessageContaining("injected");
        }
        assertThat(notifications).containsExactly("applied 1");
    }

    private static StoreBatch row(long lsn, int key, byte[] value) {
        return new StoreBatch(
                GROUP,
                lsn,
                new byte[0],
                List.of(new StoreWrite.Put(new byte[] {(byte) key}, value)),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                value.length);
    }

    private void awaitNotification(String reported) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofSeconds(30))
                .until(() -> notifications.contains(reported));
    }

    private StoreFile file() throws IOException {
        StoreFile file = store.newFile();
        file.append(List.of(new StoreWrite.Put(KEY, new byte[] {9})));
        file.finish();
        return file;
    }

    @Test
    void aFileIsIngestedAfterWhatWasGivenBeforeIt() throws Exception {
        give(1, new byte[] {1});
        loop.ingest(file());
        loop.apply(0, row(2, 2, KEY));
        loop.expedite(Urgency.NOW);

        awaitNotification("applied 2");
        assertThat(store.get(KEY)).containsExactly(9);
    }

    @Test
    void aChildIsReportedAsAppliedWithItsParent() throws Exception {
        StoreBatch parent = new StoreBatch(GROUP + 1, 9, List.of(), List.of());

        loop.apply(0, parent.splitting(row(4, 1, KEY)));

        assertThat(next()).isEqualTo("applied 4");
    }

    @Test
    void aWriteIsOfBoundedSizeAndClosingMakesAsManyAsItTakes() {
        StoreLoop waiting = loop(new SlowDisk(), 0);
        waiting.apply(0, row(1, 1, LARGE));
        waiting.apply(0, row(2, 2, KEY));

        waiting.close();

        assertThat(notifications).containsExactly("applied 1", "applied 2");
    }

    @Test
    void closingFlushesTheChangeLog() {
        ChangeLog changes = changes();
        StoreLoop waiting = loop(new SlowDisk(), 0, changes);
        waiting.log(new GroupId(GROUP), ENTRY);

        waiting.close();

        assertThat(changes.isFlushed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"26, 26", "28, 1"})
    void eitherWhatIsWrittenOrWhatTheLogHoldsBringsOneFlushAbout(int mebibytes, int keys)
            throws Exception {
        SlowDisk other = new SlowDisk();
        other.flushes.release(1_000);
        byte[] value = new byte[1 << 20];
        try (StoreLoop busy = loop(other, 0)) {
            for (int lsn = 1; lsn <= mebibytes; lsn++) {
                busy.apply(0, row(lsn, lsn % keys, value));
            }
            busy.start();
            awaitNotification("flushed " + mebibytes);

            give(busy, 99, KEY);
            awaitNotification("applied 99");
        }
        assertThat(other.begun.availablePermits()).as("flushes").isOne();
    }

    @Test
    void whereTheOldChangesOfAHostedGroupEndedStaysKnown() throws Exception {
        ChangeLog changes = changes();
        changes.add(new GroupId(GROUP), ENTRY, 0);
        changes.add(new GroupId(GROUP + 1), ENTRY, 0);
        SlowDisk other = new SlowDisk();
        other.flushes.release();
        try (StoreLoop tidying = loop(other, 0, changes)) {
            give(tidying, 1, KEY);
            tidying.flush(() -> {});
            tidying.start();
            other.begun.acquire();
        }

        assertThat(changes.lastLsns()).containsOnlyKeys(GROUP);
    }

    @Test
    void theBacklogIsFlushedWithTheChangeLog() throws Exception {
        StoreLoop.Stores stores = stores(new SlowDisk(), changes());
        stores.backlog().keep(new GroupId(GROUP), List.of(ENTRY), 0);
        try (StoreLoop other = loop(stores, 0)) {
            other.flushChanges(
                    () -> notifications.add("in files: " + (stores.backlog().sizeBytes() > 0)));

            assertThat(next()).isEqualTo("in files: true");
        }
    }

    @Test
    void theFilesOfADamagedStoreAreKeptUntilNoReplicaIsVoid() throws Exception {
        store.flushes.release(1_000);
        store.replaced = true;
        loop.disown(0, StoreRanges.NONE);
        loop.apply(0, StorePosition.markingNoStore(new GroupId(GROUP)));
        loop.apply(0, new StoreBatch(GROUP + 1, 1, List.of(), List.of()));
        loop.flush(() -> notifications.add("kept: " + store.replaced));
        awaitNotification("kept: true");

        apply(1);
        loop.flush(() -> notifications.add("kept: " + store.replaced));

        awaitNotification("kept: false");
    }

    /** Its replicas may be about to say that they are void. */
    @Test
    void theFilesOfADamagedStoreAreKeptUntilEveryShardHasStarted() throws Exception {
        store.flushes.release(1_000);
        store.replaced = true;
        shards = 2;
        loop.disown(0, StoreRanges.NONE);
        loop.flush(() -> notifications.add("kept: " + store.replaced));
        awaitNotification("kept: true");

        loop.disown(1, StoreRanges.NONE);
        loop.flush(() -> notifications.add("kept: " + store.replaced));

        awaitNotification("kept: false");
    }

    @Test
    void damageIsForgottenOnceEveryShardHasDisownedAllOfIt() throws Exception {
        store.flushes.release(1_000);
        store.replaced = true;
        shards = 2;
        store.memory.lose(StoreRange.of(KEY));
        loop.disown(0, store.damage());
        loop.disown(1, StoreRanges.NONE);
        loop.flush(() -> notifications.add("kept: " + store.replaced));
        awaitNotification("kept: true");
        assertThat(store.damage().contains(KEY)).isTrue();

        loop.disown(1, store.damage());
        loop.flush(() -> notifications.add("kept: " + store.replaced));

        awaitNotification("kept: false");
        assertThat(store.get(KEY)).isNull();
    }

    @Test
    void closingWaitsForTheFlushInFlight() throws Exception {
        apply(1);
        flush("first");
        store.begun.acquire();
        Thread closing = Thread.ofPlatform().start(loop::close);
        while (closing.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        assertThat(store.closedWhileFlushing).isFalse();
        store.flushes.release();
        closing.join();
        assertThat(store.closed).isTrue();
        assertThat(store.closedWhileFlushing).isFalse();
    }
}
