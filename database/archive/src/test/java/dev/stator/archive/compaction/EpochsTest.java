package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveAssignment.Claim;
import dev.stator.protocol.archive.ArchiveAssignment.ConfirmedUploads;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.State;
import dev.stator.protocol.encoding.FeatureLevel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Successors, copies of a cluster, and what they leave in the store. */
class EpochsTest {
    private static final long SECOND = TestArchive.SECOND;
    private static final long DAY = TestArchive.DAY;
    private static final String LOGS = LogObjectName.prefix(TestArchive.CLUSTER);

    private final FaultyStore store = new FaultyStore(new Random(1));
    private final TestArchive archive =
            new TestArchive(store, BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);
    private final Manifests manifests = new Manifests(archive.epoch());

    private void assertWritesNothing(State state) {
        List<String> before = store.names("");
        assertThat(archive.drainAfter(2 * DAY).state()).isEqualTo(state);
        assertThat(store.names("")).isEqualTo(before);
    }

    @Test
    void anUnknownTokenMakesTheEpochForeign() {
        log.fill(0, 3, 10);
        archive.succeed();
        archive.tokens.removeFirst();
        archive.upload(0, log.watermark());

        assertWritesNothing(State.FOREIGN);
        assertThat(archive.archiver.status().lastError())
                .contains("changes that this cluster does not know");
    }

    @Test
    void anUnconfirmedClaimOnlyReads() {
        log.fill(0, 3, 10);
        archive.succeed();
        archive.isConfirmed = false;
        archive.upload(0, log.watermark());

        assertWritesNothing(State.OPEN);
        assertThat(archive.archiver.status().manifest().compacted())
                .containsExactly(
                        new CompactedUploads(TestArchive.node(0), List.of(new Uploaded(1, 1))));
    }

    @Test
    void aDirectoryThatWasRestoredStopsTheArchiver() {
        log.fill(0, 3, 10);
        log.fill(0, 3, 10);
        archive.succeed();
        archive.uploads.get(0).set(0, new Uploaded(1, 1));
        archive.restart(0);
        archive.upload(0, log.watermark());

        assertWritesNothing(State.OPEN);
    }

    @Test
    void aDeposedArchiverLosesAlsoWhereItsNextManifestIsDeleted() throws IOException {
        log.fill(0, 3, 10);
        Archiver deposed = archive.archiver;
        Claim claim = archive.assignment().claim();
        archive.succeed();
        for (int i = 0; i < 4; i++) {
            log.fill(0, 3, 10);
        }
        String uncompacted = archive.upload(1, log.put(7, "a"), log.watermark());
        List<ConfirmedUploads> confirmed = List.of(archive.assignment().confirmedUploads().get(1));
        ArchiveAssignment stale =
                new ArchiveAssignment(
                        claim,
                        confirmed,
                        archive.assignment().tables(),
                        List.of(),
                        List.of(),
                        0,
                        FeatureLevel.HIGHEST,
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        ArchiveAssignment.NewBackups.NONE);
        for (int i = 0; i < 20; i++) {
            deposed.step(stale, archive.nowMicros, archive.nowNanos());
        }

        assertThat(deposed.status().state()).isEqualTo(State.FOREIGN);
        assertThat(store.names(LOGS)).containsExactly(uncompacted);
        assertThat(archive.drain().findings()).isEmpty();
        assertThat(archive.itemsAt(log.table, archive.nowMicros)).hasSize(4);
    }

    @Test
    void aSuccessorFallsBackOnTheManifestBeforeADamagedOne() throws IOException {
        archive.level = 9;
        log.fill(0, 3, 10);
        long kept = archive.nowMicros;
        log.fill(3, 6, 10);
        store.flipBit(store.names(manifests.prefix()).getLast());
        archive.succeed();
        archive.drain();
        archive.drainAfter(archive.options.holeWaitMicros() / 2);

        assertThat(archive.drain().findings())
                .extracting(ArchiveStatus.Finding::kind)
                .containsExactly(Kind.OBJECT_ALTERED, Kind.OBJECT_MISSING);
        assertThat(log.window().latestMicros()).isEqualTo(kept);
        assertThat(archive.itemsAt(log.table, kept)).hasSize(3);

        for (String name : store.names(manifests.prefix())) {
            store.flipBit(name);
        }
        archive.succeed();
        assertWritesNothing(State.FOREIGN);
    }

    @Test
    void aManifestOfALaterReleaseIsAnErrorAndNoDamage() {
        String name = manifests.nameOf(1);
        byte[] sealed = BlockSeal.PLAIN.seal(name, 4, new byte[1]);
        store.replace(
                name,
                ByteBuffer.allocate(8 + sealed.length)
                        .putInt(0x53544D46)
                        .putInt(4)
                        .put(sealed)
                        .array());

        assertWritesNothing(State.OPENING);
        assertThat(archive.archiver.status().lastError()).contains("has version 4 of the format");
    }

    @Test
    void aMissingKeyIsAnErrorAndNoDamage() {
        log.fill(0, 3, 10);
        TestArchive keyed =
                new TestArchive(
                        store,
                        new BlockSeal(List.of(new ArchiveKey(new byte[ArchiveKey.BYTES]))),
                        archive.options);
        String encrypted = keyed.upload(1, log.put(7, "a"));
        archive.uploads.set(1, keyed.uploads.get(1));

        ArchiveStatus status = archive.drain();

        assertThat(status.lastError()).contains("no key file is configured");
        assertThat(status.findings()).isEmpty();
        assertThat(store.names(LOGS)).containsExactly(encrypted);
    }

    @Test
    void aNewEpochLeavesTheOldOneUntilItsLastWindowHasPassed() {
        log.fill(0, 3, 10);
        String old = archive.epoch().prefix();
        String stray = archive.upload(2, log.watermark());
        archive.uploads.get(2).set(0, new Uploaded(1, 0));
        List<String> before = store.names(old);
        archive.epochNumber++;

        ArchiveStatus status = archive.drain();
        assertThat(status.findings()).isEmpty();
        assertThat(status.wantedFullCopies()).containsExactly(log.group);
        assertThat(status.manifest().hasCompacted(TestArchive.node(0), archive.uploads.get(0)))
                .isTrue();

        for (int day = 1; day <= 36; day++) {
            archive.drainAfter(DAY);
        }
        assertThat(store.names(old)).isEqualTo(before);
        archive.drainAfter(DAY);
        assertThat(store.names(old)).isEmpty();
        archive.drainAfter(DAY);
        archive.drainAfter(7 * DAY);
        assertThat(store.names(LOGS)).containsExactly(stray);
        archive.drainAfter(DAY);
        assertThat(store.names(LOGS)).isEmpty();
    }

    @Test
    void aClockThatJumpsAheadDeletesNoEpochThatLives() {
        log.fill(0, 3, 10);
        TestArchive clone = new TestArchive(store, BlockSeal.PLAIN, archive.options);
        clone.epochNumber++;
        clone.nowMicros += 100 * DAY;
        for (int day = 0; day < 3; day++) {
            clone.drainAfter(DAY);
            assertThat(store.names(archive.epoch().sortedRunsPrefix())).isNotEmpty();
            archive.drainAfter(DAY + SECOND);
        }
    }
}
