package dev.stator.storageengine.wal;

import static dev.stator.storageengine.wal.WalHistory.NODE;
import static dev.stator.storageengine.wal.WalHistory.payload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.FileDisk;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.wal.WalHistory.Entry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedWalTest {
    private static final WalOptions SMALL = new WalOptions(600, 256, 100);

    private final SimulatedDisk disk = new SimulatedDisk();

    private SharedWal created() throws IOException {
        return SharedWal.create(disk.open(), NODE, SMALL);
    }

    @Test
    void recordsComeBackInTheirOrderAcrossSegments() throws IOException {
        List<Entry> expected = new ArrayList<>();
        try (SharedWal wal = created()) {
            for (long number = 1; number <= 50; number++) {
                boolean reset = number % 5 == 0;
                wal.append(number % 3, reset, payload(number));
                expected.add(new Entry(number % 3, reset, number));
                if (number % 4 == 0) {
                    wal.sync();
                }
            }
            wal.forget(2);
            expected.add(new Entry(2, false, 0));
            wal.sync();
            assertThat(wal.segmentCount()).isGreaterThan(3);
        }
        disk.crashLosingUnsynced();
        assertThat(WalHistory.replay(disk, SMALL)).isEqualTo(expected);
        assertThat(WalHistory.replay(disk, SMALL)).as("a second time").isEqualTo(expected);
    }

    @Test
    void aPowerFailureInASyncOfNothingLeavesTheRecordsAsTheyAre() throws IOException {
        WalOptions options = new WalOptions(1 << 13, 1 << 12, 1 << 12);
        for (int seed = 0; seed < 2_000; seed++) {
            SimulatedDisk own = new SimulatedDisk();
            SharedWal wal = SharedWal.create(own.open(), NODE, options);
            wal.append(1, true, payload(1));
            for (int syncs = seed % 250; syncs >= 0; syncs--) {
                wal.sync();
                wal.appendNothing();
            }
            wal.writeSyncPoint();
            own.crash(new SplittableRandom(seed));

            assertThat(WalHistory.replay(own, options))
                    .as("seed %d", seed)
                    .containsExactly(new Entry(1, true, 1));
        }
    }

    @Test
    void recordsLargerThanTheBufferAndTheSegmentAreKept(@TempDir Path directory)
            throws IOException {
        WalOptions options = new WalOptions(1 << 16, 1 << 14, 1 << 12);
        byte[] large = new byte[3_000_000];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) (i * 31);
        }
        try (FileDisk files = FileDisk.open(directory);
                SharedWal wal = SharedWal.create(files, NODE, options)) {
            for (int i = 0; i < 3; i++) {
                wal.append(7, false, large);
                wal.append(8, true, new byte[0]);
                wal.sync();
            }
        }
        List<Integer> lengths = new ArrayList<>();
        WalVisitor visitor =
                new WalVisitor() {
                    @Override
                    public void record(long groupId, boolean reset, byte[] payload) {
                        lengths.add(payload.length);
                        assertThat(payload).isEqualTo(groupId == 7 ? large : new byte[0]);
                        assertThat(reset).isEqualTo(groupId == 8);
                    }

                    @Override
                    public void forgotten(long groupId) {
                        throw new AssertionError();
                    }
                };
        try (FileDisk files = FileDisk.open(directory);
                SharedWal wal = SharedWal.open(files, NODE, options, visitor)) {
            assertThat(wal.recovery()).isEqualTo(new WalRecovery(6, java.util.Optional.empty()));
            assertThat(lengths).containsExactly(3_000_000, 0, 3_000_000, 0, 3_000_000, 0);
        }
    }

    /** A page that is not full is written again with what follows, whatever was written before. */
    @Test
    void batchesThatEndAnywhereInAPageAreKept() throws IOException {
        WalOptions options = new WalOptions(1 << 18, 1 << 14, 1 << 14);
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> expected = new ArrayList<>();
        SharedWal.create(disk.open(), NODE, options).close();
        for (int run = 0; run < 20; run++) {
            disk.crashLosingUnsynced();
            List<byte[]> found = new ArrayList<>();
            SharedWal wal = WalHistory.open(disk, options, collecting(found));
            assertThat(found).as("run %d", run).containsExactlyElementsOf(expected);
            for (int batch = 0; batch < 20; batch++) {
                for (int record = random.nextInt(1, 4); record > 0; record--) {
                    byte[] payload = new byte[random.nextInt(12_000)];
                    random.nextBytes(payload);
                    wal.append(1, false, payload);
                    expected.add(payload);
                }
                wal.sync();
                if (random.nextBoolean()) {
                    wal.writeSyncPoint();
                }
            }
        }
    }

    /**
     * Where less is left of the buffer than the header of a record, that goes into the next one.
     */
    @Test
    void aBatchMayFillTheBufferUpToAnyByte() throws IOException {
        for (int bytes = 0; bytes < 50; bytes++) {
            SimulatedDisk some = new SimulatedDisk();
            SharedWal wal = SharedWal.create(some.open(), NODE, SMALL);
            List<byte[]> expected = new ArrayList<>();
            byte[] first = new byte[bytes];
            wal.append(1, false, first);
            expected.add(first);
            for (int record = 0; record < 400; record++) {
                wal.append(1, false, new byte[30]);
                expected.add(new byte[30]);
            }
            wal.sync();
            some.crashLosingUnsynced();
            List<byte[]> found = new ArrayList<>();
            WalHistory.open(some, SMALL, collecting(found));
            assertThat(found).as("after %d bytes", bytes).containsExactlyElementsOf(expected);
        }
    }

    private static WalVisitor collecting(List<byte[]> payloads) {
        return new WalVisitor() {
            @Override
            public void record(long groupId, boolean reset, byte[] payload) {
                payloads.add(payload);
            }

            @Override
            public void forgotten(long groupId) {}
        };
    }

    @Test
    void ofAnArrayOnlySoManyBytesAreTheRecord() throws IOException {
        SharedWal wal = created();
        byte[] written = payload(1);
        byte[] longer = Arrays.copyOf(written, written.length + 5);
        wal.append(1, false, longer, written.length);
        wal.append(1, false, payload(2));
        wal.sync();
        disk.crashLosingUnsynced();
        assertThat(WalHistory.replay(disk, SMALL))
                .containsExactly(new Entry(1, false, 1), new Entry(1, false, 2));
    }

    @Test
    void whatWasAppendedAndNotSyncedIsNotThereAfterAPowerFailure() throws IOException {
        SharedWal wal = created();
        wal.append(1, false, payload(1));
        wal.sync();
        wal.append(1, false, payload(2));
        assertThat(wal.unsyncedBytes()).isPositive();
        disk.crashLosingUnsynced();
        assertThat(WalHistory.replay(disk, SMALL)).containsExactly(new Entry(1, false, 1));
    }

    @Test
    void oneSyncServesTheWholeBatch() throws IOException {
        SharedWal wal = SharedWal.create(disk.open(), NODE, WalOptions.DEFAULT);
        long before = disk.syncs();
        for (long number = 1; number <= 1000; number++) {
            wal.append(number, false, payload(number));
        }
        wal.sync();
        wal.sync();
        assertThat(disk.syncs() - before).isEqualTo(1);
        assertThat(wal.unsyncedBytes()).isZero();
    }

    /** Else the next sync may take what is new for what is there already. */
    @Test
    void afterASyncNothingIsUnsyncedAlsoInANewSegment() throws IOException {
        try (SharedWal wal = created()) {
            for (long number = 1; wal.segmentCount() < 4; number++) {
                wal.append(1, false, payload(number));
                wal.sync();
                assertThat(wal.unsyncedBytes()).as("after record %s", number).isZero();
            }
        }
    }

    /** The system takes what it could not write for written; and it is more than one read. */
    @Test
    void whatIsReplayedAfterAFailedSyncIsNotLostByAPowerFailure() throws IOException {
        SharedWal wal = SharedWal.create(disk.open(), NODE, WalOptions.DEFAULT);
        for (long number = 1; number <= 10_000; number++) {
            wal.append(1, false, payload(number));
        }
        disk.arm(SimulatedDisk.Fault.SYNC);
        assertThatThrownBy(wal::sync).hasMessageContaining("injected");
        disk.killProcess();
        WalHistory replayed = new WalHistory();
        WalHistory.open(disk, WalOptions.DEFAULT, replayed);
        assertThat(replayed.entries).hasSize(10_000);
        disk.crashLosingUnsynced();
        assertThat(WalHistory.replay(disk, WalOptions.DEFAULT)).isEqualTo(replayed.entries);
    }

    @Test
    void theLongestRecordIsReadAgain() throws IOException {
        SharedWal wal = SharedWal.create(disk.open(), NODE, WalOptions.DEFAULT);
        wal.append(1, false, new byte[SharedWal.PAYLOAD_BYTES_MAX]);
        wal.sync();
        disk.killProcess();
        List<Integer> lengths = new ArrayList<>();
        WalHistory.open(
                disk,
                WalOptions.DEFAULT,
                new WalVisitor() {
                    @Override
                    public void record(long groupId, boolean reset, byte[] payload) {
                        lengths.add(payload.length);
                    }

                    @Override
                    public void forgotten(long groupId) {}
                });
        assertThat(lengths).containsExactly(SharedWal.PAYLOAD_BYTES_MAX);
    }

    @Test
    void aFailedSyncFailsTheLogForEver() throws IOException {
        SharedWal wal = created();
        wal.append(1, false, payload(1));
        disk.arm(SimulatedDisk.Fault.SYNC);
        assertThatThrownBy(wal::sync).hasMessageContaining("injected");
        assertThatThrownBy(wal::sync).isInstanceOf(WalFailedException.class);
        assertThatThrownBy(() -> wal.append(1, false, payload(2)))
                .isInstanceOf(WalFailedException.class);
        assertThatThrownBy(() -> wal.forget(1)).isInstanceOf(WalFailedException.class);
        assertThatThrownBy(wal::deleteReleasedSegments).isInstanceOf(WalFailedException.class);
        assertThatThrownBy(wal::writeSyncPoint).isInstanceOf(WalFailedException.class);
        wal.close();
    }

    @Test
    void aFailedWriteFailsTheLogForEver() throws IOException {
        SharedWal wal = created();
        disk.arm(SimulatedDisk.Fault.WRITE);
        assertThatThrownBy(() -> wal.append(1, false, new byte[20_000]))
                .hasMessageContaining("injected");
        assertThatThrownBy(wal::sync).isInstanceOf(WalFailedException.class);
    }

    @Test
    void aFailureToStartTheNextSegmentFailsTheLog() throws IOException {
        SharedWal wal = created();
        wal.append(1, false, new byte[600]);
        disk.arm(SimulatedDisk.Fault.DIRECTORY_SYNC);
        assertThatThrownBy(wal::sync).hasMessageContaining("injected");
        assertThatThrownBy(wal::sync).isInstanceOf(WalFailedException.class);
    }

    @Test
    void recordsReplayedAfterAFailedSyncAreMadeDurable() throws IOException {
        SharedWal wal = created();
        wal.append(1, false, payload(1));
        wal.sync();
        wal.append(1, false, payload(2));
        disk.arm(SimulatedDisk.Fault.SYNC);
        assertThatThrownBy(wal::sync).isInstanceOf(IOException.class);
        disk.killProcess();
        List<Entry> replayed = WalHistory.replay(disk, SMALL);
        assertThat(replayed).as("the page cache still has both").hasSize(2);
        disk.crashLosingUnsynced();
        assertThat(WalHistory.replay(disk, SMALL)).isEqualTo(replayed);
    }

    @Test
    void aSealReadAfterAFailedSyncIsMadeDurable() throws IOException {
        // 1: data, 2: header of the next segment, 3: seal
        for (int failing = 1; failing <= 3; failing++) {
            SimulatedDisk some = new SimulatedDisk();
            SharedWal wal = SharedWal.create(some.open(), NODE, SMALL);
            wal.append(1, false, new byte[600]);
            failSync(some, wal, failing);
            some.killProcess();
            long[] records = {0};
            SharedWal again = WalHistory.open(some, SMALL, counting(records));
            assertThat(again.recovery().records()).isEqualTo(1);
            again.append(1, false, payload(2));
            again.sync();
            some.crashLosingUnsynced();
            records[0] = 0;
            WalHistory.open(some, SMALL, counting(records));
            assertThat(records[0]).as("failing sync %d", failing).isEqualTo(2);
        }
    }

    private static void failSync(SimulatedDisk some, SharedWal wal, int failing) {
        long before = some.syncs();
        some.armAfter(SimulatedDisk.Fault.SYNC, failing - 1);
        assertThatThrownBy(wal::sync).hasMessageContaining("injected");
        assertThat(some.syncs() - before).isEqualTo(failing - 1);
    }

    private static WalVisitor counting(long[] records) {
        return new WalVisitor() {
            @Override
            public void record(long groupId, boolean reset, byte[] payload) {
                records[0]++;
            }

            @Override
            public void forgotten(long groupId) {}
        };
    }

    @Test
    void aLogOfAnotherNodeIsRefused() throws IOException {
        created().close();
        disk.killProcess();
        assertThatThrownBy(
                        () -> SharedWal.open(disk.open(), new UUID(9, 9), SMALL, new WalHistory()))
                .isInstanceOf(CorruptWalException.class)
                .hasMessageContaining("it belongs to the node " + NODE);
    }

    @Test
    void aMissingLogIsNotTakenForAnEmptyOne() {
        assertThatThrownBy(() -> WalHistory.open(disk, SMALL, new WalHistory()))
                .isInstanceOf(CorruptWalException.class)
                .hasMessageContaining("no segment");
    }

    @Test
    void creationCanBeRepeatedUntilThereAreRecords() throws IOException {
        created().close();
        disk.crashLosingUnsynced();
        try (SharedWal wal = created()) {
            wal.append(1, false, payload(1));
            wal.sync();
        }
        disk.crashLosingUnsynced();
        assertThatThrownBy(this::created).hasMessageContaining("holds records");
    }

    @Test
    void creationCanBeRepeatedWhereItWasInterrupted() throws IOException {
        disk.arm(SimulatedDisk.Fault.SYNC);
        assertThatThrownBy(this::created).hasMessageContaining("injected");
        disk.killProcess();
        assertThat(disk.list("")).as("what was left").hasSize(1);
        created().close();
    }

    /** A node runs for years, and may have so many files open at a time. */
    @Test
    void noFileStaysOpen() throws IOException {
        CountingDisk files = new CountingDisk(disk.open());
        try (SharedWal wal = SharedWal.create(files, NODE, SMALL)) {
            for (long number = 1; wal.segmentCount() < 5; number++) {
                wal.append(1, number % 20 == 0, payload(number));
                wal.sync();
            }
            wal.deleteReleasedSegments();
            assertThat(files.open).as("the segment that is written").isEqualTo(1);
        }
        assertThat(files.open).isZero();
    }

    private static final class CountingDisk extends ForwardingDisk {
        private int open;

        CountingDisk(Disk disk) {
            super(disk);
        }

        @Override
        protected DiskFile opened(DiskFile file) {
            open++;
            return new ForwardingFile(file) {
                @Override
                public void close() throws IOException {
                    open--;
                    super.close();
                }
            };
        }
    }

    @Test
    void oversizeRecordsAreRefused() throws IOException {
        SharedWal wal = created();
        byte[] oversize = new byte[SharedWal.PAYLOAD_BYTES_MAX + 1];
        assertThatThrownBy(() -> wal.append(1, false, oversize))
                .isInstanceOf(IllegalArgumentException.class);
        wal.append(1, false, payload(1));
        wal.sync();
    }
}
