package dev.stator.storageengine.changelog;

import static dev.stator.storageengine.changelog.GivenHistory.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.messages.StreamRepairMessage.TimedEntry;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storagenode.shard.port.StreamRepairPort.Gap;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Entries of other nodes fill the gaps of a change log, within its retention and its budget. */
class GapRepairTest {
    private static final GroupId GROUP = new GroupId(1);
    private static final long RETENTION_MILLIS = 1_000;
    private static final long BUDGET_BYTES = 8_000;
    private static final ChangeLogOptions OPTIONS =
            new ChangeLogOptions(1, 100, RETENTION_MILLIS, BUDGET_BYTES);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final GivenHistory history = new GivenHistory();
    private ChangeLog log;

    GapRepairTest() throws IOException {
        log = GivenHistory.open(disk, OPTIONS);
    }

    private void give(long afterLsn, long toLsn, long millis) throws IOException {
        log.beginAt(GROUP, afterLsn, millis);
        for (long lsn = afterLsn + 1; lsn <= toLsn; lsn++) {
            log.add(GROUP, history.next(1, lsn), millis);
        }
        log.flush();
        log.cleanUp(millis, _ -> true);
    }

    private void fill(long afterLsn, long toLsn, long writtenMillis) throws IOException {
        List<TimedEntry> entries =
                LongStream.rangeClosed(afterLsn + 1, toLsn)
                        .mapToObj(lsn -> new TimedEntry(history.next(1, lsn), writtenMillis))
                        .toList();
        log.repair().fill(GROUP, afterLsn, entries, MILLIS);
        log.flush();
    }

    private List<Gap> gaps() {
        return log.repair().gaps(GROUP, MILLIS);
    }

    private void damage(String suffix) throws IOException {
        String file =
                GivenHistory.files(disk).stream()
                        .filter(name -> name.endsWith(suffix))
                        .sorted()
                        .findFirst()
                        .orElseThrow();
        disk.flipBit(
                GivenHistory.path(file),
                (ChangeFile.HEADER_BYTES + RecordFormat.HEAD_BYTES + 5) * 8L);
    }

    @Test
    void gapsAreFilledInAnyOrderAndStayFilledAfterACrash() throws IOException {
        give(10, 12, MILLIS);
        give(20, 22, MILLIS);
        log.beginAt(GROUP, 30, MILLIS);
        assertThat(gaps()).containsExactly(new Gap(0, 10), new Gap(12, 20), new Gap(22, 30));
        fill(22, 30, MILLIS);
        fill(4, 7, MILLIS);
        fill(12, 20, MILLIS);
        assertThat(gaps()).containsExactly(new Gap(0, 4), new Gap(7, 10));
        assertThat(history.check(log, 1, 0, 30)).isEqualTo(10);
        assertThat(GivenHistory.lsns(log, 1)).startsWith(5L, 6L, 7L, 11L);
        fill(0, 4, MILLIS);
        fill(7, 10, MILLIS);
        disk.killProcess();
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(gaps()).isEmpty();
        assertThat(history.check(log, 1, 0, 30)).isZero();
    }

    @Test
    void damageMakesAGapThatCanBeFilledAgain() throws IOException {
        give(0, 5, MILLIS);
        give(5, 8, MILLIS);
        for (String suffix : List.of(".sealed", ".healed")) {
            int before = log.repair().damageCount();
            damage(suffix);
            assertThat(log.check(_ -> true)).anyMatch(name -> name.endsWith(suffix));
            assertThat(log.repair().damageCount()).isGreaterThan(before);
            assertThat(gaps()).containsExactly(new Gap(0, 5));
            fill(0, 5, MILLIS);
            assertThat(gaps()).isEmpty();
            assertThat(history.check(log, 1, 0, 8)).isZero();
        }
        disk.killProcess();
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(history.check(log, 1, 0, 8)).isZero();
    }

