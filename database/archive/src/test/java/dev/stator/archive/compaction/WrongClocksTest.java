package dev.stator.archive.compaction;

import static dev.stator.archive.compaction.TestArchive.DAY;
import static dev.stator.archive.compaction.TestArchive.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveStatus.Finding;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.Entry;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.ArchiveRecord.Watermark;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.protocol.format.TimeRecord.UncertainInterval;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the archive gives and refuses after a clock was wrong. */
class WrongClocksTest {
    private static final long HOUR = 3_600 * SECOND;
    private static final long YEAR = 365 * DAY;

    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);

    private Watermark watermark(GroupId group, KeyRange range) {
        return new Watermark(
                group,
                log.table,
                log.lsn,
                range,
                archive.nowMicros,
                0,
                new TimeRecord(archive.nowMicros, UncertainInterval.NONE));
    }

    private Watermark watermark() {
        return watermark(log.group, KeyRange.ALL);
    }

    /** Compacts the records and a watermark, and returns the watermark's time. */
    private long compact(ArchiveRecord... records) {
        archive.upload(
                0,
                List.of(List.of(records), List.of(watermark()))
                        .subList(records.length == 0 ? 1 : 0, 2));
        archive.drain();
        return archive.nowMicros;
    }

    private Entry putOffBy(long micros, long key, String text) {
        archive.jump(micros);
        Entry entry = log.put(key, text);
        archive.jump(-micros);
        return entry;
    }

    private Entry withUncertainty(Entry entry, UncertainInterval uncertainty) {
        return new Entry(
                log.group,
                log.table,
                entry.lsn(),
                entry.versions(),
                new TimeRecord(entry.versions().getFirst().timestampMicros(), uncertainty));
    }

    private void assertRefused(long micros) {
        assertThat(archive.drain().windowOf(log.table).filter(window -> window.contains(micros)))
                .isEmpty();
        assertThatThrownBy(() -> log.textsAt(micros))
                .hasMessageContaining("a wall clock was wrong");
    }

    private Pin pin(long micros) {
        archive.pins.add(new Pin(log.table, micros));
        assertThat(archive.drain().spans().intactPins()).containsAll(archive.pins);
        return archive.pins.getLast();
    }

    private void passDays(int days) {
        for (int day = 0; day < days; day++) {
            archive.succeed();
            archive.drain();
            archive.nowMicros += DAY;
            compact();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {2 * 60 * SECOND, HOUR, YEAR})
    void writesOfALeaderThatWasAheadCountFromTheNextWatermark(long aheadMicros) throws IOException {
        long before = compact(log.put(1, "a"));
        archive.nowMicros += SECOND;
        UncertainInterval jump =
                UncertainInterval.between(archive.nowMicros, archive.nowMicros + aheadMicros);
        archive.upload(1, withUncertainty(putOffBy(aheadMicros, 1, "ahead"), jump));
        archive.drain();
        archive.succeed();
        long after = compact(log.put(2, "b"));

        assertThat(log.textsAt(before)).containsExactly("a");
        assertRefused(before + SECOND);
        assertThat(log.textsAt(after)).containsExactly("ahead", "b");
        assertThat(archive.drain().findings())
                .singleElement()
                .matches(finding -> !finding.isOpen());
        assertThat(archive.drain().spans().progressOf(log.table).highestMicros())
                .isLessThan(after + SECOND);

        pin(after);
        compact(log.put(1, "later"));
        passDays(4);
        assertThat(log.textsAt(after)).containsExactly("ahead", "b");
    }

    @Test
    void aShortJumpLeavesAGapUpToItsTimestamps() throws IOException {
        long before = compact(log.put(1, "a"));
        Gap gap = new Gap(before + SECOND, before + 6 * SECOND);
        compact(
                withUncertainty(
                        putOffBy(5 * SECOND, 1, "b"),
                        new UncertainInterval(gap.fromMicros(), gap.toMicros(), false)));
        assertThat(archive.drain().findings()).singleElement().matches(Finding::isOpen);
        archive.nowMicros += 30 * SECOND;
        compact();

        assertThat(log.window().gaps()).containsExactly(new Gap(before + 1, gap.toMicros()));
        assertThat(log.textsAt(gap.toMicros())).containsExactly("b");
    }

    @Test
    void aJumpOfAllClocksExpiresNothingAndChangesNoBackup() throws IOException {
        long first = compact(log.put(1, "a"));
        OneGroup deleted = new OneGroup(archive, 2);
        deleted.fill(0, 1, 10);
        long last = archive.nowMicros;
        archive.tables.remove(deleted.table);
        compact(log.put(1, "b"));
        archive.jump(YEAR);
        archive.succeed();
        Pin pin =
                pin(
                        compact(
                                withUncertainty(
                                        log.put(2, "backed up"),
                                        UncertainInterval.between(0, archive.nowMicros))));
        compact(log.put(2, "ahead"));
        assertThat(log.window().contains(first)).isTrue();
        archive.jump(-YEAR);
        archive.succeed();
        assertRefused(compact(log.put(3, "c")));
        assertThat(archive.drain().findings())
                .anyMatch(
                        finding -> finding.isOpen() && finding.detail().contains("confirm-clock"));
        archive.confirmClock();
        long after = compact();
        archive.nowMicros += SECOND;
        compact();
        assertThat(archive.drain().findings()).noneMatch(Finding::isOpen);

        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
        assertThat(log.textsAt(first)).containsExactly("a");
        assertThat(deleted.textsAt(last)).hasSize(1);
        assertThat(log.textsAt(after)).containsExactly("b", "ahead", "c");
        compact(log.put(1, "later"));
        passDays(4);
        assertThat(log.textsAt(pin.micros())).containsExactly("b", "backed up");
    }

    @Test
    void skippedTimesAreRefusedWhileTheClockIsAheadButNoneThatTheLogHas() throws IOException {
        long before = compact(log.put(1, "a"));
        archive.jump(HOUR);
        long ahead =
                compact(
                        withUncertainty(
                                log.put(1, "b"),
                                new UncertainInterval(before - YEAR, archive.nowMicros, true)));

        assertThat(log.textsAt(before)).containsExactly("a");
        assertRefused(before + 2 * SECOND);
        assertThat(log.textsAt(ahead)).containsExactly("b");
    }

    /** Returns a point in time at which the table has one item, and then lets time pass. */
    private long timeBefore(long micros) {
        long pointInTime = compact(log.put(1, "a"));
        archive.nowMicros += micros;
        compact();
        return pointInTime;
    }

    @Test
    void aGroupWithoutWritesReportsAJumpInItsWatermark() throws IOException {
        long before = compact(log.put(1, "a"));
        archive.jump(HOUR);
        TimeRecord timeRecord =
                new TimeRecord(
                        archive.nowMicros,
                        UncertainInterval.between(before + SECOND, archive.nowMicros));
        compact(
                new Watermark(
                        log.group,
                        log.table,
                        log.lsn,
                        KeyRange.ALL,
                        archive.nowMicros,
                        0,
                        timeRecord));

        assertThat(log.textsAt(before)).containsExactly("a");
        assertRefused(before + 2 * SECOND);
    }

    @Test
    void aLateWatermarkThatWidensAGapIsReported() throws IOException {
        long earlier = timeBefore(HOUR / 2);
        archive.nowMicros += SECOND;
        UncertainInterval behind =
                UncertainInterval.between(archive.nowMicros - YEAR, archive.nowMicros);
        TimeRecord timeRecord = new TimeRecord(archive.nowMicros, behind);
        Watermark late =
                new Watermark(
                        log.group,
                        log.table,
                        log.lsn,
                        KeyRange.ALL,
                        archive.nowMicros,
                        0,
                        timeRecord);
        compact(withUncertainty(log.put(1, "b"), behind));
        compact(log.put(1, "c"));
        assertThat(log.textsAt(earlier)).containsExactly("a");
        assertThat(archive.drain().findings()).hasSize(1);

        archive.upload(1, late);

        assertRefused(earlier);
        assertThat(archive.drain().findings()).hasSize(2);
    }

    @Test
    void differingCopiesFoundByAClockThatWasAheadDoNotDelayTheWindow() throws IOException {
        Entry first = log.put(1, "a");
        GroupId other = new GroupId(7);
        archive.jump(YEAR);
        ItemVersion wrong = new ItemVersion(OneGroup.key(6), archive.nowMicros, OneGroup.item("x"));
        archive.upload(
                0,
                new Entry(other, log.table, 3, List.of(wrong)),
                new Entry(other, log.table, 3, List.of()));
        archive.drain();
        compact(log.fullCopy(first));
        archive.jump(-YEAR);
        compact();
        archive.nowMicros += SECOND;
        archive.confirmClock();
        compact();
        archive.nowMicros += SECOND;

        assertThat(log.textsAt(compact())).containsExactly("a");
        assertThatThrownBy(() -> log.textsAt(first.versions().getFirst().timestampMicros()))
                .isInstanceOf(NotRestorableException.class);
    }

    @Test
    void anOldConfirmationDoesNotCoverALaterStepBack() {
        compact(log.put(1, "a"));
        archive.confirmClock();
        archive.nowMicros += 2 * HOUR;
        compact();
        archive.jump(-HOUR);
        compact();
        archive.nowMicros += SECOND;

        assertRefused(compact());
    }

    @Test
    void watermarksThatOvertakeAnEntryDoNotShortenItsUncertainty() {
        compact(log.put(1, "a"));
        long jumped = archive.nowMicros + SECOND;
        Entry ahead =
                withUncertainty(
                        putOffBy(HOUR, 1, "ahead"),
                        UncertainInterval.between(jumped, jumped + HOUR));
        archive.nowMicros += 90 * SECOND;
        compact();
        archive.upload(1, ahead);
        archive.drain();
        compact();

        assertRefused(jumped + 10 * SECOND);
    }

    @Test
    void aJumpThatIsUndoneInTimeKeepsThePastHoweverLateItIsConfirmed() throws IOException {
        long before = timeBefore(SECOND);
        archive.jump(HOUR);
        compact(
                withUncertainty(
                        log.put(2, "b"),
                        UncertainInterval.between(archive.nowMicros - HOUR, archive.nowMicros)));
        archive.nowMicros += 2_400 * SECOND;
        compact();
        archive.jump(-HOUR);
        compact();
        archive.nowMicros += 1_300 * SECOND;
        compact();
        archive.confirmClock();
        long after = compact();

        assertThat(log.textsAt(before)).containsExactly("a");
        assertThat(log.textsAt(after)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clocksThatAreFarBehindHideTheWindowUntilTheyReturn(boolean isAt1970) throws IOException {
        long before = timeBefore(HOUR);
        Pin pin = pin(archive.nowMicros);
        long behindMicros = isAt1970 ? archive.nowMicros - 30 * SECOND : YEAR;
        archive.jump(-behindMicros);
        compact(log.put(1, "behind"));
        assertRefused(before);
        assertThat(log.textsAt(pin.micros())).containsExactly("a");
        archive.succeed();
        archive.jump(behindMicros);
        long after = compact(log.put(2, "b"));

        assertThat(log.textsAt(before)).containsExactly("a");
        assertRefused(pin.micros() + 1);
        assertThat(log.textsAt(after)).containsExactly("behind", "b");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongJumpBackTakesTheWindowOnceItIsConfirmedOrRunThrough(boolean isConfirmed)
            throws IOException {
        long before = timeBefore(5 * HOUR);
        archive.jump(-HOUR);
        compact(log.put(2, "b"));
        if (isConfirmed) {
            archive.confirmClock();
        } else {
            archive.nowMicros += HOUR - 60 * SECOND;
            compact();
            archive.nowMicros += 60 * SECOND;
        }
        long after = compact();
        archive.succeed();
        compact();

        assertRefused(before);
        assertRefused(after - SECOND);
        assertThat(log.textsAt(after)).containsExactly("a", "b");
    }

    @Test
    void aShortJumpBackThatNoLeaderHasSeenTakesTheHourBefore() throws IOException {
        long before = timeBefore(2 * HOUR);
        archive.jump(-600 * SECOND);
        long low = compact(log.put(2, "b"));
        archive.nowMicros += 601 * SECOND;
        long after = compact();

        assertThat(log.textsAt(before)).containsExactly("a");
        assertRefused(low - HOUR + SECOND);
        assertRefused(after - 2 * SECOND);
        assertThat(log.textsAt(after)).containsExactly("a", "b");
    }

    @Test
    void aConfirmationChangesNothingWithRightClocksAndDoesNotCoverALaterJump() throws IOException {
        long before = timeBefore(HOUR);
        archive.confirmClock();
        compact(log.put(2, "b"));
        assertThat(log.window().gaps()).isEmpty();
        archive.jump(-DAY);
        compact();
        archive.jump(DAY);
        compact();

        assertThat(log.textsAt(before)).containsExactly("a");
    }

    @Test
    void aWatermarkThatIsUploadedLateOrFarBehindAloneRefusesNothing() {
        compact(log.put(1, "a"));
        Watermark late = watermark();
        archive.jump(-YEAR);
        Watermark behind = watermark();
        archive.jump(YEAR);
        archive.nowMicros += HOUR;
        compact();
        archive.upload(1, late);
        archive.drain();
        archive.upload(2, behind);
        archive.drain();
        compact();

        assertThat(log.window().gaps()).isEmpty();
        assertThat(archive.drain().findings()).isEmpty();
    }

    @Test
    void aLostClusterWhoseClockWasNeverConfirmedGivesItsLastWrites() throws IOException {
        archive.jump(YEAR);
        compact(log.put(1, "ahead"));
        archive.jump(-YEAR);
        long last = compact(log.put(2, "b"));

        runFinalCompaction(last + HOUR);

        assertThat(log.textsAt(last)).containsExactly("ahead", "b");
    }

    @Test
    void aLostClusterWhoseClocksWereBehindGivesItsEarlierTimes() throws IOException {
        long before = timeBefore(HOUR);
        archive.jump(-YEAR);
        compact(log.put(2, "b"));

        runFinalCompaction(before + DAY);

        assertThat(log.textsAt(before)).containsExactly("a");
    }

    private void runFinalCompaction(long nowMicros) throws IOException {
        Manifests manifests = new Manifests(archive.epoch());
        Manifest published = manifests.latestAbove(0).orElseThrow();
        Manifest.Head head =
                new Manifest.Head(Manifest.VERSION, published.head().number(), 0, nowMicros, 0, 0);
        assertThat(
                        manifests.publish(
                                new FinalCompaction(
                                                archive.epoch(),
                                                published,
                                                head,
                                                1 << 20,
                                                _ -> true)
                                        .finish()))
                .isTrue();
    }

    @Test
    void aFullCopyWithTimestampsAheadCountsFromTheNextWatermark() throws IOException {
        log.lsn = 7;
        assertThat(log.textsAt(compact(log.fullCopy(putOffBy(YEAR, 1, "a"))))).containsExactly("a");
    }

    @Test
    void theChildOfASplitCorrectsWhatItHasInherited() throws IOException {
        compact(log.put(1, "a"));
        GroupId child = new GroupId(7);
        KeyRange upper = new KeyRange(OneGroup.key(5), null);
        archive.upload(
                0,
                putOffBy(YEAR, 6, "ahead"),
                new ArchiveRecord.Split(log.group, log.table, ++log.lsn, child, upper),
                watermark(log.group, new KeyRange(PlacementKey.FIRST, upper.from())),
                watermark(child, upper));
        archive.drain();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("a", "ahead");
    }

    @Test
    void anEntryThatComesAfterItsWatermarkIsHeldAgainstIt() throws IOException {
        long before = compact(log.put(1, "a"));
        Entry ahead = putOffBy(HOUR, 1, "ahead");
        long after = compact(log.put(2, "b"));
        archive.upload(1, ahead);
        assertRefused(before + SECOND);
        assertThat(log.textsAt(after)).containsExactly("ahead", "b");
    }

    @Test
    void aLostRunFileTakesTheTimesAtWhichItsVersionsCountEarly() {
        compact(log.put(1, "a"));
        Pin pin = pin(compact(putOffBy(YEAR, 1, "ahead")));
        store.objects.delete(store.names(archive.epoch().sortedRunsPrefix()).getLast());
        archive.checkRequest = 1;
        assertThat(archive.drain().spans().lostPins()).containsKey(pin);
    }

    @Test
    void belowTheLevelANewTermKeepsTheGapAndTheBackupInIt() throws IOException {
        archive.level = FeatureLevel.ARCHIVE;
        long before = compact(log.put(1, "a"));
        archive.nowMicros += 20 * SECOND;
        Pin pin = pin(compact());
        archive.nowMicros += 5 * SECOND;
        compact();
        compact(putOffBy(-15 * SECOND, 2, "late"));
        archive.nowMicros += 5 * SECOND;
        long after = compact();
        archive.succeed();
        assertThat(archive.drain().windowOf(log.table).orElseThrow())
                .matches(window -> !window.contains(pin.micros() + SECOND));
        assertThat(log.textsAt(before)).containsExactly("a");
        assertThat(log.textsAt(pin.micros())).containsExactly("a");
        assertThat(log.textsAt(after)).containsExactly("a", "late");
    }

    /** Leaves a manifest of version 1, whose window has gone on over writes that are ahead. */
    private Pin liftBelowTheLevel() {
        archive.level = FeatureLevel.ARCHIVE;
        archive.upload(0, log.put(1, "a"), log.watermark());
        Pin pin = pin(archive.nowMicros);
        archive.upload(0, putOffBy(YEAR, 1, "ahead"), putOffBy(YEAR, 2, "lifted"), log.watermark());
        archive.drain();
        return pin;
    }

    @Test
    void anUpgradeKeepsTheBackupsAndBeginsTheWindowAgain() throws IOException {
        Pin pin = liftBelowTheLevel();
        long lacking = archive.nowMicros;
        archive.level = FeatureLevel.TIME_RECORDS;
        archive.succeed();
        assertRefused(lacking);
        assertThat(log.textsAt(compact(log.put(3, "c")))).containsExactly("ahead", "lifted", "c");
        assertRefused(lacking);
        assertThat(log.textsAt(pin.micros())).containsExactly("a");
    }

    @Test
    void theLastTimeOfALostClusterBelowTheLevelHasItsLiftedWrites() throws IOException {
        Pin pin = liftBelowTheLevel();
        runFinalCompaction(archive.nowMicros + 2 * YEAR);

        assertThat(log.textsAt(archive.nowMicros)).containsExactly("ahead", "lifted");
        assertThatThrownBy(() -> log.textsAt(archive.nowMicros - SECOND))
                .hasMessageContaining("clock");
        assertThat(log.textsAt(pin.micros())).containsExactly("a");
    }

    @Test
    void anEpochThatBeginsDuringAJumpKeepsTheTimeOfRetention() {
        long rightMicros = archive.nowMicros;
        archive.inheritedMillis = rightMicros / 1000;
        archive.epochNumber++;
        archive.succeed();
        archive.jump(YEAR);
        assertThat(archive.drain().spans().retentionMicros()).isEqualTo(rightMicros);
    }

    @Test
    void retentionCatchesUpWithAClockThatStaysAhead() {
        RetentionClock clock = new RetentionClock(YEAR);
        clock.tick(50 * YEAR, 0);
        clock.tick(50 * YEAR + DAY, DAY);
        assertThat(clock.micros()).isEqualTo(YEAR + 2 * DAY);
        clock.tick(50 * YEAR + 36 * DAY, 35 * DAY);
        assertThat(clock.micros()).isEqualTo(50 * YEAR);
    }

    @Test
    void aTableWhoseFirstLeaderAloneIsBehindGivesNoTimeBeforeTheNextWatermark() throws IOException {
        long created = archive.nowMicros;
        archive.createdMillis = created / 1000;
        log.name();
        long after = compact(putOffBy(-HOUR, 1, "behind"));

        assertRefused(created);
        assertThat(log.textsAt(after)).containsExactly("behind");
    }

    @Test
    void aLaterFullCopyWithTheTimestampsOfAJumpTakesNoTimeSinceItsCorrection() throws IOException {
        compact(log.put(1, "a"));
        Entry ahead = putOffBy(HOUR, 1, "ahead");
        long corrected = compact(ahead);
        archive.nowMicros += 30 * SECOND;
        compact();
        archive.contradictions.add(new Contradiction(log.group, log.lsn));
        archive.drain();
        compact(log.fullCopy(ahead));

        assertThat(log.textsAt(corrected + SECOND)).containsExactly("ahead");
    }

    @Test
    void aLogObjectThatReadsWellLaterBringsTheUncertaintiesOfItsWatermarks() throws IOException {
        long before = compact(log.put(1, "a"));
        Entry ahead = log.put(1, "b");
        long now = archive.nowMicros;
        TimeRecord timeRecord = new TimeRecord(now, new UncertainInterval(before + 1, now, false));
        String name =
                archive.upload(
                        0,
                        ahead,
                        new Watermark(
                                log.group, log.table, log.lsn, KeyRange.ALL, now, 0, timeRecord));
        byte[] bytes = store.objects.read(name);
        store.replace(name, new byte[bytes.length]);
        long after = compact(log.put(1, "c"));
        for (int hour = 0; hour < 4; hour++) {
            archive.nowMicros += HOUR;
            compact();
        }
        assertThat(log.window().contains(after)).isFalse();

        store.replace(name, bytes);
        archive.nowMicros += HOUR;
        compact();
        assertThat(log.textsAt(after)).containsExactly("c");
        assertRefused(now - 1);
    }
}
