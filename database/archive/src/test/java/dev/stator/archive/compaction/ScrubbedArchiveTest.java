package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.scrub.ScrubArchiveReader;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import dev.stator.storagenode.shard.port.ArchiveCopy.Read;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the scrub reads from an archive that an archiver maintains. */
class ScrubbedArchiveTest {
    private final TestArchive archive =
            new TestArchive(
                    new FaultyStore(new Random(1)), BlockSeal.PLAIN, ArchiverOptions.of(1 << 20));
    private final OneGroup log = new OneGroup(archive, 1);
    private final List<String> items = new ArrayList<>();
    private long nowNanos;
    private final ScrubArchiveReader scrubReader =
            new ScrubArchiveReader(_ -> archive.reader(), () -> nowNanos);
    private ArchiveRecord.Entry last;

    @BeforeEach
    void compactTwoEntries() {
        scrubReader.apply(
                new ArchiveOrders(archive.epochNumber, true, List.of(log.table), List.of(), 0));
        ArchiveRecord.Entry first = log.put(1, "old");
        last = log.put(1, "new");
        archive.upload(0, first, last, log.watermark());
        archive.drain();
    }

    private Outcome read(GroupId group, long unchangedSinceLsn, long lsn) {
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        items.clear();
        return scrubReader.read(
                new Read(group, log.table, KeyRange.ALL, unchangedSinceLsn, lsn, false),
                (_, item) -> items.add(new String(item, StandardCharsets.UTF_8)));
    }

    @Test
    void itemsAreReadAtTheLsnOrAtAnEarlierOneWithTheSameItems() {
        assertThat(read(log.group, 1, 1)).isEqualTo(Outcome.READ);
        assertThat(items).containsExactly("old");
        assertThat(read(log.group, 2, 9)).isEqualTo(Outcome.READ);
        assertThat(items).containsExactly("new");
        assertThat(read(log.group, 3, 9)).isEqualTo(Outcome.BEHIND);
    }

    /** A gap would let two wrong replicas outvote the third. */
    @Test
    void neitherAnUnknownGroupNorADamagedManifestIsALostCopy() {
        assertThat(read(new GroupId(999), 3, 3)).isEqualTo(Outcome.BEHIND);
        long next = archive.archiver.status().manifest().number() + 1;
        archive.store.objects.create(new Manifests(archive.epoch()).nameOf(next), new byte[9]);
        assertThat(read(log.group, 2, 2)).isEqualTo(Outcome.UNAVAILABLE);
    }

    @Test
    void aContradictedCopyIsAGapUntilItsFullCopy() {
        read(log.group, 2, 2);
        scrubReader.contradict(log.group, 2);
        assertThat(read(log.group, 2, 2)).isEqualTo(Outcome.GAP);
        archive.contradictions.addAll(scrubReader.scrubRequests().contradictions());
        assertThat(archive.drain().wantedFullCopies()).containsExactly(log.group);
        assertThat(read(log.group, 2, 2)).isEqualTo(Outcome.GAP);

        archive.upload(0, log.fullCopy(last, log.put(2, "later")));
        archive.drain();
        assertThat(read(log.group, 2, 2)).isEqualTo(Outcome.SUPERSEDED);
        assertThat(read(log.group, 3, 3)).isEqualTo(Outcome.READ);
        assertThat(scrubReader.scrubRequests().contradictions()).isEmpty();
    }
}
