package dev.stator.storage.archive.fold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.core.format.ArchiveRecord;
import dev.stator.core.node.port.ArchiveCopy.Outcome;
import dev.stator.core.node.port.ArchiveCopy.Read;
import dev.stator.core.wire.ArchiveOrders;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import dev.stator.replication.GroupId;
import dev.stator.storage.archive.manifest.Finding;
import dev.stator.storage.archive.manifest.Manifest;
import dev.stator.storage.archive.manifest.Manifests;
import dev.stator.storage.archive.objects.BlockSeal;
import dev.stator.storage.archive.objects.DamagedObjectException;
import dev.stator.storage.archive.old.OldArchive;
import dev.stator.storage.archive.old.Place;
import dev.stator.storage.archive.read.ArchiveReader;
import dev.stator.storage.archive.witness.ArchiveWitness;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Manifests that have sections, and are followed by pauses. */
class LargeManifestTest {
    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(
                    store,
                    BlockSeal.PLAIN,
                    ArchivistOptions.of(1 << 20).withSectionGroups(2).withGraceMicros(0));
    private final Manifests manifests = new Manifests(archive.epoch());
    private final List<OneGroup> logs =
            IntStream.rangeClosed(1, 120).mapToObj(i -> new OneGroup(archive, 2 * i)).toList();
    private final OneGroup log = logs.getLast();
    private long number;

    @BeforeEach
    void foldAnEntryOfEach() {
        archive.upload(
                0, logs.stream().map(each -> List.of(each.put(1, "old"), each.mark())).toList());
        number = archive.drain().manifest().number();
    }

    private void foldAndMergeWithinThePause() {
        for (int i = 0; i < 10; i++) {
            archive.upload(0, log.put(1, "new"), log.mark());
            assertThat(archive.work().manifest().number()).isEqualTo(number);
        }
    }

    @Test
    void manyFoldsAndMergesShareOneManifest() throws IOException {
        foldAndMergeWithinThePause();
        ArchiveStatus status = archive.drain();
        assertThat(status.manifest().number()).isEqualTo(number + 1);
        assertThat(status.manifest().layers()).isLessThan(6);
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
        assertThat(store.names("cluster/logs/")).isEmpty();
    }

    @Test
    void aSuccessorFindsAllThatWasReplacedDuringThePause() throws IOException {
        long before = archive.nowMicros;
        foldAndMergeWithinThePause();
        assertThat(log.textsAt(before)).containsExactly("old");
        archive.succeed();
        assertThat(archive.work().manifest().number())
                .as("it fences at once")
                .isEqualTo(number + 1);
        assertThat(archive.drain().findings()).isEmpty();
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("new");
    }

    @Test
    void sectionsGoWithTheirManifestOrByTheSweep() throws IOException {
        for (int i = 0; i < 4; i++) {
            log.fill(0, 1, 1);
        }
        assertThat(store.names(manifests.sectionsPrefixOf(number))).isEmpty();
        store.objects.create(manifests.sectionsPrefixOf(1) + "0", new byte[1]);
        archive.succeed();
        archive.drain();
        assertThat(
                        store.names(manifests.prefix()).stream()
                                .map(name -> manifests.ownerOf(name).orElseThrow())
                                .distinct())
                .hasSize(2)
                .containsExactlyElementsOf(manifests.numbersAbove(0));
    }

    @Test
    void eitherCopyOfEachPieceWillDo() throws IOException {
        Manifest whole = manifests.read(number);
        List<String> names = store.names(manifests.sectionsPrefixOf(number));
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
                        small.folded(),
                        small.layers(),
                        small.tables(),
                        Collections.nCopies(90, finding),
                        small.sharing());
        assertThat(manifests.publish(large)).isTrue();
        assertThat(manifests.read(number + 1).equals(large)).isTrue();
    }

    @Test
    void theLastFoldOfALostClusterHasSectionsToo() throws IOException {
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
                        List.of(log.put(1, "new"), log.mark())));
        checkLastFold();
    }

    @Test
    void theLastFoldReadsASkippedObjectThatIsSoundAgain() throws IOException {
        String name = archive.upload(0, log.put(1, "between"));
        byte[] sound = store.objects.read(name);
        store.flipBit(name);
        for (int i = 0; i < 200 && archive.drain().findings().isEmpty(); i++) {
            archive.nowMicros += 60 * TestArchive.SECOND;
        }
        assertThat(archive.drain().findings()).isNotEmpty();

        store.replace(name, sound);
        archive.upload(0, log.put(1, "new"), log.mark());
        checkLastFold();
    }

    @Test
    void aPublicationGoesOnWhereItHasFailed() throws IOException {
        archive.upload(0, log.put(1, "new"), log.mark());
        store.failureRate = 0.05;
        for (int i = 0; i < 100 && archive.work().manifest().number() == number; i++) {
            archive.nowMicros += 60 * TestArchive.SECOND;
        }
        store.failureRate = 0;

        assertThat(manifests.read(number + 1).tables()).hasSize(logs.size());
    }

    private void checkLastFold() throws IOException {
        try (OldArchive old =
                new OldArchive(
                        new Place("here", store.objects, archive.seal),
                        new OldEpoch("here", TestArchive.CLUSTER, archive.epochNumber),
                        1 << 20)) {
            while (!old.isCurrent()) {
                old.step(archive.nowMicros);
            }
            ArchiveReader reader = new ArchiveReader(old.view().orElseThrow().epoch(), 1 << 20);
            assertThat(
                            TestArchive.all(reader.at(log.table, KeyRange.ALL, archive.nowMicros))
                                    .values())
                    .containsExactly(OneGroup.item("new"));
        }
    }

    @Test
    void belowTheFeatureLevelAManifestIsOneObjectWithoutAPause() {
        archive.epochNumber++;
        archive.level = FeatureLevel.ARCHIVE;
        archive.succeed();
        archive.upload(1, List.of(logs.stream().map(OneGroup::mark).toList()));
        long before = archive.drain().manifest().number();
        archive.upload(1, log.mark());
        assertThat(archive.work().manifest().number()).isGreaterThan(before);
        assertThat(store.names(new Manifests(archive.epoch()).prefix())).hasSize(2);
    }

    @Test
    void theScrubReadsOneSectionAndLearnsThereWhatTheOrdersOmit() {
        ArchiveReader reader = archive.reader();
        ArchiveWitness witness = new ArchiveWitness(_ -> reader, () -> 0);
        List<TableId> newest =
                LongStream.range(0, ArchiveOrders.TABLES_MAX)
                        .mapToObj(i -> new TableId(1_000 + i))
                        .toList();
        witness.obey(new ArchiveOrders(archive.epochNumber, true, newest, List.of(), 0));
        for (int id = 241; id > 0; id--) {
            Read read = new Read(new GroupId(100 + id), new TableId(id), KeyRange.ALL, 1, 1, false);
            assertThat(witness.read(read, (_, _) -> true))
                    .isEqualTo(
                            id == 241
                                    ? Outcome.BEHIND
                                    : id % 2 == 0 ? Outcome.READ : Outcome.NOT_ARCHIVED);
            assertThat(reader.excerpt().manifest().tables()).hasSize(2);
        }
    }
}
