package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.log.Digests;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MissingObjectException;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.archive.sortedrun.RunFileCheck;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveOrders.CompactedLsn;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Holes, findings and windows, one cause at a time. */
class ArchiverTest {
    private static final long SECOND = TestArchive.SECOND;
    private static final long DAY = TestArchive.DAY;
    private static final long HOLE_WAIT = 120 * SECOND;

    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);

    private long uploadAndCompact(long key, String text) {
        archive.upload(0, log.put(key, text), log.watermark());
        archive.drain();
        return archive.nowMicros;
    }

    private List<Kind> findings(boolean areOpen) {
        return archive.archiver.status().findings().stream()
                .filter(finding -> finding.isOpen() == areOpen)
                .map(ArchiveStatus.Finding::kind)
                .toList();
    }

    @Test
    void aHoleBecomesAGapThatAFullCopyEnds() throws IOException {
        long before = uploadAndCompact(1, "a");
        ArchiveRecord.Entry lost = log.put(1, "b");
        ArchiveRecord.Entry after = log.put(2, "c");
        long fullCopyMicros = archive.nowMicros;
        archive.upload(0, after, log.watermark());
        archive.drain();

        assertThat(archive.drainAfter(HOLE_WAIT - 1).wantedFullCopies()).isEmpty();
        assertThat(archive.drainAfter(1).wantedFullCopies()).containsExactly(log.group);
        assertThat(findings(true)).containsExactly(Kind.HOLE);
        assertThat(log.window().gaps()).containsExactly(new Gap(before + 1, Gap.OPEN));
        assertThatThrownBy(() -> log.textsAt(before + 1))
                .isInstanceOfSatisfying(
                        NotRestorableException.class, e -> assertThat(e.isPending()).isTrue());

        archive.upload(1, log.fullCopy(lost, after));
        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(findings(false)).containsExactly(Kind.HOLE);
        assertThat(log.window().gaps()).containsExactly(new Gap(before + 1, fullCopyMicros));
        assertThat(log.textsAt(before)).containsExactly("a");
        assertThat(log.textsAt(fullCopyMicros)).containsExactly("b", "c");
        assertThatThrownBy(() -> log.textsAt(before + 1))
                .isInstanceOfSatisfying(
                        NotRestorableException.class, e -> assertThat(e.isPending()).isFalse());
    }

    @Test
    void aHoleIsReportedAtOnceSoThatFollowersFillIt() {
        uploadAndCompact(1, "a");
        ArchiveRecord.Entry belowWatermark = log.put(1, "b");
        archive.upload(0, log.watermark());
        assertThat(archive.drain().spans().compactedLsns())
                .containsEntry(log.group, CompactedLsn.HOLE);

        archive.upload(1, belowWatermark);
        assertThat(archive.drain().spans().compactedLsns()).containsEntry(log.group, log.lsn);

        log.lsn++;
        archive.upload(0, log.put(1, "c"));
        assertThat(archive.drain().spans().compactedLsns())
                .containsEntry(log.group, CompactedLsn.HOLE);
    }

    @Test
    void aGroupThatWaitsForItsParentOrFirstFullCopyHasNoHole() {
        log.lsn = 7;
        archive.upload(0, log.put(1, "a"), log.watermark());

        assertThat(archive.drain().spans().compactedLsns()).containsEntry(log.group, 0L);
    }

    @Test
    void aHoleThatIsFilledLateLeavesNoGap() throws IOException {
        uploadAndCompact(1, "a");
        ArchiveRecord.Entry late = log.put(1, "b");
        long lateMicros = archive.nowMicros;
        ArchiveRecord.Entry after = log.put(2, "c");
        archive.upload(0, after);
        archive.drain();
        assertThat(archive.drainAfter(HOLE_WAIT).wantedFullCopies()).containsExactly(log.group);

        archive.upload(1, late);
        archive.upload(1, log.fullCopy(late, after));

        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(findings(true)).isEmpty();
        assertThat(log.window().gaps()).isEmpty();
        assertThat(log.textsAt(lateMicros)).containsExactly("b");
    }

    @Test
    void aDeleteBeyondAHoleOutlastsAMerge() throws IOException {
        uploadAndCompact(1, "a");
        ArchiveRecord.Entry late = log.put(2, "b");
        long deleted = ++archive.nowMicros;
        ItemVersion delete = new ItemVersion(OneGroup.key(2), deleted, null);
        archive.upload(
                0,
                new ArchiveRecord.Entry(log.group, log.table, ++log.lsn, List.of(delete)),
                log.watermark());
        archive.drain();
        assertThat(archive.drainAfter(DAY).manifest().sortedRuns()).isEqualTo(1);

        archive.upload(1, late);
        archive.drain();

        assertThat(log.textsAt(deleted)).containsExactly("a");
    }

    @Test
    void aChildTakesOverNoWatermarkFromAfterItsSplit() {
        long before = uploadAndCompact(1, "a");
        KeyRange lower = new KeyRange(PlacementKey.FIRST, OneGroup.key(5));
        archive.nowMicros += SECOND;
        archive.upload(
                0,
                new ArchiveRecord.Watermark(log.group, log.table, 2, lower, archive.nowMicros, 0),
                new ArchiveRecord.Split(
                        log.group,
                        log.table,
                        2,
                        new GroupId(7),
                        new KeyRange(OneGroup.key(5), null)));
        archive.drain();

        assertThat(log.window().latestMicros()).isEqualTo(before);
    }

    @Test
    void aParentsEntriesWaitForItsFullCopyAlthoughItsChildHasOne() throws IOException {
        ArchiveRecord[] parentsFullCopy = log.fullCopy(log.put(1, "a"));
        archive.upload(0, log.put(6, "b"), log.watermark());
        long beforeSplit = archive.nowMicros;
        KeyRange upper = new KeyRange(OneGroup.key(5), null);
        archive.upload(
                0,
                new ArchiveRecord.FullCopyEnd(
                        new GroupId(7), log.table, 9, 1, 0, upper, beforeSplit + SECOND));
        archive.drain();
        archive.drainAfter(DAY);

        archive.upload(1, parentsFullCopy);
        archive.drain();

        assertThat(log.textsAt(beforeSplit)).containsExactly("a", "b");
    }

    @Test
    void aTableThatReturnsToTheArchiveGetsItsFullCopyWithoutAnAlarm() {
        uploadAndCompact(1, "a");
        archive.tables.clear();
        archive.drain();
        log.put(1, "not spooled");
        log.name();
        archive.upload(0, log.watermark());

        ArchiveStatus status = archive.drain();

        assertThat(status.wantedFullCopies()).containsExactly(log.group);
        assertThat(status.findings()).isEmpty();
    }

    @Test
    void copiesThatDifferEndTheWindowBeforeThem() throws IOException {
        long before = uploadAndCompact(1, "a");
        ArchiveRecord.Entry right = log.put(1, "right");
        ItemVersion wrong =
                new ItemVersion(OneGroup.key(1), archive.nowMicros, OneGroup.item("wrong"));
        archive.upload(
                0,
                new ArchiveRecord.Entry(log.group, log.table, log.lsn, List.of(wrong)),
                log.watermark());
        archive.drain();
        archive.upload(1, right);

        assertThat(archive.drain().wantedFullCopies()).containsExactly(log.group);
        assertThat(findings(true)).containsExactly(Kind.COPIES_DIFFER);
        assertThat(log.window().latestMicros()).isEqualTo(before + SECOND - 1);

        archive.upload(1, log.fullCopy(right));
        archive.drain();
        archive.upload(2, right);
        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("right");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aParentThatComesAfterItsChildsWrongCopyShowsItAtNoTime(boolean hasFullCopy) {
        ArchiveRecord.Entry first = log.put(6, "right");
        ArchiveRecord[] start = hasFullCopy ? log.fullCopy(first) : new ArchiveRecord[] {first};
        ItemVersion wrong =
                new ItemVersion(OneGroup.key(6), archive.nowMicros, OneGroup.item("wrong"));
        long beforeSplit = archive.nowMicros += SECOND;
        ArchiveRecord.Watermark closed = log.watermark();
        GroupId child = new GroupId(7);
        archive.nowMicros += SECOND;
        archive.upload(
                0,
                new ArchiveRecord.Entry(child, log.table, 3, List.of(wrong)),
                new ArchiveRecord.Entry(child, log.table, 3, List.of()));
        archive.drain();
        assertThat(findings(true)).containsExactly(Kind.COPIES_DIFFER);

        archive.upload(1, start);
        archive.upload(1, closed);
        archive.drain();

        assertThatThrownBy(() -> log.textsAt(beforeSplit))
                .isInstanceOf(NotRestorableException.class);
    }

    @Test
    void norDoesAParentWhoseSpanBeginsAfterItsSplit() {
        ArchiveRecord.Entry first = log.put(6, "right");
        ItemVersion wrong =
                new ItemVersion(OneGroup.key(6), archive.nowMicros, OneGroup.item("wrong"));
        long beforeSplit = archive.nowMicros += SECOND;
        ArchiveRecord.Watermark closed = log.watermark();
        GroupId child = new GroupId(7);
        KeyRange lower = new KeyRange(PlacementKey.FIRST, OneGroup.key(5));
        KeyRange upper = new KeyRange(OneGroup.key(5), null);
        archive.nowMicros += SECOND;
        archive.upload(
                0,
                new ArchiveRecord.Entry(child, log.table, 3, List.of(wrong)),
                new ArchiveRecord.Entry(child, log.table, 3, List.of()),
                new ArchiveRecord.FullCopyEnd(child, log.table, 3, 1, 0, upper, archive.nowMicros));
        archive.drain();

        archive.upload(
                1,
                closed,
                first,
                new ArchiveRecord.Split(log.group, log.table, 2, child, upper),
                new ArchiveRecord.Watermark(log.group, log.table, 2, lower, archive.nowMicros, 0));
        archive.drain();

        assertThatThrownBy(() -> log.textsAt(beforeSplit))
                .isInstanceOf(NotRestorableException.class);
    }

    @Test
    void aDigestIsComparedWithTheEntriesThatItStandsFor() throws IOException {
        long before = uploadAndCompact(1, "a");
        ArchiveRecord.Entry first = log.put(1, "b");
        ArchiveRecord.Entry second = log.put(2, "c");
        archive.upload(0, first, second, log.watermark());
        archive.drain();
        long right = Digests.join(Digests.recordOf(first), Digests.recordOf(second)).digest();
        long wrong = Digests.join(Digests.recordOf(first), Digests.recordOf(first)).digest();

        archive.upload(1, new ArchiveRecord.EntriesDigest(log.group, log.table, log.lsn, 2, right));
        assertThat(archive.drain().findings()).isEmpty();

        archive.upload(2, new ArchiveRecord.EntriesDigest(log.group, log.table, log.lsn, 2, wrong));
        assertThat(archive.drain().wantedFullCopies()).containsExactly(log.group);
        assertThat(findings(true)).containsExactly(Kind.COPIES_DIFFER);
        assertThat(log.window().latestMicros()).isEqualTo(before + SECOND - 1);
    }

    @Test
    void aContradictionIsActedOnOnce() throws IOException {
        uploadAndCompact(1, "wrong");
        archive.contradictions.add(new Contradiction(log.group, log.lsn));
        assertThat(archive.drain().wantedFullCopies()).containsExactly(log.group);
        assertThat(findings(true)).containsExactly(Kind.CONTRADICTED);

        log.lsn--;
        archive.upload(0, log.fullCopy(log.put(2, "right")));
        archive.drain();
        archive.upload(0, log.watermark());

        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("right");
    }

    @Test
    void contradictedTimesOutlastTheFullCopyAndMerges() throws IOException {
        long pinned = uploadAndCompact(1, "a");
        long last = uploadAndCompact(1, "right");
        archive.pins.add(new Pin(log.table, pinned));
        archive.contradictions.add(new Contradiction(log.group, log.lsn));
        assertThat(archive.drain().findings().getFirst().detail()).contains("in doubt");

        // The replicas' wrong row has the timestamp of the right one.
        ItemVersion wrong = new ItemVersion(OneGroup.key(1), last, OneGroup.item("wrong"));
        archive.nowMicros += SECOND;
        archive.upload(
                0,
                log.fullCopy(
                        new ArchiveRecord.Entry(log.group, log.table, log.lsn, List.of(wrong))));
        archive.drain();
        assertThat(archive.drainAfter(DAY).manifest().sortedRuns()).isEqualTo(1);

        assertThat(log.textsAt(pinned)).containsExactly("a");
        assertThat(log.textsAt(last)).containsExactly("right");
        assertThat(log.textsAt(last + 1)).containsExactly("wrong");
    }

    @Test
    void aWriteAtAClosedTimestampLeavesAGapUpToItsCompaction() throws IOException {
        long first = uploadAndCompact(1, "a");
        archive.nowMicros += 100 * SECOND;
        uploadAndCompact(1, "b");
        for (int key = 2; key < 4; key++) {
            archive.nowMicros += SECOND;
            ItemVersion late =
                    new ItemVersion(OneGroup.key(key), first + key, OneGroup.item("late"));
            archive.upload(
                    0, new ArchiveRecord.Entry(log.group, log.table, ++log.lsn, List.of(late)));
            archive.drain();
        }
        long compactedMicros = archive.nowMicros;
        archive.upload(0, log.watermark());

        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(findings(false)).containsExactly(Kind.LATE_WRITE);
        assertThat(log.window().gaps()).containsExactly(new Gap(first + 2, compactedMicros));
        assertThat(log.textsAt(first)).containsExactly("a");
        assertThat(log.textsAt(compactedMicros)).containsExactly("b", "late", "late");
        assertThatThrownBy(() -> log.textsAt(compactedMicros - 1))
                .isInstanceOfSatisfying(
                        NotRestorableException.class, e -> assertThat(e.isPending()).isFalse());
    }

    @Test
    void aWatermarkFromTheFutureIsIgnored() {
        long closedMicros = uploadAndCompact(1, "a");
        archive.upload(
                0,
                new ArchiveRecord.Watermark(
                        log.group, log.table, log.lsn, KeyRange.ALL, closedMicros + DAY, 0));
        archive.drain();

        assertThat(log.window().latestMicros()).isEqualTo(closedMicros);
    }

    @Test
    void lostLogObjectsAreOneFindingAndNoGapWhereAReplicaHasTheEntries() throws IOException {
        uploadAndCompact(1, "a");
        ArchiveRecord.Entry entry = log.put(2, "b");
        store.objects.delete(archive.upload(0, entry));
        store.objects.delete(archive.upload(0, log.watermark()));
        store.flipBit(archive.upload(2, entry));
        archive.upload(1, entry, log.watermark());
        archive.drain();
        archive.drainAfter(HOLE_WAIT);

        assertThat(findings(false))
                .containsExactlyInAnyOrder(Kind.OBJECT_MISSING, Kind.OBJECT_ALTERED);
        assertThat(log.textsAt(archive.nowMicros - HOLE_WAIT)).containsExactly("a", "b");
    }

    @Test
    void aBadLogObjectIsNotDatedByClocksThatAreDaysBehind() throws IOException {
        uploadAndCompact(1, "a");
        long rightMillis = archive.nowMicros / 1000;

        archive.jump(-3 * DAY);
        ArchiveRecord.Entry entry = log.put(2, "b");
        store.flipBit(archive.upload(2, entry));
        archive.upload(1, entry, log.watermark());
        archive.drain();

        assertThat(archive.drainAfter(HOLE_WAIT).findings())
                .filteredOn(finding -> finding.kind() == Kind.OBJECT_ALTERED)
                .singleElement()
                .matches(finding -> finding.foundMillis() >= rightMillis - 120_000);
    }

    @Test
    void everyAlteredByteOfAPartIsFound() throws IOException {
        uploadAndCompact(1, "a");
        Epoch epoch = archive.epoch();
        SortedRun sortedRun =
                new Manifests(epoch).latestAbove(0).orElseThrow().sortedRuns().getFirst();
        String name = epoch.nameOf(sortedRun.id(), 0);
        byte[] intact = store.read(name);
        for (int i = 0; i <= intact.length; i++) {
            byte[] altered = Arrays.copyOf(intact, Math.max(intact.length, i + 1));
            altered[i] ^= 1;
            store.replace(name, altered);
            assertThat(RunFileCheck.damageOf(epoch, sortedRun, 0)).as("byte %d", i).isPresent();
        }
    }

    @Test
    void aMissingRunFileIsFoundWithinThePeriodAndCostsOnlyTheTimesThatNeedIt() throws IOException {
        long first = uploadAndCompact(1, "a");
        OneGroup other = new OneGroup(archive, 2);
        other.fill(0, 1, 10);
        long second = uploadAndCompact(2, "b");
        store.objects.delete(store.names(archive.epoch().sortedRunsPrefix()).getLast());
        assertThatThrownBy(() -> log.textsAt(second)).isInstanceOf(MissingObjectException.class);

        archive.drainAfter(DAY / 2);
        archive.drainAfter(SECOND);
        ArchiveStatus status = archive.drainAfter(SECOND);

        assertThat(findings(true)).containsExactly(Kind.OBJECT_MISSING);
        assertThat(status.wantedFullCopies()).containsExactly(log.group);
        assertThat(log.window().latestMicros()).isEqualTo(second - 1);
        assertThat(log.textsAt(first)).containsExactly("a");
        assertThat(status.check().checkedMillis()).isGreaterThan((second + DAY / 4) / 1000);
    }

    private ArchiveStatus drainFor(int minutes) {
        for (int i = 0; i < 2 * minutes; i++) {
            archive.drainAfter(30 * SECOND);
        }
        return archive.archiver.status();
    }

    @Test
    void aPartThatStaysUnreadableCountsAsAltered() {
        uploadAndCompact(1, "a");
        uploadAndCompact(2, "b");
        store.isUnreadable = store.names(archive.epoch().sortedRunsPrefix()).getLast()::equals;
        archive.drainAfter(DAY);
        assertThat(drainFor(4).findings()).isEmpty();

        ArchiveStatus status = drainFor(2);

        assertThat(findings(true)).containsExactly(Kind.OBJECT_ALTERED);
        assertThat(status.wantedFullCopies()).containsExactly(log.group);
        assertThat(status.lastError()).isEmpty();
    }

    @Test
    void aLogObjectThatStaysUnreadableIsSkipped() {
        uploadAndCompact(1, "a");
        store.isUnreadable = archive.upload(0, log.put(1, "b"))::equals;
        uploadAndCompact(2, "c");

        assertThat(drainFor(70).wantedFullCopies()).containsExactly(log.group);
        assertThat(findings(false)).containsExactly(Kind.OBJECT_ALTERED);
    }

    @Test
    void aRunFileToWhichAccessIsRefusedKeepsItsTimes() throws IOException {
        uploadAndCompact(1, "a");
        long pointInTime = uploadAndCompact(2, "b");
        store.isRefused = name -> name.startsWith(archive.epoch().sortedRunsPrefix());
        archive.checkRequest = 1;
        assertThat(drainFor(20).lastError()).isNotEmpty();
        store.isRefused = _ -> false;

        assertThat(drainFor(1).findings()).isEmpty();
        assertThat(log.textsAt(pointInTime)).containsExactly("a", "b");
    }

    @Test
    void aStoreThatRefusesAllReadsHasNoDamage() throws IOException {
        uploadAndCompact(1, "a");
        store.isUnreadable = _ -> true;
        long pointInTime = uploadAndCompact(2, "b");
        archive.checkRequest = 1;
        drainFor(20);
        store.isUnreadable = _ -> false;

        assertThat(drainFor(1).findings()).isEmpty();
        assertThat(log.textsAt(pointInTime)).containsExactly("a", "b");
    }

    @Test
    void aRequestedCheckReadsTheManifestToo() throws IOException {
        uploadAndCompact(1, "a");
        store.flipBit(store.names(new Manifests(archive.epoch()).prefix()).getLast());
        archive.checkRequest = 5;

        assertThat(archive.drain().check().servedRequest()).isEqualTo(5);
        assertThat(findings(false)).containsExactly(Kind.OBJECT_ALTERED);
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("a");
    }

    @Test
    void aReadOutlastsADamagedLatestManifest() throws IOException {
        archive.level = 9;
        uploadAndCompact(1, "a");
        long pointInTime = uploadAndCompact(2, "b");
        ArchivedItems items = archive.reader().at(log.table, KeyRange.ALL, pointInTime);
        archive.drainAfter(DAY);
        archive.drainAfter(60 * SECOND);
        store.flipBit(store.names(new Manifests(archive.epoch()).prefix()).getLast());

        assertThatThrownBy(items::next).isExactlyInstanceOf(IOException.class);
        assertThatThrownBy(() -> log.textsAt(pointInTime)).isExactlyInstanceOf(IOException.class);

        uploadAndCompact(3, "c");
        assertThat(TestArchive.all(items)).hasSize(2);
    }

    @Test
    void aPinOutlastsTheWindowAndTheTable() throws IOException {
        long pinned = uploadAndCompact(1, "a");
        long unpinned = uploadAndCompact(1, "b");
        uploadAndCompact(1, "c");
        archive.pins.add(new Pin(log.table, pinned));
        archive.nowMicros += 2 * DAY;
        uploadAndCompact(1, "d");
        archive.pins.add(new Pin(log.table, unpinned));
        archive.tables.clear();
        archive.drain();
        archive.drainAfter(2 * DAY);

        assertThat(log.textsAt(pinned)).containsExactly("a");
        assertThatThrownBy(() -> log.textsAt(unpinned)).hasMessageContaining("no longer keeps");

        archive.pins.clear();
        archive.drainAfter(DAY);
        archive.drainAfter(DAY);
        archive.drainAfter(DAY);
        assertThat(store.names(archive.epoch().sortedRunsPrefix())).isEmpty();
    }

    @Test
    void aDeletedTablesLastObjectsAreAwaitedAfterTheStoreWasDown() {
        long pointInTime = uploadAndCompact(1, "a") + 1;
        store.failureRate = 1;
        archive.pins.add(new Pin(log.table, pointInTime));
        archive.tables.clear();
        archive.drain();
        store.failureRate = 0;
        archive.nowMicros += 900 * SECOND;

        for (int minute = 0; minute <= 10; minute++) {
            archive.upload(1, List.of());
            archive.drainAfter(60 * SECOND);
            boolean isPending = minute < 10;
            assertThatThrownBy(() -> log.textsAt(pointInTime))
                    .isInstanceOfSatisfying(
                            NotRestorableException.class,
                            e -> assertThat(e.isPending()).isEqualTo(isPending));
        }
    }

    @Test
    void aClockThatJumpsAheadEndsNoWindow() throws IOException {
        long first = uploadAndCompact(1, "a");
        long second = uploadAndCompact(1, "b");
        archive.jump(100 * DAY);
        archive.drain();
        archive.jump(second - archive.nowMicros);
        uploadAndCompact(1, "c");

        assertThat(log.window().contains(first)).isTrue();
        assertThat(log.textsAt(first)).containsExactly("a");
    }

    @Test
    void oneNodeThatIsAheadMovesNoHorizon() throws IOException {
        OneGroup ledByAnother = new OneGroup(archive, 2);
        ledByAnother.fill(0, 1, 10);
        long first = uploadAndCompact(1, "a");
        long second = uploadAndCompact(1, "b");
        jumpAndEmitWatermark(100 * DAY);
        archive.jump(second - archive.nowMicros);
        archive.confirmClock();
        archive.upload(0, log.watermark());
        uploadAndCompact(1, "c");

        assertThat(log.textsAt(first)).containsExactly("a");
        assertThat(archive.archiver.status().findings()).noneMatch(finding -> finding.isOpen());
    }

    private void jumpAndEmitWatermark(long micros) {
        archive.jump(micros);
        long now = archive.nowMicros;
        TimeRecord timeRecord =
                new TimeRecord(now, TimeRecord.UncertainInterval.between(now - micros, now));
        archive.upload(
                0,
                new ArchiveRecord.Watermark(
                        log.group, log.table, log.lsn, KeyRange.ALL, now, 0, timeRecord));
        archive.drain();
    }

    @Test
    void watermarksOfClocksThatWereAheadAreTakenBack() throws IOException {
        long first = uploadAndCompact(1, "a");
        jumpAndEmitWatermark(DAY / 2);
        archive.jump(-DAY / 2);
        archive.confirmClock();

        long second = uploadAndCompact(1, "b");

        assertThat(log.window().latestMicros()).isEqualTo(second);
        assertThat(log.textsAt(first)).containsExactly("a");
    }

    @Test
    void aWindowBeginsAgainWhereItsHorizonWasAhead() throws IOException {
        long first = uploadAndCompact(1, "a");
        archive.nowMicros += 100 * DAY;
        archive.upload(0, log.watermark());
        archive.drain();
        archive.jump(-100 * DAY);
        archive.confirmClock();
        ArchiveRecord.Entry entry = log.put(1, "b");
        archive.upload(0, entry, log.watermark());

        assertThat(archive.drain().wantedFullCopies()).isEmpty();
        assertThat(log.window().contains(first)).isFalse();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("b");
    }

    @Test
    void aStoreThatIsDownShowsInTheStatusAndCostsNothing() throws IOException {
        long before = uploadAndCompact(1, "a");
        store.failureRate = 1;
        uploadAndCompact(2, "b");
        ArchiveStatus duringOutage = archive.drainAfter(2 * HOLE_WAIT);
        assertThat(duringOutage.lastError()).isEqualTo("the store is away");
        assertThat(log.window().latestMicros()).isEqualTo(before);

        store.failureRate = 0;
        ArchiveStatus back = archive.drainAfter(SECOND);
        assertThat(back.lastError()).isEmpty();
        assertThat(back.findings()).isEmpty();
        assertThat(log.textsAt(before + SECOND)).containsExactly("a", "b");
    }
}
