package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.old.Location;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.protocol.admin.TermEnd;
import dev.stator.protocol.archive.ArchiveAssignment.EpochNeed;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Finding;
import dev.stator.protocol.archive.ArchiveStatus.State;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two clusters that stem from the same directories, and have the same archive. */
class CopiesTest {
    private static final long MINUTE = 60 * TestArchive.SECOND;
    private static final long DAY = TestArchive.DAY;

    private final FaultyStore store = new FaultyStore(new Random(1));

    /** Starts first, and so keeps the epoch. */
    private final TestArchive first =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));

    private final TestArchive second = new TestArchive(store, BlockSeal.PLAIN, first.options);
    private final OneGroup log = new OneGroup(first, 1);
    private boolean isSecondRunning;
    private long restoreMicros;

    private void writeAndCopy(boolean backsUp) {
        first.upload(0, log.put(1, "then"), log.watermark());
        restoreMicros = first.nowMicros;
        if (backsUp) {
            first.pins.add(new Pin(log.table, restoreMicros));
        }
        first.upload(0, log.put(1, "later"), log.watermark());
        first.drain();
        second.tables.putAll(first.tables);
        second.needs.add(
                new EpochNeed(first.epochNumber, first.nowMicros, List.copyOf(first.pins)));
        second.epochNumber--;
        second.nowMicros = first.nowMicros + MINUTE;
        first.succeed();
    }

    private void startSecond() {
        isSecondRunning = true;
        assertThat(second.drain().state()).isEqualTo(State.OPEN);
    }

    private void pass(int times, long micros) {
        for (int i = 0; i < times; i++) {
            first.drain();
            first.nowMicros += micros;
            first.upload(0, log.watermark());
            first.drain();
            second.nowMicros += micros;
            if (isSecondRunning) {
                second.drain();
            }
        }
    }

    private void keepFor(long micros) {
        List<Partition> partitions = first.assignment().tables().getFirst().partitions();
        first.name(log.table, micros, partitions);
    }

    private void assertKept() throws IOException {
        assertThat(log.textsAt(restoreMicros)).containsExactly("then");
    }

    private void assertGone() {
        assertThatThrownBy(() -> log.textsAt(restoreMicros))
                .isInstanceOf(NotRestorableException.class);
    }

    private static List<String> copyFindings(TestArchive archive) {
        return archive.archiver.status().findings().stream()
                .filter(finding -> finding.kind() == Finding.Kind.COPY)
                .map(Finding::detail)
                .toList();
    }

    private long chosen(Optional<Long> epoch) throws IOException {
        return new Location("place", store.objects, BlockSeal.PLAIN)
                .find(Optional.empty(), epoch, "")
                .epoch();
    }

    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.ARCHIVE, FeatureLevel.HIGHEST})
    void aBackupStaysUntilBothHaveDeletedIt(int levelWhenCopied) throws IOException {
        first.level = levelWhenCopied;
        writeAndCopy(true);
        first.level = FeatureLevel.HIGHEST;
        first.pins.clear();
        first.tables.clear();
        first.jump(400 * DAY);
        pass(7, DAY);
        startSecond();
        pass(60, DAY);
        assertKept();

        second.needs.clear();
        pass(10, DAY);
        assertGone();
    }

    @Test
    void restartsNeitherEndNorProlongAHold() throws IOException {
        writeAndCopy(true);
        first.pins.clear();
        for (int day = 0; day < 8; day++) {
            assertKept();
            pass(1, DAY);
            first.succeed();
        }
        assertGone();
    }

    @Test
    void theDefaultArchiveHoldsNothing() {
        first.options = first.options.withSizeBoundBytes(1 << 30);
        writeAndCopy(true);
        first.pins.clear();
        pass(2, DAY);
        assertGone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWindowKeepsItsPeriod(boolean deletesTable) throws IOException {
        keepFor(20 * DAY);
        writeAndCopy(false);
        keepFor(DAY);
        first.drain();
        if (deletesTable) {
            first.tables.clear();
        }
        first.jump(400 * DAY);
        pass(7, DAY);
        startSecond();
        pass(13, DAY);
        assertKept();
        pass(2, DAY);
        assertGone();
    }

    @Test
    void aLossThatTheCopyAcceptsEndsWhenTheObjectsAreBack() throws IOException {
        writeAndCopy(true);
        Map<String, byte[]> lost = new TreeMap<>();
        for (String name : store.names(first.epoch().sortedRunsPrefix())) {
            lost.put(name, store.objects.read(name));
            store.objects.delete(name);
        }
        first.checkRequest++;
        assertThat(first.drain().spans().lostPins()).isNotEmpty();
        first.pins.clear();
        first.tables.clear();
        first.acceptedLosses = List.of(log.table);
        assertThat(first.drain().findings()).noneMatch(Finding::isOpen);
        pass(5, DAY);
        lost.forEach(store::replace);
        pass(1, DAY);
        assertKept();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyWhoseClockIsBehindChangesNoBackupAndFalsifiesNoTime(boolean backsUp)
            throws IOException {
        writeAndCopy(backsUp);
        first.pins.clear();
        first.jump(-60 * MINUTE);
        pass(1, MINUTE);
        first.upload(0, log.put(2, "of the copy"), log.watermark());
        for (long step : new long[] {MINUTE, 30 * MINUTE}) {
            pass(3, step);
            if (backsUp) {
                assertKept();
            } else {
                assertGone();
            }
        }
    }

    @Test
    void anUnreadableEpochReleasesNothingUntilItsFolderIsDeleted() throws IOException {
        writeAndCopy(true);
        first.pins.clear();
        first.drain();
        second.drain();
        for (String name : store.names(new Manifests(second.epoch()).prefix())) {
            store.flipBit(name);
        }
        pass(40, DAY);
        assertKept();
        assertThat(copyFindings(first).getLast()).contains("deleted backups keep their space");

        store.names(second.epoch().prefix()).forEach(store.objects::delete);
        pass(1, DAY);
        assertGone();
    }

    @Test
    void aStoppedClusterKeepsTheEpochThatNamesItsBackups() throws IOException {
        writeAndCopy(true);
        first.pins.clear();
        second.drain();
        pass(60, DAY);
        assertKept();
    }

    @Test
    void aClockThatJumpsDeletesNoEpochOfAStoppedCluster() throws IOException {
        writeAndCopy(false);
        for (int i = 0; i < 4; i++) {
            second.jump(100 * DAY);
            second.drainAfter(DAY);
        }
        assertKept();
    }

    @Test
    void aCopyLeavesTheLogObjectsThatTheOriginalHasNotCompacted() throws IOException {
        writeAndCopy(false);
        first.upload(0, log.put(1, "last"), log.watermark());
        second.uploads.set(0, new ArrayList<>(first.uploads.getFirst()));
        second.restart(0);
        second.drain();
        second.drainAfter(7 * DAY);

        first.drain();
        assertThat(log.textsAt(first.nowMicros)).containsExactly("last");
    }

    @Test
    void aManifestSaysUpToWhereItsEpochIsTheOriginals() throws IOException {
        first.upload(1, log.watermark());
        writeAndCopy(false);
        long forkMicros = first.nowMicros;
        var original = first.assignment().confirmedUploads();
        for (int start = 0; start < 3; start++) {
            pass(1, MINUTE);
            first.restart(0);
            first.succeed();
        }
        assertThat(new Manifests(first.epoch()).latestAbove(0).orElseThrow().sharing().ends())
                .hasSize(3)
                .filteredOn(end -> end.isHistoryOf(original))
                .extracting(TermEnd::latestMicros)
                .containsExactly(forkMicros);
    }

    @Test
    void eachTellsOfTheOtherOnceADay() {
        writeAndCopy(false);
        startSecond();
        pass(1, MINUTE / 2);
        assertThat(copyFindings(first))
                .singleElement()
                .asString()
                .contains("it has epoch " + Epoch.digits(second.epochNumber));
        assertThat(copyFindings(second)).hasSize(1);
        pass(13, DAY / 12);
        assertThat(copyFindings(second)).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {-DAY, 0, DAY})
    void descentOrdersEpochsWhateverTheClocks(long aheadMicros) throws IOException {
        writeAndCopy(false);
        second.jump(aheadMicros);
        assertChoosesOnlyASuccessor();
    }

    @Test
    void clocksOrderEpochsOfVersionOne() throws IOException {
        first.level = FeatureLevel.ARCHIVE;
        second.level = FeatureLevel.ARCHIVE;
        writeAndCopy(false);
        assertChoosesOnlyASuccessor();
    }

    private void assertChoosesOnlyASuccessor() throws IOException {
        second.drain();
        second.drainAfter(120 * MINUTE);
        assertThat(chosen(Optional.empty())).isEqualTo(second.epochNumber);
        assertThat(copyFindings(second)).isEmpty();

        pass(1, 2 * MINUTE);
        assertThatThrownBy(() -> chosen(Optional.empty()))
                .hasMessageContainingAll(
                        "--epoch",
                        Epoch.digits(first.epochNumber),
                        Epoch.digits(second.epochNumber));
        assertThat(chosen(Optional.of(first.epochNumber))).isEqualTo(first.epochNumber);
    }

    @Test
    void anOldCopyThatIsCompletedLaterIsNoOtherHistory() throws IOException {
        writeAndCopy(true);
        String prefix = first.epoch().prefix();
        Map<String, byte[]> old = takeAway(prefix);
        old.forEach(store::replace);
        pass(3, TestArchive.SECOND);
        Map<String, byte[]> whole = takeAway(prefix);
        old.forEach(store::replace);
        startSecond();

        whole.forEach(store::replace);
        assertThat(chosen(Optional.empty())).isEqualTo(second.epochNumber);
        second.drainAfter(DAY);
        assertThat(copyFindings(second)).isEmpty();
        assertThat(chosen(Optional.empty())).isEqualTo(second.epochNumber);
    }

    private Map<String, byte[]> takeAway(String prefix) throws IOException {
        Map<String, byte[]> objects = new TreeMap<>();
        for (String name : store.names(prefix)) {
            objects.put(name, store.objects.read(name));
            store.objects.delete(name);
        }
        return objects;
    }
}
