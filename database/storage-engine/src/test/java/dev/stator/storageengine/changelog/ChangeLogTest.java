package dev.stator.storageengine.changelog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.LogEntry;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DiskFile;
import dev.stator.storageengine.disk.ForwardingDisk;
import dev.stator.storageengine.disk.ForwardingFile;
import dev.stator.storageengine.disk.MemoryDisk;
import dev.stator.storageengine.disk.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangeLogTest {
    private static final long NOW = GivenHistory.MILLIS;
    private static final GroupId GROUP = new GroupId(7);
    private static final GroupId OTHER = new GroupId(8);

    /** A file is sealed whenever the log is tidied, and kept for 100 ms. */
    private static final ChangeLogOptions SHORT = new ChangeLogOptions(1, 1_000, 100, 1 << 20);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final GivenHistory history = new GivenHistory();
    private ChangeLog log;

    ChangeLogTest() throws IOException {
        log = GivenHistory.open(disk, SHORT);
    }

    private void give(GroupId group, long lsn, long millis) {
        log.add(group, history.next(group.value(), lsn), millis);
    }

    private void reopen() throws IOException {
        log.close();
        disk.killProcess();
        log = GivenHistory.open(disk, SHORT);
    }

    private List<Long> lsns(GroupId group) throws IOException {
        return GivenHistory.lsns(log, group.value());
    }

    private long completeFrom(GroupId group, long afterLsn) throws IOException {
        return log.read(group, afterLsn, Long.MAX_VALUE - 1, (_, _) -> true);
    }

    @Test
    void entriesAreReadBeforeTheyAreFlushedAndAfter() throws IOException {
        give(GROUP, 3, NOW);
        give(OTHER, 1, NOW);
        assertThat(lsns(GROUP)).containsExactly(3L);
        log.flush();
        give(GROUP, 9, NOW);
        assertThat(lsns(GROUP)).containsExactly(3L, 9L);
        log.cleanUp(NOW, _ -> true);
        assertThat(lsns(GROUP)).containsExactly(3L, 9L);
        assertThat(lsns(OTHER)).containsExactly(1L);
        assertThat(completeFrom(GROUP, 0)).isZero();
    }

    @Test
    void aFileGoesOnceAllItsGroupsAreReleased() throws IOException {
        give(GROUP, 1, NOW);
        give(OTHER, 1, NOW);
        log.flush();
        log.release(GROUP);
        log.cleanUp(NOW, _ -> false);
        assertThat(lsns(OTHER)).containsExactly(1L);

        log.release(OTHER);
        log.cleanUp(NOW, group -> group == OTHER.value());
        assertThat(lsns(OTHER)).as("while it is hosted").containsExactly(1L);

        log.cleanUp(NOW, _ -> false);
        assertThat(log.sizeBytes()).isZero();
        assertThat(log.lastLsns()).isEmpty();
    }

    @Test
    void theNewestFileIsNotKeptOpenForReleasedGroups() throws IOException {
        log.close();
        disk.killProcess();
        log = GivenHistory.open(disk, ChangeLogOptions.keeping(1 << 20, 1 << 20));
        give(GROUP, 1, NOW);
        log.flush();
        log.release(GROUP);
        give(OTHER, 1, NOW);

        log.cleanUp(NOW, _ -> false);
        log.flush();

        assertThat(log.lastLsns()).containsOnlyKeys(OTHER.value());
        assertThat(lsns(OTHER)).containsExactly(1L);
    }

    @Test
    void aReadingTakesWhatLiesBetweenItsBoundsUntilItIsStopped() throws IOException {
        for (long lsn = 1; lsn <= 20; lsn++) {
            give(GROUP, lsn, NOW + lsn);
            if (lsn % 6 == 0) {
                log.flush();
            }
        }
        List<Long> reported = new ArrayList<>();
        log.read(GROUP, 4, 9, (entry, _) -> reported.add(entry.lsn()));
        assertThat(reported).containsExactly(5L, 6L, 7L, 8L, 9L);
        reported.clear();
        log.read(
                GROUP,
                16,
                20,
                (_, writtenMillis) -> {
                    reported.add(writtenMillis - NOW);
                    return reported.size() < 3;
                });
        assertThat(reported).containsExactly(17L, 18L, 19L);
    }

    /** The group seems to have left the node when the files are chosen, and only then. */
    @Test
    void noFileIsDeletedThatAloneKnowsAHostedGroup() throws IOException {
        give(GROUP, 3, NOW);
        log.flush();
        int[] questions = {0};

        assertThatThrownBy(() -> log.deleteOld(NOW + 100, _ -> questions[0]++ > 0))
                .isInstanceOf(Invariants.Violation.class);

        assertThat(lsns(GROUP)).containsExactly(3L);
    }

    @Test
    void anEntryThatComesAgainIsReturnedOnce() throws IOException {
        give(GROUP, 3, NOW);
        give(GROUP, 4, NOW);
        reopen();
        assertThat(log.lastLsns()).containsExactly(Map.entry(GROUP.value(), 4L));
        give(GROUP, 3, NOW);
        give(GROUP, 4, NOW);
        give(GROUP, 5, NOW);
        assertThat(lsns(GROUP)).containsExactly(3L, 4L, 5L);
    }

    @Test
    void nothingIsKnownOfAGroupThatWasNeverHere() throws IOException {
        give(GROUP, 3, NOW);
        assertThat(completeFrom(OTHER, 0)).isEqualTo(ChangeLog.NOT_HERE);
    }

    @Test
    void aSnapshotLeavesAGapThatIsReported() throws IOException {
        give(GROUP, 3, NOW);
        log.beginAt(GROUP, 50, NOW);
        log.beginAt(OTHER, 9, NOW);
        for (int look = 0; look < 3; look++) {
            assertThat(lsns(GROUP)).containsExactly(3L);
            assertThat(completeFrom(GROUP, 0)).as("the reading ends before the gap").isZero();
            assertThat(completeFrom(GROUP, 3)).isEqualTo(50);
            assertThat(completeFrom(GROUP, 50)).isLessThanOrEqualTo(50);
            assertThat(completeFrom(OTHER, 0)).isEqualTo(9);
            if (look == 0) {
                log.flush();
            } else {
                reopen();
                log.cleanUp(NOW, _ -> true);
            }
        }
        give(GROUP, 51, NOW);
        assertThat(lsns(GROUP)).containsExactly(3L, 51L);
        assertThat(completeFrom(GROUP, 3)).isEqualTo(50);
    }

    /** The store was lost, the log was not. */
    @Test
    void aSnapshotBelowWhatWasGivenLeavesNoGap() throws IOException {
        give(GROUP, 3, NOW);
        give(GROUP, 60, NOW);
        log.beginAt(GROUP, 50, NOW);
        give(GROUP, 61, NOW);
        assertThat(completeFrom(GROUP, 0)).isZero();
        assertThat(lsns(GROUP)).containsExactly(3L, 60L, 61L);
    }

    @Test
    void oldFilesGoAsAWholeAndReadersAreNotified() throws IOException {
        give(GROUP, 3, NOW);
        give(OTHER, 5, NOW);
        log.flush();
        log.cleanUp(NOW, _ -> true);
        give(GROUP, 4, NOW + 90);
        log.flush();
        log.cleanUp(NOW + 99, _ -> true);
        assertThat(lsns(GROUP)).containsExactly(3L, 4L);
        log.cleanUp(NOW + 100, _ -> true);
        for (int look = 0; look < 2; look++) {
            assertThat(lsns(GROUP)).containsExactly(4L);
            assertThat(completeFrom(GROUP, 0)).isEqualTo(3);
            assertThat(lsns(OTHER)).isEmpty();
            assertThat(completeFrom(OTHER, 0)).as("of one with nothing left").isEqualTo(5);
            assertThat(log.lastLsns()).containsEntry(OTHER.value(), 5L);
            reopen();
        }
        assertThat(log.status().filesOverBudget()).isZero();
    }

    @Test
    void everyEntryIsKeptForTheWholeTimeWhateverSharesItsFile() throws IOException {
        long keptMillis = SHORT.retentionMillis();
        List<Long> given = new ArrayList<>();
        for (long millis = 1; millis < 3 * keptMillis; millis++) {
            give(GROUP, millis, NOW + millis);
            given.add(millis);
            if (millis % 7 == 0) {
                log.flush();
                log.cleanUp(NOW + millis, _ -> true);
            }
            long oldest = millis - keptMillis;
            given.removeIf(lsn -> lsn <= oldest);
            assertThat(lsns(GROUP)).containsAll(given).hasSizeLessThan(given.size() + 14);
        }
    }

    @Test
    void anOldFileWhoseGroupsGoOnGoesWithoutAWrite() throws IOException {
        give(GROUP, 3, NOW);
        log.flush();
        log.cleanUp(NOW, _ -> true);
        give(GROUP, 4, NOW + 90);
        log.flush();
        give(OTHER, 1, NOW + 90);
        long syncs = disk.syncs();
        log.deleteOld(NOW + 100, _ -> true);
        assertThat(lsns(GROUP)).containsExactly(4L);
        assertThat(log.isFlushed()).isFalse();
        assertThat(disk.syncs()).isEqualTo(syncs);
    }

    /** On a full disk none is. */
    @Test
    void anOldFileThatWasNeverSealedGoesToo() throws IOException {
        give(GROUP, 3, NOW);
        log.flush();
        log.deleteOld(NOW + 100, _ -> true);
        for (int look = 0; look < 2; look++) {
            assertThat(lsns(GROUP)).isEmpty();
            assertThat(completeFrom(GROUP, 0)).isEqualTo(3);
            assertThat(log.status().files()).isEqualTo(1);
            reopen();
        }
    }

    @Test
    void filesGoFirstThatMakeSpaceForTheGapMarkersOfOthers() throws IOException {
        give(OTHER, 1, NOW);
        log.flush();
        log.cleanUp(NOW, _ -> true);
        give(GROUP, 3, NOW);
        log.flush();
        log.cleanUp(NOW, _ -> true);
        give(GROUP, 4, NOW + 90);
        log.flush();
        disk.arm(SimulatedDisk.Fault.WRITE);
        assertThatThrownBy(() -> log.deleteOld(NOW + 100, _ -> true))
                .hasMessageContaining("injected");
        assertThat(GivenHistory.files(disk)).hasSize(2);
        assertThat(lsns(OTHER)).containsExactly(1L);
        assertThat(lsns(GROUP)).containsExactly(4L);
    }

    @Test
    void aGroupThatLeftTheNodeIsForgottenWithItsLastFile() throws IOException {
        give(GROUP, 3, NOW);
        log.flush();
        log.cleanUp(NOW, _ -> false);
        assertThat(lsns(GROUP)).as("for as long as it is kept").containsExactly(3L);
        log.cleanUp(NOW + 100, _ -> false);
        assertThat(completeFrom(GROUP, 0)).isEqualTo(ChangeLog.NOT_HERE);
        assertThat(log.status().files()).isZero();
        assertThat(log.lastLsns()).isEmpty();
    }

    @Test
    void theOldestFileGoesWhereTheBudgetIsUsedUp() throws IOException {
        disk.killProcess();
        log = GivenHistory.open(disk, new ChangeLogOptions(400, 1_000_000, 1_000_000, 2_000));
        long lsn = 0;
        while (log.status().filesOverBudget() < 3 && lsn < 1_000) {
            give(GROUP, ++lsn, NOW);
            log.flush();
            log.cleanUp(NOW, _ -> true);
            assertThat(log.status().bytes()).isLessThan(2_000 + 600);
        }
        assertThat(log.status().filesOverBudget()).isEqualTo(3);
        long completeFrom = history.check(log, GROUP.value(), 0, lsn);
        assertThat(completeFrom).isBetween(1L, lsn - 1);
    }

    @Test
    void aTrickleOfEntriesKeepsNoOldOnesInAFileThatNeverFills() throws IOException {
        disk.killProcess();
        log = GivenHistory.open(disk, new ChangeLogOptions(1 << 20, 10, 100, 1 << 20));

        for (long millis = 10; millis <= 300; millis += 10) {
            give(GROUP, millis, NOW + millis);
            log.flush();
            log.cleanUp(NOW + millis, _ -> true);
        }

        assertThat(lsns(GROUP)).startsWith(210L).hasSize(10);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aFileIsAsOldAsItsNewestEntryWhateverTheClockDid(boolean sealed, boolean restarted)
            throws IOException {
        give(GROUP, 1, NOW);
        log.flush();
        give(GROUP, 2, NOW + 50);
        give(GROUP, 3, NOW + 20);
        log.flush();
        give(GROUP, 4, NOW + 10);
        log.flush();
        if (sealed) {
            log.cleanUp(NOW, _ -> false);
        }
        if (restarted) {
            reopen();
        }

        log.deleteOld(NOW + 149, _ -> false);
        assertThat(log.status().oldestMillis()).hasValue(NOW);

        log.deleteOld(NOW + 150, _ -> false);
        assertThat(log.status().files()).isZero();
    }

    @Test
    void largeEntriesAndManyGroupsFitIntoOneFlush() throws IOException {
        disk.killProcess();
        ChangeLogOptions roomy = new ChangeLogOptions(1, 1_000, 100, 1 << 30);
        log = GivenHistory.open(disk, roomy);
        byte[] large = new byte[3 << 20];
        log.add(GROUP, new LogEntry(1, Ballot.NONE, LogEntry.Kind.COMMAND, large), NOW);
        for (long group = 100; group < 1_100; group++) {
            give(new GroupId(group), 1, NOW);
        }
        log.flush();
        log.cleanUp(NOW, _ -> true);
        reopen();

        List<Integer> lengths = new ArrayList<>();
        log.read(GROUP, 0, 1, (entry, _) -> lengths.add(entry.payload().length));
        assertThat(lengths).containsExactly(large.length);
        assertThat(log.lastLsns()).hasSize(1_001);
        assertThat(history.check(log, 1_099, 0, 1)).isZero();
    }

    @Test
    void anEntryThatComesAgainMovesNothingBack() throws IOException {
        give(GROUP, 3, NOW);
        give(GROUP, 4, NOW);
        log.flush();

        give(GROUP, 3, NOW);

        assertThat(log.isFlushed()).isTrue();
        assertThat(log.lastLsns()).containsEntry(GROUP.value(), 4L);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void anEntryThatWaitsOutlastsTheLastFileOfItsGroup(boolean hosted) throws IOException {
        give(GROUP, 3, NOW);
        log.flush();
        give(GROUP, 4, NOW + 100);

        log.deleteOld(NOW + 100, _ -> hosted);
        reopen();

        assertThat(lsns(GROUP)).containsExactly(4L);
    }

    @Test
    void noFileStaysOpen() throws IOException {
        AtomicInteger open = new AtomicInteger();
        Disk counting =
                new ForwardingDisk(new MemoryDisk()) {
                    @Override
                    protected DiskFile opened(DiskFile opened) {
                        open.incrementAndGet();
                        return new ForwardingFile(opened) {
                            @Override
                            public void close() throws IOException {
                                open.decrementAndGet();
                                super.close();
                            }
                        };
                    }
                };
        log = ChangeLog.open(counting, GivenHistory.NODE, SHORT, _ -> {});
        for (long lsn = 1; lsn <= 3; lsn++) {
            log.cleanUp(NOW, _ -> true);
            give(GROUP, lsn, NOW);
            log.flush();
        }

        assertThat(lsns(GROUP)).containsExactly(1L, 2L, 3L);
        log.close();

        assertThat(open).hasValue(0);
    }

    @Test
    void positionsAreLoweredToWhatIsFlushed() throws IOException {
        give(GROUP, 3, NOW);
        Map<Long, Long> store = Map.of(GROUP.value(), 8L, OTHER.value(), 9L);
        assertThat(log.covered(store)).isEqualTo(Map.of(GROUP.value(), 2L, OTHER.value(), 9L));
        log.flush();
        give(GROUP, 10, NOW);
        assertThat(log.covered(store)).isSameAs(store);
    }

    @Test
    void aPositionAtTheFirstEntryThatIsNotFlushedIsLoweredToo() {
        give(GROUP, 3, NOW);

        assertThat(log.covered(Map.of(GROUP.value(), 3L))).containsEntry(GROUP.value(), 2L);
    }

    /** Shards go on while the files are written. */
    @Test
    void whatIsGivenDuringAFlushIsReadAndWaitsForTheNextOne() throws IOException {
        Disk busy =
                new ForwardingDisk(new MemoryDisk()) {
                    @Override
                    protected DiskFile opened(DiskFile file) {
                        give(GROUP, 4, NOW);
                        return file;
                    }
                };
        log = ChangeLog.open(busy, GivenHistory.NODE, SHORT, _ -> {});
        give(GROUP, 3, NOW);

        log.flush();

        assertThat(lsns(GROUP)).containsExactly(3L, 4L);
        assertThat(log.covered(Map.of(GROUP.value(), 9L))).containsEntry(GROUP.value(), 3L);
        log.flush();
        assertThat(log.isFlushed()).isTrue();
        assertThat(lsns(GROUP)).containsExactly(3L, 4L);
    }

    @Test
    void aFailedLogStaysFailed() {
        give(GROUP, 3, NOW);
        disk.arm(SimulatedDisk.Fault.SYNC);
        assertThatThrownBy(log::flush).hasMessageContaining("injected");
        assertThatThrownBy(log::flush).hasMessageContaining("has failed before");
        assertThat(log.isFlushed()).isFalse();
    }

    @Test
    void theStatusTellsAgeAndSize() throws IOException {
        assertThat(log.status().oldestMillis()).isEmpty();
        give(GROUP, 3, NOW);
        give(GROUP, 4, NOW + 7);
        log.flush();
        assertThat(log.status().oldestMillis()).hasValue(NOW);
        assertThat(log.status().files()).isEqualTo(1);
        String file = GivenHistory.path(GivenHistory.files(disk).getFirst());
        assertThat(log.status().bytes()).isEqualTo(disk.content(file).length);
    }

    /** Entries, flushes, sealing and deletion go on while others read. */
    @Test
    void readersSeeEachEntryOnceWhileFilesComeAndGo() throws Exception {
        long last = 30_000;
        ChangeLogOptions options = new ChangeLogOptions(40_000, 1_000_000, 1_000_000, 1 << 20);
        try (ChangeLog shared =
                ChangeLog.open(new MemoryDisk(), GivenHistory.NODE, options, _ -> {})) {
            List<CompletableFuture<Long>> readers = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                readers.add(follow(shared, last));
            }
            for (long lsn = 1; lsn <= last; lsn++) {
                shared.add(GROUP, GivenHistory.entry(GROUP.value(), lsn), NOW);
                if (lsn % 100 == 0) {
                    shared.flush();
                    shared.cleanUp(NOW, _ -> true);
                }
            }
            for (CompletableFuture<Long> reader : readers) {
                assertThat(reader.get()).isEqualTo(last);
            }
        }
    }

    /** Reads from one LSN on to the next, and counts; what was deleted before is reported. */
    private static CompletableFuture<Long> follow(ChangeLog shared, long last) {
        CompletableFuture<Long> counted = new CompletableFuture<>();
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    long[] position = {0};
                    try {
                        while (position[0] < last) {
                            long from = position[0];
                            long completeFrom =
                                    shared.read(
                                            GROUP,
                                            from,
                                            last,
                                            (entry, _) -> {
                                                boolean next = entry.lsn() == position[0] + 1;
                                                boolean first = position[0] == from;
                                                if (!next && !first) {
                                                    throw new IllegalStateException(
                                                            entry + " after " + position[0]);
                                                }
                                                position[0] = entry.lsn();
                                                return true;
                                            });
                            if (completeFrom > from && completeFrom != ChangeLog.NOT_HERE) {
                                throw new IllegalStateException("a gap up to " + completeFrom);
                            }
                        }
                        counted.complete(position[0]);
                    } catch (IOException | RuntimeException e) {
                        counted.completeExceptionally(e);
                    }
                });
        return counted;
    }
}
