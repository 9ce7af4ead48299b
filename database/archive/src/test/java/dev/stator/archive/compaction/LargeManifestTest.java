package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.manifest.Finding;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.old.Location;
import dev.stator.archive.old.OldArchive;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.scrub.ScrubArchiveReader;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.TimeRecord;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import dev.stator.storagenode.shard.port.ArchiveCopy.Read;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Manifests that have sections, and are followed by pauses. */
@Tag("slow")
class LargeManifestTest {
    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(
                    store,
                    BlockSeal.PLAIN,
                    ArchiverOptions.of(1 << 20).withSectionGroups(2).withGraceMicros(0));
    private final Manifests manifests = new Manifests(archive.epoch());
    private final List<OneGroup> logs =
            IntStream.rangeClosed(1, 120).mapToObj(i -> new OneGroup(archive, 2 * i)).toList();
    private final OneGroup log = logs.getLast();
    private long number;

    @BeforeEach
    void compactAnEntryOfEach() {
        archive.upload(
                0,
                logs.stream().map(each -> List.of(each.put(1, "old"), each.watermark())).toList());
        number = archive.drain().manifest().number();
    }

    private void compactAndMergeWithinThePause() {
        for (int i = 0; i < 10; i++) {
            archive.upload(0, log.put(1, "new"), log.watermark());
            assertThat(archive.work().manifest().number()).isEqualTo(number);
        }
    }

    @Test
    void manyCompactionsAndMergesShareOneManifest() throws IOException {
        compactAndMergeWithinThePause();
        ArchiveStatus status = archive.drain();
        assertThat(status.manifest().number()).isEqualTo(number + 1);
        assertThat(status.manifest().sortedRuns()).as("of eleven").isLessThanOrEqualTo(6);
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
        assertThat(store.names("cluster/logs/")).isEmpty();
    }

    @Test
    void aSuccessorFindsAllThatWasReplacedDuringThePause() throws IOException {
        long before = archive.nowMicros;
        compactAndMergeWithinThePause();
        assertThat(log.textsAt(before)).containsExactly("old");
        archive.succeed();
        assertThat(archive.work().manifest().number())
                .as("it fences at once")
                .isEqualTo(number + 1);
        assertThat(archive.drain().findings()).isEmpty();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
    }

    private List<TableId> tablesStoredBy(long manifest) throws IOException {
        Manifest read = manifests.read(manifest);
        return read.sections().stream()
                .filter(section -> section.number() == manifest)
                .flatMap(section -> read.tablesOf(section).stream())
                .map(TableHistory::id)
                .toList();
    }

    private void emitWatermarks() {
        archive.upload(0, List.of(logs.stream().map(OneGroup::laterWatermark).toList()));
    }

    @Test
    void aManifestStoresWhatHasChangedAndItsOldestSection() throws IOException {
        emitWatermarks();
        archive.upload(0, log.put(1, "new"), log.laterWatermark());
        assertThat(archive.work().manifest().number()).isEqualTo(number + 1);

        assertThat(tablesStoredBy(number + 1)).hasSize(4).contains(log.table);
        assertThat(manifests.read(number + 1).tables()).hasSize(logs.size());
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
    }

    @Test
    void theWatermarksOfIdleTablesAreReportedOnlyOnceTheyAreStored() throws IOException {
        long before = archive.nowMicros;
        emitWatermarks();
        for (int turn = 1; turn <= logs.size() / 2; turn++) {
            ArchiveStatus status = turn == 1 ? archive.work() : archive.endPause();
            assertThat(tablesStoredBy(number + turn)).hasSize(2);
            assertThat(status.windows())
                    .filteredOn(window -> window.latestMicros() > before)
                    .hasSize(2 * turn);
            for (TableHistory table : manifests.read(number + turn).tables()) {
                assertThat(status.windowOf(table.id()).orElseThrow().latestMicros())
                        .isEqualTo(table.window(0).orElseThrow().latestMicros());
            }
        }
        assertThat(archive.drain().manifest().number()).isEqualTo(number + logs.size() / 2);
        assertThat(store.names("cluster/logs/")).isEmpty();
    }

