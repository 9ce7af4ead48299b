package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.old.Location;
import dev.stator.archive.old.OldArchives;
import dev.stator.archive.old.OldSource;
import dev.stator.archive.old.OtherEpochs;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An epoch that the cluster has left is checked where it lies. */
class EpochChecksTest {
    private static final long MINUTE = 60 * TestArchive.SECOND;

    private final TestArchive archive =
            new TestArchive(
                    new FaultyStore(new Random(1)), BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final FaultyStore store = archive.store;
    private final OneGroup songs = new OneGroup(archive, 1);
    private final MemoryObjectStore present = new MemoryObjectStore();
    private final OldArchives archives =
            new OldArchives(
                    this::open, TestArchive.CLUSTER, 1 << 20, () -> archive.nowMicros, () -> {});
    private final Pin pin = backUp("one");
    private boolean isMounted = true;
    private long request;

    private Location open(String name) throws IOException {
        if (name.equals("former") && !isMounted) {
            throw new IOException("no such directory");
        }
        return new Location(name, name.equals("former") ? store : present, BlockSeal.PLAIN);
    }

    private Pin backUp(String text) {
        archive.upload(0, songs.put(1, text), songs.watermark());
        archive.pins.add(new Pin(songs.table, archive.nowMicros));
        archive.drain();
        return archive.pins.getLast();
    }

    private EpochCheck checkAfter(long micros) throws IOException {
        archive.nowMicros += micros;
        EpochCheck.Id id = new EpochCheck.Id("", archive.epochNumber);
        var orders =
                List.of(
                        new EpochCheck.Order(
                                id,
                                List.of("present", "former"),
                                archive.archiver.status().manifest().number(),
                                List.of(pin)));
        var _ = archives.check(orders, request);
        for (int steps = 0; Math.min(archives.checks().step(), archives.step()) == 0; steps++) {
            assertThat(steps).isLessThan(10_000);
        }
        return Objects.requireNonNull(archives.check(orders, request).get(id));
    }

    private EpochCheck.Found foundAfter(long micros) throws IOException {
        return checkAfter(micros).found().filter(EpochCheck.Found::isChecked).orElseThrow();
    }

    private String part() {
        return store.names(archive.epoch().sortedRunsPrefix()).getFirst();
    }

    private void copyFolder() throws IOException {
        for (String name : store.names(archive.epoch().prefix())) {
            present.create(name, store.read(name));
        }
    }

    @Test
    void aMissingPlaceIsALossUntilItIsBack() throws IOException {
        assertThat(foundAfter(0).pins()).containsEntry(pin, "");
        isMounted = false;
        assertThat(checkAfter(MINUTE).contents()).containsInstanceOf(EpochCheck.Missing.class);
        isMounted = true;
        assertThat(foundAfter(5 * TestArchive.SECOND).pins()).containsEntry(pin, "");
    }

    @Test
    void aStoreThatDoesNotAnswerChangesNothing() throws IOException {
        EpochCheck before = checkAfter(0);
        store.failureRate = 1;
        assertThat(checkAfter(TestArchive.DAY).contents()).isEqualTo(before.contents());
        assertThat(checkAfter(TestArchive.DAY).contents()).isEqualTo(before.contents());
        assertThat(checkAfter(0).error()).contains("the store is away");
        store.failureRate = 0;
        assertThat(checkAfter(MINUTE)).isEqualTo(before);
    }

    @Test
    void aCheckThatIsMadeOnceOutlastsSomeFailuresInARowButEnds() throws IOException {
        assertThat(checkOnce(6).isComplete()).isTrue();
        assertThat(checkOnce(1_000).error()).contains("cannot be read");
    }

    private EpochCheck checkOnce(int failingSteps) throws IOException {
        EpochCheck.Id id = new EpochCheck.Id("", archive.epochNumber);
        var orders = List.of(new EpochCheck.Order(id, List.of("former"), 1, List.of(pin)));
        try (OtherEpochs folders =
                new OtherEpochs(
                        orders,
                        this::open,
                        TestArchive.CLUSTER,
                        1 << 20,
                        () -> archive.nowMicros)) {
            int steps = 0;
            do {
                store.failureRate = steps++ < failingSteps ? 1 : 0;
            } while (folders.step());
            return Objects.requireNonNull(folders.results().get(id));
        }
    }

    @Test
    void singleFailuresDoNotAddUpToAnError() throws IOException {
        List.of("two", "three", "four").forEach(this::backUp);
        Set<String> failed = new HashSet<>();
        store.isRefused = name -> name.contains("/layers/") && failed.add(name);
        assertThat(foundAfter(0).pins()).containsEntry(pin, "");
        assertThat(failed).hasSizeGreaterThan(3);
    }

    @Test
    void theDailyCheckFindsAnAlteredPart() throws IOException {
        assertThat(foundAfter(0).losses()).isEmpty();
        store.replace(part(), new byte[100]);
        assertThat(foundAfter(MINUTE).losses()).as("parts are not read each minute").isEmpty();
        assertThat(foundAfter(TestArchive.DAY).pins().get(pin)).contains(part());
        assertThat(foundAfter(0).losses()).singleElement().asString().contains(part());
    }

    @Test
    void aPartThatAloneCannotBeReadIsALoss() throws IOException {
        store.isUnreadable = part()::equals;
        for (int minute = 0; minute < 30; minute++) {
            checkAfter(MINUTE);
        }
        assertThat(foundAfter(0).pins().get(pin)).contains(part());
    }

    @Test
    void aJobDoesWithoutAnUnreadableRunFileThatItsTimeDoesNotNeed() throws IOException {
        List<String> needed = store.names(archive.epoch().sortedRunsPrefix());
        songs.fill(2, 3, 10);
        store.isUnreadable = name -> name.contains("/layers/") && !needed.contains(name);
        for (int minute = 0; minute < 30; minute++) {
            checkAfter(MINUTE);
        }
        assertThat(foundAfter(0).pins()).containsEntry(pin, "");
        RestorePoint restorePoint =
                RestorePoint.of(foundAfter(0).where(), pin.table(), pin.micros());
        ItemSource source = new OldSource((_, _) -> () -> null, archives, 1 << 20);
        KeyRange later = new KeyRange(OneGroup.key(2), null);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> source.open(restorePoint, later).next())
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(ItemSource.ItemsLostException.class);
            checkAfter(0);
        }
        assertThat(source.open(restorePoint, later).next()).isNull();
    }

    @Test
    void aPartThatIsPutBackCountsAgainAlsoForAJobThatHasMissedIt() throws IOException {
        RestorePoint restorePoint =
                RestorePoint.of(foundAfter(0).where(), pin.table(), pin.micros());
        ItemSource source = new OldSource((_, _) -> () -> null, archives, 1 << 20);
        KeyRange above = new KeyRange(OneGroup.key(1).next(), null);
        String part = part();
        byte[] bytes = store.read(part);
        store.delete(part);
        request++;
        for (int attempt = 0; attempt < 3; attempt++) {
            assertThat(foundAfter(0).pins().get(pin)).contains(part);
            assertThatThrownBy(() -> source.open(restorePoint, KeyRange.ALL).next())
                    .isInstanceOf(IOException.class);
        }
        checkAfter(0);
        store.replace(part, bytes);
        assertThat(foundAfter(MINUTE).pins()).containsEntry(pin, "");
        assertThatThrownBy(() -> source.open(restorePoint, KeyRange.ALL))
                .isNotInstanceOf(ItemSource.ItemsLostException.class);
        checkAfter(0);
        assertThat(source.open(restorePoint, above).next()).isNull();
    }

    @Test
    void aFolderInThePresentPlaceCountsUnlessItIsAnOldCopy() throws IOException {
        copyFolder();
        backUp("two");
        assertThat(foundAfter(0).where().location()).isEqualTo("former");
        copyFolder();
        assertThat(foundAfter(MINUTE).where().location()).isEqualTo("present");
    }

    @Test
    void logObjectsThatALaterEpochWillDeleteAddNoRestorableTime() throws IOException {
        archive.upload(0, songs.put(2, "unfolded"), songs.watermark());
        assertThat(foundAfter(0).windows().values())
                .extracting(Window::latestMicros)
                .containsExactly(pin.micros());
    }
}