    @Test
    void repairedEntriesExpireAtTheirOriginalTime() throws IOException {
        give(10, 12, MILLIS);
        fill(0, 5, MILLIS - 900);
        fill(5, 10, MILLIS - 500);
        log.cleanUp(MILLIS + 99, _ -> true);
        assertThat(gaps()).isEmpty();
        log.cleanUp(MILLIS + 100, _ -> true);
        assertThat(history.check(log, 1, 0, 12)).isEqualTo(5);
        assertThat(log.repair().wantedSinceMillis(MILLIS + 101)).isGreaterThan(MILLIS - 900);
    }

    @Test
    void expiredEntriesAreNoGapAlsoAfterARestart() throws IOException {
        long later = MILLIS + RETENTION_MILLIS;
        log.repair().enable();
        give(0, 5, MILLIS);
        give(8, 9, later);
        disk.killProcess();
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(log.repair().gaps(GROUP, later)).containsExactly(new Gap(5, 8));
        assertThat(gaps()).as("the clock was ahead").containsExactly(new Gap(0, 8));
        assertThat(history.check(log, 1, 0, 9)).as("readers are told").isEqualTo(8);

        disk.killProcess();
        disk.flipBit(GivenHistory.path(DeletedEntries.FILE), 24 * 8L + 1);
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(log.repair().gaps(GROUP, later)).containsExactly(new Gap(0, 8));
    }

    @Test
    void aFileThatIsRemovedWhileTheLogIsOpenIsAGap() throws IOException {
        give(0, 5, MILLIS);
        give(5, 9, MILLIS);
        disk.remove(GivenHistory.path(GivenHistory.files(disk).getLast()));
        log.cleanUp(MILLIS, _ -> true);
        assertThat(gaps()).containsExactly(new Gap(5, 9));
        assertThat(history.check(log, 1, 5, 9)).isEqualTo(9);

        give(9, 10, MILLIS + RETENTION_MILLIS);
        assertThat(GivenHistory.files(disk)).as("it expires like the others").hasSize(1);
    }

    @Test
    void whatFollowsTheRemovalOfTheGrowingFileGoesIntoANewOne() throws IOException {
        log.add(GROUP, history.next(1, 1), MILLIS);
        log.flush();
        disk.remove(GivenHistory.path(GivenHistory.files(disk).getLast()));
        log.add(GROUP, history.next(1, 2), MILLIS);
        log.flush();
        disk.killProcess();
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(gaps()).containsExactly(new Gap(0, 1));
        assertThat(log.repair().durableLsn(GROUP)).isEqualTo(2);
    }

    @Test
    void damageInTheGrowingFileIsFoundAtTheStart() throws IOException {
        log.add(GROUP, history.next(1, 1), MILLIS);
        log.close();
        disk.killProcess();
        damage(".open");
        log = GivenHistory.open(disk, OPTIONS);
        assertThat(gaps()).containsExactly(new Gap(0, 1));
    }

    @Test
    void whatHasExpiredIsNotStoredBeforeItsFeatureLevel() throws IOException {
        give(0, 5, MILLIS);
        give(5, 9, MILLIS + RETENTION_MILLIS);
        assertThat(GivenHistory.files(disk)).noneMatch(name -> name.endsWith(DeletedEntries.FILE));
    }

    @Test
    void theOldestEntriesLeaveTheBudgetAndAreNotWantedAgain() throws IOException {
        give(200, 210, MILLIS);
        for (int page = 0; page < 20; page++) {
            fill(page * 10L, page * 10L + 10, MILLIS - 100 + page);
            assertThat(log.status().bytes()).isLessThanOrEqualTo(BUDGET_BYTES);
        }
        long lostLsn = history.check(log, 1, 0, 210);
        assertThat(lostLsn).isBetween(10L, 190L);
        assertThat(log.repair().wantedSinceMillis(MILLIS)).isEqualTo(MILLIS - 100 + lostLsn / 10);
    }

    @Test
    void newerRepairedEntriesTakeThePlaceOfOlderOwnOnes() throws IOException {
        give(0, 60, MILLIS - 500);
        give(120, 121, MILLIS);
        fill(60, 120, MILLIS - 100);
        assertThat(history.check(log, 1, 0, 121)).isEqualTo(60);
    }
}
