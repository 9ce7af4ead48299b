package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.parts.MergeFilter;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.FullCopyEnd;
import dev.stator.protocol.format.ArchiveRecord.FullCopyPage;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How far a table can be restored, and what a merge may drop, with a case for each thing that
 * decides it. The table has a lower and an upper group, and times are small numbers.
 */
class TableBoundsTest {
    private static final TableId TABLE = new TableId(1);
    private static final GroupId LOWER = new GroupId(1);
    private static final GroupId UPPER = new GroupId(2);
    private static final GroupId CHILD = new GroupId(3);
    private static final NodeId NODE = TestArchive.node(0);

    private DraftTable table = new DraftTable(TABLE, 0);

    TableBoundsTest() {
        var _ = table.retainFor(100, 0, 0);
        table.log(LOWER).begin(new Span(rangeOf(LOWER), 0, 0, 0), 0);
        table.log(UPPER).begin(new Span(rangeOf(UPPER), 0, 0, 0), 0);
    }

    private static KeyRange rangeOf(GroupId group) {
        return group.equals(CHILD)
                ? KeyRange.segment(3, 4)
                : KeyRange.segment(group.equals(LOWER) ? 0 : 1, 2);
    }

    private void entries(GroupId group, long... lsns) {
        for (long lsn : lsns) {
            assertThat(table.log(group).addEntries(lsn, lsn)).as("LSN %d is new", lsn).isTrue();
            table.passSpanToChildren(table.log(group), FeatureLevel.HIGHEST);
        }
    }

    private void watermark(GroupId group, long lsn, long micros) {
        table.log(group).add(new ArchivedLog.Watermark(lsn, micros));
    }

    /** The next archiver knows only what the manifest has. */
    private void handToSuccessor() {
        table = new DraftTable(table.toHistory());
    }

    private Window window() {
        return table.toHistory().window(0).orElseThrow();
    }

    private boolean fullCopy(GroupId group, long lsn, long validFromMicros) {
        FullCopyEnd end = new FullCopyEnd(group, TABLE, lsn, 1, 0, rangeOf(group), validFromMicros);
        boolean isTaken = table.log(group).addEnd(NODE, end);
        if (isTaken) {
            table.beginAt(table.log(group), end, 0, FeatureLevel.HIGHEST);
        }
        return isTaken;
    }

    // ---- The latest time

