package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.protocol.archive.ArchiveAssignment.NewBackups;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the archiver reads back, and what it checks for a new backup. */
class BackupCheckTest {
    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);

    private List<String> parts() {
        return store.names(archive.epoch().sortedRunsPrefix());
    }

    private List<String> runFilesRead() {
        return store.wholeReads.stream().filter(name -> name.contains("/layers/")).toList();
    }

    private long requestCheck() {
        archive.newBackups = new NewBackups(archive.newBackups.request() + 1, Set.of(log.table));
        return archive.newBackups.request();
    }

    /** Returns whether the table's last time is intact after the check. */
    private boolean backUp() {
        Pin pin = new Pin(log.table, archive.nowMicros);
        archive.pins.add(pin);
        archive.drain();
        store.wholeReads.clear();
        long request = requestCheck();
        ArchiveStatus status = archive.drain();
        assertThat(status.spans().backupsChecked()).isEqualTo(request);
        return status.spans().intactPins().contains(pin);
    }

    @Test
    void eachRunFileIsReadBackOnceAndNotAgainForBackupsOrTerms() {
        log.fill(0, 200, 1_000);
        assertThat(runFilesRead()).hasSizeGreaterThan(1).isEqualTo(parts());

        for (int term = 0; term < 2; term++) {
            assertThat(backUp()).isTrue();
            assertThat(runFilesRead()).isEmpty();
            archive.succeed();
        }
    }

    @Test
    void aPartThatTheStoreOnlyAcknowledgesTakesNoLogObjectAlong() throws IOException {
        store.isDropped = name -> name.contains("/layers/");
        archive.upload(0, log.put(0, "a"), log.watermark());
        long pointInTime = archive.nowMicros;
        assertThat(archive.drain().lastError()).contains("is missing");

        store.isDropped = _ -> false;
        archive.succeed();
        archive.drain();
        assertThat(log.textsAt(pointInTime)).containsExactly("a");
    }

    @Test
    void aMergeKeepsItsInputsUntilItsOutputReadsBack() throws IOException {
        log.fill(0, 10, 10);
        assertThat(backUp()).isTrue();
        Pin pin = archive.pins.getLast();

        store.isDropped = name -> name.contains("/layers/");
        archive.drainAfter(TestArchive.DAY);
        archive.drainAfter(60 * TestArchive.SECOND);

        assertThat(archive.itemsAt(log.table, pin.micros())).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartThatIsMissingOrShortKeepsThePinFromBeingWhole(boolean isMissing) {
        log.fill(0, 200, 1_000);
        String name = parts().getLast();
        store.objects.delete(name);
        if (!isMissing) {
            store.objects.create(name, new byte[100]);
        }

        assertThat(backUp()).isFalse();
    }

    @Test
    void aMissingPartIsFoundBeyondTheFirstPageOfTheListing() {
        archive.options = ArchiverOptions.of(4 << 10);
        archive.succeed();
        log.fill(0, ObjectStore.LIST_MAX + 100, 300);
        archive.drainAfter(60 * TestArchive.SECOND);
        log.fill(0, 1, 1);
        assertThat(parts()).hasSizeGreaterThan(ObjectStore.LIST_MAX);
        assertThat(backUp()).isTrue();
        assertThat(runFilesRead()).isEmpty();

        store.objects.delete(parts().getLast());
        assertThat(backUp()).isFalse();
    }

    @Test
    void aListingThatLeavesAPartOutCostsOnlyARead() {
        log.fill(0, 200, 1_000);
        String name = parts().getFirst();
        store.isUnlisted = name::equals;

        assertThat(backUp()).isTrue();
        assertThat(runFilesRead()).containsExactly(name);
        assertThat(archive.drain().findings()).isEmpty();
    }

    @Test
    void aMissingManifestIsPublishedAgainFirst() throws IOException {
        log.fill(0, 1, 1);
        Manifests manifests = new Manifests(archive.epoch());
        long number = archive.drain().manifest().number();
        store.objects.delete(manifests.nameOf(number));

        long request = requestCheck();
        ArchiveStatus status = archive.drain();

        assertThat(status.spans().backupsChecked()).isEqualTo(request);
        manifests.check(status.manifest().number());
    }

    /**
     * Returns the table's run files. They lie in a sorted run whose name does not promise that it
     * was read back.
     */
    private List<String> inheritUnreadSortedRuns() {
        archive.level = FeatureLevel.READ_BACK_RUNS - 1;
        log.fill(0, 200, 1_000);
        List<String> own = parts();
        new OneGroup(archive, 2).fill(0, 1, 1);
        log.fill(0, 0, 0);
        archive.level = FeatureLevel.HIGHEST;
        archive.succeed();
        return own;
    }

    @Test
    void thePartsOfAnEarlierReleaseAreReadForTheFirstBackupOfTheirTable() {
        List<String> own = inheritUnreadSortedRuns();

        assertThat(backUp()).isTrue();
        assertThat(runFilesRead()).isEqualTo(own);
        assertThat(backUp()).isTrue();
        assertThat(runFilesRead()).isEmpty();
    }

    @Test
    void anAlteredPartOfAnEarlierReleaseKeepsThePinFromBeingWhole() throws IOException {
        String name = inheritUnreadSortedRuns().getFirst();
        store.replace(name, new byte[store.objects.read(name).length]);

        assertThat(backUp()).isFalse();
    }

    @Test
    void thePartsOfAnEarlierReleaseAreNotCalledCheckedBeforeTheyAreRead() {
        var _ = inheritUnreadSortedRuns();
        assertThat(archive.drain().check().checkedMillis()).isZero();

        archive.checkRequest++;
        assertThat(archive.drain().check().checkedMillis()).isPositive();
    }
}