    @Test
    void theWatermarksOfARequestedTableDoNotWaitForTheirTurn() {
        archive.requestedTables = List.of(log.table);
        emitWatermarks();
        archive.work();
        archive.endPause();
        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
    }

    @Test
    void theFinalCompactionHasTheWatermarksThatWaitedForTheirTurn() throws IOException {
        emitWatermarks();
        archive.work();
        archive.endPause();
        archive.endPause();
        assertThat(log.window().latestMicros()).isLessThan(archive.nowMicros);
        checkFinalCompaction("old");
    }

    @Test
    void aSuccessorHasTheWatermarksThatWaitedForTheirTurn() {
        emitWatermarks();
        archive.work();
        assertThat(log.window().latestMicros()).isLessThan(archive.nowMicros);
        archive.succeed();
        archive.work();
        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
    }

    @Test
    void aSuccessorReadsWaitingWatermarksAgainAfterAWrongAnswer() {
        emitWatermarks();
        archive.work();
        archive.succeed();
        store.isAnsweredWrongly = name -> name.startsWith("cluster/logs/");
        store.wrongAnswers = 2;
        assertThat(archive.work().findings()).isEmpty();
        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
    }

    @Test
    void aSuccessorGoesOnWithoutWaitingWatermarksThatItCannotRead() throws IOException {
        emitWatermarks();
        archive.work();
        String refused = store.names("cluster/logs/").getLast();
        store.isRefused = refused::equals;
        archive.succeed();
        archive.upload(0, log.put(1, "new"), log.laterWatermark());

        assertThat(archive.drain().findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.detail()).contains(refused));
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
    }

    @Test
    void noWatermarkWaitsForMoreThanAMinuteAndAPause() {
        emitWatermarks();
        long marked = archive.nowMicros;
        archive.work();
        archive.nowMicros += 61 * TestArchive.SECOND;
        archive.work();
        assertThat(log.window().latestMicros()).isEqualTo(marked);
    }

    @Test
    void theWatermarkThatCoversAWriteDoesNotWaitForItsTurn() {
        long before = archive.nowMicros;
        ArchiveRecord.Entry entry = log.put(1, "new");
        TimeRecord timeRecord =
                new TimeRecord(archive.nowMicros, TimeRecord.UncertainInterval.NONE);
        archive.upload(
                0,
                entry,
                new ArchiveRecord.Watermark(
                        log.group, log.table, log.lsn, KeyRange.ALL, before, 0, timeRecord));
        archive.drain();
        archive.upload(0, log.laterWatermark());
        archive.work();
        assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
    }

    @Test
    void anUncertaintyDoesNotWaitForItsTurn() {
        long uncertainMicros = archive.nowMicros;
        archive.nowMicros += TestArchive.SECOND;
        TimeRecord timeRecord =
                new TimeRecord(
                        archive.nowMicros,
                        new TimeRecord.UncertainInterval(
                                uncertainMicros, uncertainMicros + 1, false));
        archive.upload(
                0,
                new ArchiveRecord.Watermark(
                        log.group,
                        log.table,
                        log.lsn,
                        KeyRange.ALL,
                        archive.nowMicros,
                        0,
                        timeRecord));
        archive.work();
        assertThat(archive.endPause().spans().clockGaps()).containsKey(log.table);
    }

    @Test
    void aPinOfAnIdleTableDoesNotWaitForItsTurn() {
        Pin pin = new Pin(log.table, archive.nowMicros);
        archive.pins.add(pin);
        archive.work();
        assertThat(archive.endPause().spans().intactPins()).containsExactly(pin);
    }

    @Test
    void sectionsShrinkWithTheirTablesUntilTheManifestIsSmall() throws IOException {
        archive.tables.keySet().retainAll(List.of(log.table));
        archive.drain();
        for (int hour = 0; hour < 26; hour += 2) {
            archive.drainAfter(TestArchive.DAY / 12);
        }
        log.fill(0, 1, 1);
        log.fill(0, 1, 1);
        assertThat(log.fill(0, 1, 1).spans().compactedLsns()).containsOnlyKeys(log.group);
        assertThat(store.names(manifests.prefix())).hasSize(2 * Manifests.KEPT);
    }

    @Test
    void aDamagedSectionIsStoredAgainAtOnce() throws IOException {
        store.objects.delete(
                store.names(manifests.chunksOf(manifests.read(number)).getLast()).getFirst());
        archive.checkRequest++;
        archive.work();
        long next = archive.endPause().manifest().number();
        assertThat(archive.archiver.status().findings()).hasSize(1);
        manifests.check(next);
    }

    @Test
    void chunksGoWhenNoKeptManifestHasThemOrByGarbageCollection() throws IOException {
        for (int i = 0; i < 4; i++) {
            log.fill(0, 1, 1);
            checkOnlyKeptObjectsAreLeft();
        }
        store.objects.create(manifests.nameOf(1) + "-0", new byte[1]);
        archive.succeed();
        archive.drain();
        checkOnlyKeptObjectsAreLeft();
        archive.drainAfter(2 * TestArchive.DAY);
        checkOnlyKeptObjectsAreLeft();
    }

    private void checkOnlyKeptObjectsAreLeft() throws IOException {
        Set<String> needed = new TreeSet<>();
        assertThat(manifests.numbersAbove(0)).hasSize(Manifests.KEPT);
        for (long kept : manifests.numbersAbove(0)) {
            manifests.check(kept);
            needed.addAll(List.of(manifests.nameOf(kept), manifests.nameOf(kept) + ".copy"));
            manifests
                    .chunksOf(manifests.read(kept))
                    .forEach(each -> needed.addAll(store.names(each)));
        }
        assertThat(store.names(manifests.prefix())).containsExactlyElementsOf(needed);
    }

    @Test
    void eitherCopyOfEachChunkWillDo() throws IOException {
        Manifest whole = manifests.read(number);
        List<String> names =
                manifests.chunksOf(whole).stream()
                        .flatMap(each -> store.names(each).stream())
                        .toList();
        store.objects.delete(names.getLast());
        assertThatThrownBy(() -> manifests.check(number))
                .isInstanceOf(DamagedObjectException.class);
        store.flipBit(names.getFirst());
        assertThat(manifests.read(number)).isEqualTo(whole);
        assertThatThrownBy(() -> manifests.check(number)).hasMessageContaining(names.getFirst());
        store.objects.delete(names.get(names.size() - 2));
        assertThatThrownBy(() -> manifests.read(number)).isInstanceOf(DamagedObjectException.class);
        archive.succeed();
        assertThat(archive.drain().state()).isEqualTo(ArchiveStatus.State.FOREIGN);
    }

    @Test
    void aManifestMayExceedTheLargestObject() throws IOException {
        Manifest small = manifests.read(number);
        Finding finding =
                new Finding(
                        ArchiveStatus.Finding.Kind.HOLE,
                        1,
                        Optional.empty(),
                        0,
                        "abc".repeat(1 << 17),
                        false);
        Manifest large =
                new Manifest(
                        new Manifest.Head(2, number + 1, 1, 1, 1, 1),
                        small.compacted(),
                        small.sortedRuns(),
                        small.tables(),
                        Collections.nCopies(90, finding),
                        small.sharing());
        assertThat(manifests.publish(large)).isTrue();
        assertThat(manifests.read(number + 1).equals(large)).isTrue();
    }

    @Test
    void theFinalCompactionOfALostClusterHasSectionsToo() throws IOException {
        archive.upload(
                0,
                List.of(
                        IntStream.range(0, Manifests.SECTION_GROUPS)
                                .mapToObj(i ->
                                        new ArchiveRecord.Entry(
                                                new GroupId(1_000 + i),
                                                new TableId(3),
                                                1,
                                                List.of()))
                                .toList(),
                        List.of(log.put(1, "new"), log.watermark())));
        checkFinalCompaction("new");
    }

    @Test
    void theFinalCompactionReadsASkippedObjectThatIsIntactAgain() throws IOException {
        String name = archive.upload(0, log.put(1, "between"));
        byte[] intact = store.objects.read(name);
        store.flipBit(name);
        for (int i = 0; i < 200 && archive.drain().findings().isEmpty(); i++) {
            archive.nowMicros += 60 * TestArchive.SECOND;
        }
        assertThat(archive.drain().findings()).isNotEmpty();

        store.replace(name, intact);
        archive.upload(0, log.put(1, "new"), log.watermark());
        checkFinalCompaction("new");
    }

    @Test
    void aDamagedSectionThatTheLatestManifestSharesIsNotCalledReplaced() throws IOException {
        log.fill(0, 1, 1);
        String shared = store.names(manifests.chunksOf(manifests.read(number)).get(30)).getFirst();
        store.flipBit(shared);

        try (OldArchive old = oldArchive()) {
            old.readAgain(true);
            while (!old.isCurrent()) {
                old.step(archive.nowMicros);
            }
            assertThat(old.view().orElseThrow().damage())
                    .singleElement()
                    .asString()
                    .contains(shared);
            assertThat(old.view().orElseThrow().notes()).noneMatch(note -> note.contains(shared));
        }
    }

    private OldArchive oldArchive() {
        return new OldArchive(
                new Location("here", store.objects, archive.seal),
                new OldEpoch("here", TestArchive.CLUSTER, archive.epochNumber),
                1 << 20);
    }

    @Test
    void aPublicationGoesOnWhereItHasFailed() throws IOException {
        archive.upload(0, log.put(1, "new"), log.watermark());
        store.failureRate = 0.05;
        for (int i = 0; i < 100 && archive.work().manifest().number() == number; i++) {
            archive.nowMicros += 60 * TestArchive.SECOND;
        }
        store.failureRate = 0;

        assertThat(manifests.read(number + 1).tables()).hasSize(logs.size());
    }

    private void checkFinalCompaction(String text) throws IOException {
        try (OldArchive old = oldArchive()) {
            while (!old.isCurrent()) {
                old.step(archive.nowMicros);
            }
            ArchiveReader reader = new ArchiveReader(old.view().orElseThrow().epoch(), 1 << 20);
            assertThat(
                            TestArchive.all(reader.at(log.table, KeyRange.ALL, archive.nowMicros))
                                    .values())
                    .containsExactly(OneGroup.item(text));
        }
    }

    @Test
    void belowTheFeatureLevelAManifestIsOneObjectWithoutAPause() {
        archive.epochNumber++;
        archive.level = FeatureLevel.ARCHIVE;
        archive.succeed();
        archive.upload(1, List.of(logs.stream().map(OneGroup::watermark).toList()));
        long before = archive.drain().manifest().number();
        archive.upload(1, log.watermark());
        assertThat(archive.work().manifest().number()).isGreaterThan(before);
        assertThat(store.names(new Manifests(archive.epoch()).prefix())).hasSize(2);
    }

    @Test
    void theScrubReadsOneSectionAndLearnsThereWhatTheOrdersOmit() {
        ArchiveReader reader = archive.reader();
        ScrubArchiveReader scrubReader = new ScrubArchiveReader(_ -> reader, () -> 0);
        List<TableId> newest =
                LongStream.range(0, ArchiveOrders.TABLES_MAX)
                        .mapToObj(i -> new TableId(1_000 + i))
                        .toList();
        scrubReader.apply(new ArchiveOrders(archive.epochNumber, true, newest, List.of(), 0));
        for (int id = 241; id > 0; id--) {
            Read read = new Read(new GroupId(100 + id), new TableId(id), KeyRange.ALL, 1, 1, false);
            assertThat(scrubReader.read(read, (_, _) -> true))
                    .isEqualTo(
                            id == 241
                                    ? Outcome.BEHIND
                                    : id % 2 == 0 ? Outcome.READ : Outcome.NOT_ARCHIVED);
            assertThat(reader.excerpt().manifest().tables()).hasSize(2);
        }
    }
}