    @ParameterizedTest
    @CsvSource({"10, 20, 10", "20, 10, 10"})
    void theSlowestGroupDecidesTheLatestTime(long lower, long upper, long latest) {
        watermark(LOWER, 0, lower);
        watermark(UPPER, 0, upper);

        assertThat(window().latestMicros()).isEqualTo(latest);
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3 4 5, 50",
        "5 4 3 2 1, 50",
        "2 4 3 5 1, 50",
        "2 3 4 5, 5",
        "1 3 4 5, 10",
        "3 5 1 2, 30",
        "5 3 2 1, 30",
        "2 4 5 1, 20",
        "4 2 1 3, 40"
    })
    void soDoesTheFirstEntryThatIsMissing(String lsns, long latest) {
        watermark(UPPER, 0, 99);
        watermark(LOWER, 0, 5);
        for (long lsn : new long[] {4, 1, 5, 3, 2}) {
            watermark(LOWER, lsn, 10 * lsn);
        }
        for (String lsn : lsns.split(" ", -1)) {
            entries(LOWER, Long.parseLong(lsn));
            handToSuccessor();
            assertThat(table.log(LOWER).addEntries(Long.parseLong(lsn), Long.parseLong(lsn)))
                    .as("a second copy is needed")
                    .isFalse();
        }

        assertThat(window().latestMicros()).isEqualTo(latest);
    }

    @Test
    void soDoesARangeThatWasForgotten() {
        watermark(UPPER, 0, 99);
        for (long lsn = 2; lsn <= 34; lsn += 2) {
            entries(LOWER, lsn);
        }
        watermark(LOWER, 1, 10);
        watermark(LOWER, 3, 30);
        entries(LOWER, 1, 3);

        assertThat(window().latestMicros()).isEqualTo(10);
        table.log(LOWER).breakAbove(0);
        assertThat(fullCopy(LOWER, 33, 40)).as("a base below the highest entry").isFalse();
        assertThat(fullCopy(LOWER, 34, 40)).isTrue();
    }

    @Test
    void soDoesTheChildOfASplitWhichHasOnlyTheWatermarksBeforeIt() {
        watermark(LOWER, 0, 99);
        table.log(UPPER).add(new ArchivedLog.Split(3, CHILD, rangeOf(CHILD)));
        watermark(UPPER, 1, 10);
        watermark(UPPER, 2, 20);
        watermark(UPPER, 4, 40);
        entries(UPPER, 1, 3, 4);
        handToSuccessor();
        assertThat(window().latestMicros()).isEqualTo(10);
        assertThat(table.find(CHILD)).isNull();

        table.log(UPPER).versionsDroppedBelow(2);
        entries(UPPER, 2);
        assertThat(window().latestMicros()).isEqualTo(20);
        assertThat(table.log(CHILD).exactFromLsn()).isEqualTo(2);
        watermark(CHILD, 3, 50);
        assertThat(window().latestMicros()).isEqualTo(40);
    }

    @Test
    void aParentThatWaitsForItsFullCopyKeepsTheWatermarksThatItsDescendantsNeed() {
        GroupId parent = new GroupId(4);
        GroupId grandchild = new GroupId(5);
        table = new DraftTable(TABLE, 0);
        table.log(parent).add(new ArchivedLog.Split(3, UPPER, rangeOf(UPPER)));
        table.log(UPPER).add(new ArchivedLog.Split(4, grandchild, rangeOf(CHILD)));
        entries(UPPER, 4);
        entries(parent, 2, 3, 4);
        watermark(parent, 2, 20);
        watermark(parent, 4, 40);
        requestedWatermark(UPPER, 0, 7);
        assertThat(table.log(UPPER).requested()).isEmpty();
        handToSuccessor();
        table.beginAt(
                table.log(parent),
                new FullCopyEnd(parent, TABLE, 1, 1, 0, KeyRange.ALL, 10),
                0,
                FeatureLevel.HIGHEST);

        assertThat(window()).isEqualTo(new Window(TABLE, 10, 20, List.of()));
        assertThat(table.log(grandchild).hasSpan()).isTrue();
    }

    @Test
    void aChildWhoseVersionsAreUncertainTakesNoSpanOver() {
        watermark(LOWER, 0, 99);
        entries(CHILD, 3);
        table.log(CHILD).breakAbove(0);
        watermark(CHILD, 3, 99);
        entries(UPPER, 1);
        watermark(UPPER, 1, 10);
        table.log(UPPER).add(new ArchivedLog.Split(2, CHILD, rangeOf(CHILD)));
        entries(UPPER, 2);
        watermark(UPPER, 2, 99);

        assertThat(window().latestMicros()).isEqualTo(10);
    }

    // ---- Full copies

    @Test
    void aFullCopyEndsAGapAtItsHighestTimestamp() {
        watermark(UPPER, 0, 99);
        watermark(LOWER, 0, 10);
        watermark(LOWER, 5, 70);
        assertThat(fullCopy(LOWER, 5, 60)).isTrue();

        assertThat(window())
                .isEqualTo(new Window(TABLE, 0, 70, List.of(new ArchiveStatus.Gap(11, 60))));
        assertThat(fullCopy(LOWER, 5, 65)).as("a base that the span has reached").isFalse();
    }

    /** A page is its node, its full copy and its number. The full copy of node 0 has two pages. */
    @ParameterizedTest
    @CsvSource({
        "010 011, true",
        "010 020 110 011, true",
        "010, false",
        "011, false",
        "010 010, false",
        "011 010, false",
        "010 111, false",
        "010 021, false",
        "110 111, false",
        "020 021, false"
    })
    void aFullCopyCountsOnlyWithAllItsOwnPages(String pages, boolean isComplete) {
        for (String page : pages.split(" ", -1)) {
            var _ =
                    table.log(LOWER)
                            .addPage(
                                    TestArchive.node(page.charAt(0) - '0'),
                                    new FullCopyPage(
                                            LOWER,
                                            TABLE,
                                            5,
                                            page.charAt(1) - '0',
                                            page.charAt(2) - '0',
                                            List.of()));
            table.advanceHorizon(0, 0);
            handToSuccessor();
        }

        assertThat(
                        table.log(LOWER)
                                .addEnd(
                                        NODE,
                                        new FullCopyEnd(LOWER, TABLE, 5, 1, 2, rangeOf(LOWER), 0)))
                .isEqualTo(isComplete);
    }

    // ---- What a backup waits for

    private void requestedWatermark(GroupId group, long lsn, long request) {
        table.log(group)
                .noteRequest(
                        new ArchiveRecord.Watermark(group, TABLE, lsn, rangeOf(group), 0, request));
    }

    @ParameterizedTest
    @CsvSource({"7, 8, 0, 7", "8, 7, 0, 7", "8, 8, 0, 8", "8, 8, 1, 6"})
    void anUploadRequestIsReachedByTheSlowestGroupOnceItHasTheEntriesBelowItsWatermark(
            long lower, long upper, long upperLsn, long reached) {
        requestedWatermark(UPPER, 0, 6);
        requestedWatermark(LOWER, 0, lower);
        requestedWatermark(UPPER, upperLsn, upper);
        table.noteTimestamp(30);
        table.noteTimestamp(20);

        assertThat(table.progress()).isEqualTo(new RestorableSpans.TableProgress(reached, 30));
    }

    @Test
    void aDeletedTableIsClosedBeyondItsLastWriteOnlyWithTheLastWatermarkOfEachGroup() {
        watermark(LOWER, 0, 10);
        watermark(UPPER, 0, 10);
        table.noteTimestamp(50);
        requestedWatermark(LOWER, 0, ArchiveRecord.Watermark.LAST);
        requestedWatermark(UPPER, 0, 6);
        table.closeIfLast();
        assertThat(window().latestMicros()).isEqualTo(10);

        requestedWatermark(UPPER, 0, ArchiveRecord.Watermark.LAST);
        table.closeIfLast();
        assertThat(window().latestMicros()).isEqualTo(1_050);
    }

    // ---- What is kept

    /** The period is 100. */
    @ParameterizedTest
    @CsvSource({
        "500, 900, 900, 0, 400",
        "900, 500, 900, 0, 400",
        "900, 900, 500, 0, 400",
        "900, 900, 900, 30, 770"
    })
    void theHorizonFollowsTheClockOrTheSlowestGroupAndNeverReturns(
            long now, long lower, long upper, long slack, long horizon) {
        watermark(LOWER, 0, lower);
        watermark(UPPER, 0, upper);
        table.advanceHorizon(now, slack);
        assertThat(window().earliestMicros()).isEqualTo(horizon);

        assertThat(table.retainFor(300, 0, now)).isTrue();
        table.advanceHorizon(now, slack);
        assertThat(window().earliestMicros()).isEqualTo(horizon);
    }

    @ParameterizedTest
    @CsvSource({"150, 0, true", "151, 0, false", "151, 40, true", "151, 55, false"})
    void aSpanThatHasEndedStaysForTheHorizonOrAPin(long now, long pin, boolean stays) {
        watermark(UPPER, 0, 900);
        watermark(LOWER, 0, 50);
        watermark(LOWER, 5, 900);
        assertThat(fullCopy(LOWER, 5, 60)).isTrue();
        var _ = table.pin(pin == 0 ? List.of() : List.of(pin));
        table.advanceHorizon(now, 0);

        assertThat(table.toHistory().ended()).hasSize(stays ? 1 : 0);
    }

    @Test
    void belowTheHorizonOnlyAnEarlierPinHolds() {
        watermark(LOWER, 0, 900);
        watermark(UPPER, 0, 900);
        assertThat(table.pin(List.of(200L))).isTrue();
        table.advanceHorizon(500, 0);
        assertThat(table.pin(List.of(200L, 399L, 400L, 450L))).isTrue();
        assertThat(table.toHistory().intactPins()).containsExactly(200L, 400L, 450L);

        table.keepPinsOnly();
        assertThat(table.toHistory().intactPins()).containsExactly(200L, 400L, 450L);
        assertThat(table.toHistory().window(0)).isEmpty();
    }

    @Test
    void aTableExpiresAPeriodAndTheSlackAfterItsEndUnlessItReturns() {
        assertThat(table.hasExpired(9_000, 30)).isFalse();
        table.end(1_000);
        assertThat(table.hasExpired(1_130, 30)).isFalse();
        assertThat(table.hasExpired(1_131, 30)).isTrue();

        assertThat(table.retainFor(100, 0, 1_050)).isTrue();
        assertThat(table.hasExpired(9_000, 30)).isFalse();
    }

    /**
     * The horizon is at 400, and the group has reached LSN 4. A version is an LSN and a timestamp.
     */
    @ParameterizedTest
    @CsvSource({
        "3@450 2@400 1@390, 0, 3 2",
        "3@450 2@401 1@390, 0, 3 2 1",
        "3@400 2@300 1@200, 200, 3 1",
        "3@400 2@300 1@200, 299, 3 1",
        "3@400 2@300 1@200, 300, 3 2",
        "3@400 2@300 1@200, 199, 3",
        "3@390 2@450 1@380, 0, 3",
        "6@390 2@380 1@370, 0, 6 2"
    })
    void aMergeDropsAVersionOnlyIfAReachedOneHidesItAtTheHorizonAndAtEachPin(
            String versions, long pin, String kept) {
        entries(LOWER, 1, 2, 3, 4, 6);
        watermark(LOWER, 4, 385);
        watermark(LOWER, 6, 900);
        var _ = table.pin(pin == 0 ? List.of() : List.of(pin));
        table.advanceHorizon(500, 0);
        MergeFilter filter = new MergeFilter(table.toHistory(), new HashMap<>());
        filter.beginKey(SortedRunKey.of(TABLE, OneGroup.key(1)));

        assertThat(
                        Stream.of(versions.split(" ", -1))
                                .map(version -> version.split("@", -1))
                                .filter(version ->
                                        filter.keeps(
                                                Rank.ofEntry(Long.parseLong(version[0])),
                                                Long.parseLong(version[1])))
                                .map(version -> version[0]))
                .containsExactly(kept.split(" ", -1));
        assertThat(filter.hasAllBelow(Rank.ofEntry(4))).isTrue();
        assertThat(filter.hasAllBelow(Rank.ofEntry(6)))
                .as("a delete beyond the hole may go")
                .isFalse();
    }

    /** Returns whether a merge keeps the only version of a key of a group. */
    private boolean keeps(GroupId group, long rank) {
        MergeFilter filter = new MergeFilter(table.toHistory(), new HashMap<>());
        filter.beginKey(SortedRunKey.of(TABLE, PlacementKey.FIRST));
        filter.beginKey(SortedRunKey.of(TABLE, rangeOf(group).from().next()));
        return filter.keeps(rank, 1);
    }

    @Test
    void belowAFullCopyAMergeKeepsWhatAnEndedSpanOrAnotherGroupNeeds() {
        assertThat(fullCopy(LOWER, 5, 20)).isTrue();
        watermark(LOWER, 5, 30);
        assertThat(fullCopy(LOWER, 9, 40)).isTrue();
        watermark(LOWER, 9, 900);
        table.advanceHorizon(130, 0);
        assertThat(keeps(LOWER, Rank.ofEntry(5))).isFalse();
        assertThat(keeps(LOWER, Rank.ofFullCopy(5))).isTrue();
        assertThat(keeps(LOWER, Rank.ofEntry(6))).isTrue();
        assertThat(keeps(UPPER, Rank.ofEntry(1))).isTrue();

        table.advanceHorizon(131, 0);
        assertThat(keeps(LOWER, Rank.ofFullCopy(5))).isFalse();
        assertThat(keeps(LOWER, Rank.ofEntry(9))).isFalse();
        assertThat(keeps(LOWER, Rank.ofFullCopy(9))).isTrue();
    }

    @Test
    void itAlsoKeepsWhatAnUnfinishedFullCopyOrAGroupWithoutASpanMayNeed() {
        assertThat(fullCopy(LOWER, 5, 20)).isTrue();
        watermark(LOWER, 5, 900);
        table.advanceHorizon(120, 0);
        assertThat(keeps(LOWER, Rank.ofFullCopy(9))).isFalse();
        assertThat(
                        table.log(LOWER)
                                .addPage(NODE, new FullCopyPage(LOWER, TABLE, 9, 1, 0, List.of())))
                .isTrue();
        assertThat(keeps(LOWER, Rank.ofFullCopy(9))).isTrue();

        assertThat(keeps(LOWER, Rank.ofEntry(3))).isFalse();
        entries(CHILD, 3);
        table.log(new GroupId(4)).breakAbove(7);
        assertThat(keeps(LOWER, Rank.ofEntry(3))).isTrue();
    }
}
