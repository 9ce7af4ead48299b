package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What grows with the number of groups and with the bytes, and what is bounded. */
class ArchiveSizeTest {
    private static final int BOUND_BYTES = 400_000;

    private final FaultyStore store = new FaultyStore(new Random(1));

    private TestArchive archive(ArchiverOptions options) {
        return new TestArchive(store, BlockSeal.PLAIN, options);
    }

    @Test
    void aRoundOfTenThousandGroupsTakesAFewRequests() throws IOException {
        int groups = 10_000;
        TestArchive archive = archive(ArchiverOptions.of(16 << 20));
        TableId table = new TableId(1);
        List<Partition> partitions = new ArrayList<>();
        List<ArchiveRecord> records = new ArrayList<>();
        for (int i = 0; i < groups; i++) {
            Partition partition = new Partition(new GroupId(2 + i), KeyRange.segment(i, groups));
            ItemVersion version =
                    new ItemVersion(
                            partition.range().from().next(), archive.nowMicros, OneGroup.item("a"));
            partitions.add(partition);
            records.add(new ArchiveRecord.Entry(partition.group(), table, 1, List.of(version)));
            records.add(
                    new ArchiveRecord.Watermark(
                            partition.group(),
                            table,
                            1,
                            partition.range(),
                            archive.nowMicros - i,
                            0));
        }
        archive.name(table, 35 * TestArchive.DAY, partitions);
        archive.drain();
        for (int node = 0; node < TestArchive.NODES; node++) {
            archive.upload(node, List.of(records));
        }
        long before = store.requests;

        ArchiveStatus status = archive.drain();

        // The outlines of 60,000 records take four sorts.
        assertThat(store.requests - before).isLessThan(60);
        assertThat(status.windowOf(table).orElseThrow().latestMicros())
                .isEqualTo(archive.nowMicros - groups + 1);
        assertThat(store.all(new Manifests(archive.epoch()).prefix()).getLast().sizeBytes())
                .isLessThan(40L * groups);
    }

    @Test
    void sortedRunsStayFewAndAVersionIsWrittenAFewTimes() {
        TestArchive archive = archive(ArchiverOptions.of(1 << 20));
        OneGroup log = new OneGroup(archive, 1);
        ArchiveStatus status = archive.drain();
        for (int i = 0; i < 300; i++) {
            status = log.fill(20 * i, 20 * i + 20, 1000);
            assertThat(status.manifest().sortedRuns()).isLessThan(20);
        }
        assertThat(store.createdBytes).isLessThan(5 * status.manifest().storedBytes());
    }

    @Test
    void compactionsGoOnDuringALongMerge() throws IOException {
        TestArchive archive = archive(ArchiverOptions.of(64 << 10));
        OneGroup log = new OneGroup(archive, 1);
        log.fill(0, 2000, 1000);
        Manifests manifests = new Manifests(archive.epoch());
        long lastFull = manifests.latestAbove(0).orElseThrow().head().fullMergeMicros();
        archive.nowMicros += TestArchive.DAY;
        for (int round = 0; round < 15; round++) {
            archive.upload(0, log.put(round, "a"), log.watermark());
            for (int step = 0; step < 12; step++) {
                archive.step();
            }
            assertThat(log.window().latestMicros()).isEqualTo(archive.nowMicros);
        }
        assertThat(manifests.latestAbove(0).orElseThrow().head().fullMergeMicros())
                .isEqualTo(lastFull);
        archive.drain();
        assertThat(manifests.latestAbove(0).orElseThrow().head().fullMergeMicros())
                .isGreaterThan(lastFull);
        assertThat(archive.itemsAt(log.table, archive.nowMicros)).hasSize(2000);
    }

    @Test
    void theBoundOfSizeShortensWindows() throws IOException {
        TestArchive archive = archive(ArchiverOptions.of(1 << 20).withSizeBoundBytes(BOUND_BYTES));
        OneGroup log = new OneGroup(archive, 1);
        archive.drain();
        long began = archive.nowMicros;
        for (int i = 0; i < 100; i++) {
            ArchiveStatus status = log.fill(0, 20, 1000);
            assertThat(status.manifest().storedBytes()).isLessThanOrEqualTo(BOUND_BYTES / 2);
            assertThat(status.findings()).isEmpty();
        }
        Window window = log.window();
        assertThat(window.earliestMicros())
                .isBetween(began + 1, window.latestMicros() - 20 * TestArchive.SECOND);
        assertThat(window.latestMicros()).isEqualTo(archive.nowMicros);
        assertThat(archive.itemsAt(log.table, window.earliestMicros())).hasSize(20);
    }

    @Test
    void aTableThatDoesNotFitIsGivenUpUntilTheBoundChanges() throws IOException {
        TestArchive archive = archive(ArchiverOptions.of(1 << 20).withSizeBoundBytes(BOUND_BYTES));
        OneGroup small = new OneGroup(archive, 1);
        OneGroup large = new OneGroup(archive, 2);
        small.fill(0, 10, 1000);
        large.fill(0, 300, 1000);

        ArchiveStatus status = large.fill(300, 600, 1000);

        assertThat(status.findings())
                .singleElement()
                .matches(finding -> finding.kind() == Kind.TOO_LARGE && finding.isOpen());
        assertThat(status.windows()).extracting(Window::table).containsExactly(small.table);
        assertThat(status.wantedFullCopies()).isEmpty();
        assertThat(store.sizeBytes(archive.epoch().sortedRunsPrefix())).isLessThan(20_000);
        assertThat(archive.itemsAt(small.table, small.window().latestMicros())).hasSize(10);

        archive.options = archive.options.withSizeBoundBytes(10 * BOUND_BYTES);
        archive.succeed();
        status = archive.drain();
        assertThat(status.wantedFullCopies()).containsExactly(large.group);
        assertThat(status.findings()).noneMatch(ArchiveStatus.Finding::isOpen);
    }

    @Test
    void aPinnedTableIsNotGivenUpWithinTheBound() throws IOException {
        TestArchive archive = archive(ArchiverOptions.of(1 << 20).withSizeBoundBytes(BOUND_BYTES));
        OneGroup log = new OneGroup(archive, 1);
        log.fill(0, 100, 1000);
        archive.pins.add(new Pin(log.table, archive.nowMicros));

        assertThat(log.fill(0, 250, 1000).spans().oversized()).isEmpty();
        assertThat(archive.itemsAt(log.table, archive.pins.getFirst().micros())).hasSize(100);
    }
}
