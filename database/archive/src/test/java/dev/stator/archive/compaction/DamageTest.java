package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.protocol.format.ArchiveRecord;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bad answers and bad objects cost what they must, and only for as long as they last. */
class DamageTest {
    private static final long SECOND = TestArchive.SECOND;
    private static final long DAY = TestArchive.DAY;

    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);

    private Pin backUp(OneGroup table, int items, int itemBytes) {
        table.fill(0, items, itemBytes);
        archive.pins.add(new Pin(table.table, archive.nowMicros));
        archive.drain();
        return archive.pins.getLast();
    }

    private SortedMap<PlacementKey, Bytes> restore(Pin pin) throws IOException {
        return archive.itemsAt(pin.table(), pin.micros());
    }

    private List<String> parts() {
        return store.names(archive.epoch().sortedRunsPrefix());
    }

    private ArchiveStatus check() {
        archive.checkRequest++;
        return archive.drain();
    }

    private void passDays(int days) {
        for (int day = 0; day < days; day++) {
            archive.drainAfter(DAY);
            archive.drainAfter(60 * SECOND);
        }
    }

    private byte[] remove(String name) throws IOException {
        byte[] bytes = store.objects.read(name);
        store.objects.delete(name);
        return bytes;
    }

    @Test
    void aWrongAnswerIsReadAgainByEveryReader() throws IOException {
        Pin pin = backUp(log, 100, 1_000);
        var items = restore(pin);
        for (String kind : List.of("/layers/", "/manifests/", "/logs/")) {
            store.isAnsweredWrongly = name -> name.contains(kind);
            for (Runnable work :
                    List.<Runnable>of(
                            this::check,
                            () -> passDays(1),
                            () -> log.fill(0, 1, 1),
                            archive::succeed)) {
                store.wrongAnswers = 2;
                work.run();
                assertThat(archive.drain().findings()).isEmpty();
                store.wrongAnswers = 2;
                assertThat(restore(pin)).isEqualTo(items);
            }
        }
    }

    @Test
    void aLogObjectThatIsBackWithinSecondsLeavesNoHole() throws IOException {
        log.fill(0, 1, 1);
        String name = archive.upload(0, log.put(0, "a"), log.watermark());
        long pointInTime = archive.nowMicros;
        byte[] bytes = remove(name);
        archive.drain();
        archive.drainAfter(10 * SECOND);
        store.replace(name, bytes);
        assertThat(archive.drainAfter(SECOND).findings()).isEmpty();
        assertThat(log.textsAt(pointInTime)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(ints = {9, 10})
    void aRunFileCountsAgainWhenItIsRestoredDaysAndTermsLater(int level) throws IOException {
        archive.level = level;
        Pin pin = backUp(log, 100, 1_000);
        var items = restore(pin);
        archive.tables.clear();
        String name = parts().getFirst();
        byte[] bytes = remove(name);
        for (int term = 0; term < 3; term++) {
            passDays(5);
            archive.succeed();
            RestorableSpans spans = archive.drain().spans();
            assertThat(spans.intactPins()).isEmpty();
            assertThat(spans.lostPins().get(pin)).contains(name, "is missing");
            assertThatThrownBy(() -> restore(pin)).hasMessageContaining(name);
        }
        store.isAnsweredWrongly = name::equals;
        store.wrongAnswers = 1;
        store.replace(name, bytes);
        assertThat(archive.drainAfter(10 * SECOND).spans().intactPins()).containsExactly(pin);
        passDays(2);
        assertThat(restore(pin)).isEqualTo(items);
    }

    @Test
    void anIntactRunFileOutlastsDaysOfFailedReads() throws IOException {
        Pin pin = backUp(log, 10, 10);
        store.isUnreadable = parts().getFirst()::equals;
        check();
        for (int i = 0; i < 14; i++) {
            archive.drainAfter(30 * SECOND);
        }
        archive.succeed();
        passDays(3);
        assertThat(archive.drain().spans().lostPins()).containsOnlyKeys(pin);
        store.isUnreadable = _ -> false;
        archive.drainAfter(10 * SECOND);
        assertThat(restore(pin)).hasSize(10);
    }

    @Test
    void aDeleteStillHidesAnItemOfASortedRunThatMergesLeaveOut() throws IOException {
        Pin other = backUp(new OneGroup(archive, 2), 100, 1_000);
        log.fill(0, 1, 10);
        passDays(1);
        remove(parts().getLast());
        assertThat(check().spans().lostPins()).containsOnlyKeys(other);
        var delete = new ArchiveRecord.ItemVersion(OneGroup.key(0), ++archive.nowMicros, null);
        archive.upload(
                0,
                new ArchiveRecord.Entry(log.group, log.table, ++log.lsn, List.of(delete)),
                log.watermark());
        archive.drain();
        passDays(2);
        assertThat(log.textsAt(delete.timestampMicros())).isEmpty();
    }

    @Test
    void aLostWindowIsReportedUntilItIsAcceptedAndItsSortedRunGoesWithTheWindow()
            throws IOException {
        ArchiveRecord.Entry first = log.put(1, "a");
        long pointInTime = archive.nowMicros;
        archive.upload(0, first, log.watermark());
        archive.drain();
        String name = parts().getFirst();
        store.replace(name, new byte[1]);
        assertThat(check().wantedFullCopies()).containsExactly(log.group);
        archive.upload(0, log.fullCopy(first, log.put(2, "b")));
        assertThat(archive.drain().spans().losses())
                .singleElement()
                .satisfies(loss -> {
                    assertThat(List.of(loss.fromMicros(), loss.toMicros()))
                            .containsOnly(pointInTime);
                    assertThat(loss.cause()).contains(name);
                });
        assertThat(log.textsAt(archive.nowMicros)).containsExactly("a", "b");

        archive.acceptedLosses = List.of(log.table);
        archive.drain();
        archive.acceptedLosses = List.of();
        archive.succeed();
        assertThat(archive.drain().spans().losses()).isEmpty();
        assertThatThrownBy(() -> log.textsAt(pointInTime)).hasMessageContaining(name);

        for (int day = 0; day < 12; day++) {
            passDays(1);
            log.fill(3, 4, 1);
        }
        assertThat(parts()).doesNotContain(name);
        assertThat(log.textsAt(archive.nowMicros)).startsWith("a", "b");
    }

    @Test
    void theReplicasOfAnUnchangedTableRepairItsBackup() throws IOException {
        ArchiveRecord.Entry entry = log.put(1, "a");
        Pin pin = new Pin(log.table, archive.nowMicros);
        archive.pins.add(pin);
        archive.upload(0, log.fullCopy(entry));
        archive.drain();
        remove(parts().getFirst());
        assertThat(check().spans().lostPins()).containsOnlyKeys(pin);
        archive.upload(0, log.fullCopy(entry));
        assertThat(archive.drain().spans().intactPins()).containsExactly(pin);
        passDays(1);
        assertThat(log.textsAt(pin.micros())).containsExactly("a");
    }

    /** Also in the head and the index of a part, where it costs nothing. */
    @Test
    void aFlippedBitCostsOneTableAtMost() throws IOException {
        List<Pin> pins =
                List.of(
                        backUp(log, 2, 5),
                        backUp(new OneGroup(archive, 2), 2, 5),
                        backUp(new OneGroup(archive, 3), 2, 5));
        passDays(1);
        Set<Pin> everLost = new HashSet<>();
        for (int at = 0; at < store.sizeBytes(archive.epoch().sortedRunsPrefix()); at++) {
            String name = parts().getFirst();
            byte[] intact = store.read(name);
            byte[] altered = intact.clone();
            altered[at] ^= 1;
            store.replace(name, altered);
            Set<Pin> lost = check().spans().lostPins().keySet();
            assertThat(lost).as("byte %d", at).hasSizeLessThan(2);
            everLost.addAll(lost);
            for (Pin pin : pins) {
                if (!lost.contains(pin)) {
                    assertThat(restore(pin)).hasSize(2);
                }
            }
            store.replace(name, intact);
            assertThat(archive.drainAfter(60 * SECOND).spans().intactPins()).hasSize(3);
        }
        assertThat(everLost).hasSize(3);
    }

    @Test
    void aManifestIsReadAgainIfItAndItsCopyFailOnce() throws IOException {
        backUp(log, 2, 10);
        Set<String> failed = new HashSet<>();
        store.isUnreadable = failed::add;
        Epoch own = archive.epoch();

        assertThat(
                        new Manifests(new Epoch(store, own.seal(), own.cluster(), own.number()))
                                .latestAbove(0))
                .isPresent();
        assertThat(failed).hasSize(2);
    }

    @Test
    void theKeysBesideABadBlockCanBeRead() throws IOException {
        Pin pin = backUp(log, 200, 1_000);
        var items = restore(pin);
        String name = parts().get(1);
        byte[] bytes = store.read(name).clone();
        bytes[bytes.length / 2] ^= 1;
        store.replace(name, bytes);
        check();
        Manifest manifest = new Manifests(archive.epoch()).latestAbove(0).orElseThrow();
        List<KeyRange> lost =
                new TableLosses(manifest, manifest.table(log.table).orElseThrow())
                        .keysAt(pin.micros());
        assertThat(lost).hasSize(1);
        var rest =
                TestArchive.all(
                        archive.reader()
                                .at(
                                        log.table,
                                        new KeyRange(PlacementKey.FIRST, lost.getFirst().from()),
                                        pin.micros()));
        rest.putAll(
                TestArchive.all(
                        archive.reader()
                                .at(
                                        log.table,
                                        new KeyRange(
                                                Objects.requireNonNull(lost.getFirst().to()), null),
                                        pin.micros())));
        items.keySet().removeIf(lost.getFirst()::contains);
        assertThat(rest).isEqualTo(items).hasSizeBetween(180, 199);
    }

    @Test
    void theSystemGroupSurvivesTheLossOfAnyObjectOnceLevel10IsInForce() throws IOException {
        archive.level = 9;
        Pin system = backUp(new OneGroup(archive, 0), 10, 10);
        backUp(log, 10, 10);
        passDays(1);
        assertThat(store.names("")).noneMatch(name -> name.endsWith(Epoch.COPY));
        archive.level = 10;
        archive.drain();
        archive.drainAfter(60 * SECOND);
        for (String name : store.names("")) {
            byte[] bytes = remove(name);
            assertThat(restore(system)).as("without %s", name).hasSize(10);
            store.replace(name, bytes);
        }
        remove(parts().getFirst());
        assertThat(check().spans().lostPins()).isEmpty();
        archive.drainAfter(60 * SECOND);
        assertThat(parts()).as("the lost object is replaced").hasSize(3);
    }

    @Test
    void minutesOfWrongAnswersAboutAllLogObjectsLeaveNoHole() throws IOException {
        log.fill(0, 1, 1);
        archive.upload(0, log.put(0, "a"), log.watermark());
        long pointInTime = archive.nowMicros;
        store.isAnsweredWrongly = name -> name.contains("/logs/");
        store.wrongAnswers = Integer.MAX_VALUE;
        archive.drain();
        archive.drainAfter(600 * SECOND);
        store.wrongAnswers = 0;
        assertThat(archive.drainAfter(SECOND).findings()).isEmpty();
        assertThat(log.textsAt(pointInTime)).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFullCopyWithLaterWritesDoesNotCoverAPinAfterAWrongClock(boolean wasAhead) {
        ArchiveRecord.Entry first = log.put(1, "a");
        archive.upload(0, first, log.watermark());
        archive.drain();
        String name = parts().getFirst();
        if (wasAhead) {
            archive.jump(DAY / 4);
        } else {
            archive.nowMicros += DAY / 4;
        }
        archive.upload(0, log.watermark());
        Pin pin = new Pin(log.table, archive.nowMicros);
        archive.pins.add(pin);
        archive.drain();
        archive.jump(-DAY / 4);
        archive.upload(0, log.watermark());
        ArchiveRecord.Entry later = log.put(2, "later");
        archive.upload(0, later, log.watermark());
        archive.drain();
        store.objects.delete(name);
        check();
        archive.nowMicros += DAY / 3;
        archive.upload(0, log.fullCopy(first, later));
        assertThat(archive.drain().spans().lostPins()).containsOnlyKeys(pin);
        assertThatThrownBy(() -> restore(pin)).hasMessageContaining(name);
    }

    @Test
    void moreDamageInASortedRunTakesNoBackupOfALaterFullCopy() throws IOException {
        Pin early = backUp(log, 100, 1_000);
        List<String> old = parts();
        remove(old.getFirst());
        check();
        archive.upload(0, log.fullCopy(log.put(1, "a")));
        Pin late = backUp(log, 1, 1);
        remove(old.getLast());
        assertThat(check().spans().lostPins()).containsOnlyKeys(early);
        assertThat(restore(late)).hasSize(2);
    }

    @Test
    void aLogObjectThatStayedBadIsKeptAndFillsItsHoleDaysLater() throws IOException {
        archive.name(log.table, 35 * DAY, archive.assignment().tables().getFirst().partitions());
        log.fill(0, 1, 1);
        String name = archive.upload(0, log.put(0, "a"), log.watermark());
        long pointInTime = archive.nowMicros;
        archive.upload(0, log.put(0, "b"), log.watermark());
        byte[] bytes = store.objects.read(name);
        store.replace(name, new byte[bytes.length]);
        passDays(2);
        archive.succeed();
        passDays(2);
        assertThat(log.window().contains(pointInTime)).isFalse();

        assertThat(store.names(name)).hasSize(1);
        store.replace(name, bytes);
        passDays(1);
        assertThat(log.textsAt(pointInTime)).containsExactly("a");
        passDays(36);
        assertThat(store.names(name)).isEmpty();
    }

    @Test
    void aSuccessorBelowLevel10NeverCallsALostPinWhole() throws IOException {
        archive.level = 9;
        backUp(log, 10, 10);
        remove(parts().getFirst());
        check();
        archive.succeed();
        while (archive.step()) {
            assertThat(archive.archiver.status().spans().intactPins()).isEmpty();
        }
    }
}
