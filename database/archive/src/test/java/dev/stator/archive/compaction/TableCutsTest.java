package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.jobs.ArchiveSource;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests where the keys of an archived table are cut for the parts of a job. */
class TableCutsTest {
    private final TestArchive archive =
            new TestArchive(
                    new FaultyStore(new Random(1)), BlockSeal.PLAIN, ArchiverOptions.of(256 << 10));
    private final OneGroup small = new OneGroup(archive, 1);
    private final OneGroup large = new OneGroup(archive, 2);
    private final Random random = new Random(1);

    private List<Integer> partSizes(OneGroup log, KeyRange range, JobScope.Dividing bounds)
            throws IOException {
        List<PlacementKey> cuts =
                new ArchiveSource(_ -> archive.epoch(), 1 << 20)
                        .cuts(
                                new RestorePoint(
                                        archive.epochNumber,
                                        log.table,
                                        log.window().latestMicros()),
                                range,
                                bounds);
        SortedMap<PlacementKey, Bytes> rest =
                TestArchive.all(archive.reader().at(log.table, range, log.window().latestMicros()));
        List<Integer> sizes = new ArrayList<>();
        for (PlacementKey cut : cuts) {
            sizes.add(rest.headMap(cut).size());
            rest = rest.tailMap(cut);
        }
        sizes.add(rest.size());
        return sizes;
    }

    /** Uploads 2,000 items of 200 bytes beside a small table's. */
    private void fill(Supplier<PlacementKey> keys) {
        for (int round = 0; round < 10; round++) {
            List<ArchiveRecord> records =
                    new ArrayList<>(List.of(small.put(round, "a"), small.watermark()));
            for (int i = 0; i < 200; i++) {
                byte[] item = new byte[200];
                random.nextBytes(item);
                records.add(
                        new ArchiveRecord.Entry(
                                large.group,
                                large.table,
                                ++large.lsn,
                                List.of(
                                        new ArchiveRecord.ItemVersion(
                                                keys.get(),
                                                ++archive.nowMicros,
                                                Bytes.wrap(item)))));
            }
            records.add(large.watermark());
            archive.upload(0, List.of(records));
            archive.drain();
        }
    }

    @Test
    void thePartsHaveAboutOneSize() throws IOException {
        fill(() -> PlacementKey.atHash(random.nextLong()));

        assertThat(partSizes(large, KeyRange.ALL, new JobScope.Dividing(8, 1)))
                .hasSize(8)
                .allMatch(size -> size > 150 && size < 400);
        assertThat(partSizes(large, KeyRange.segment(1, 2), new JobScope.Dividing(4, 1)))
                .hasSize(4)
                .allMatch(size -> size > 200 && size < 300);
        assertThat(partSizes(large, KeyRange.ALL, new JobScope.Dividing(8, 200_000))).hasSize(2);
        assertThat(partSizes(small, KeyRange.ALL, new JobScope.Dividing(8, 1))).containsExactly(10);
    }

    @Test
    void oneItemCollectionIsCutToo() throws IOException {
        fill(() ->
                PlacementKey.of(
                        new AttributeValue.S("all"),
                        new AttributeValue.S(Long.toString(random.nextLong()))));

        assertThat(partSizes(large, KeyRange.ALL, new JobScope.Dividing(4, 1)))
                .hasSize(4)
                .allMatch(size -> size > 100 && size < 900);
    }
}
