package dev.stator.archive.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.CountingObjectStore;
import dev.stator.archive.objects.CountingObjectStore.Request;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ArchiveCopy.Outcome;
import dev.stator.storagenode.shard.port.ArchiveCopy.Read;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node's scrub before an archive that has no manifest yet. */
class ScrubArchiveReaderTest {
    private static final TableId TABLE = new TableId(1);
    private static final TableId OTHER = new TableId(2);
    private static final GroupId GROUP = new GroupId(7);

    private final CountingObjectStore store = new CountingObjectStore(new MemoryObjectStore());
    private long nowNanos;
    private final ScrubArchiveReader scrubReader =
            new ScrubArchiveReader(
                    epoch ->
                            new ArchiveReader(
                                    new Epoch(store, BlockSeal.PLAIN, "c", epoch), 1 << 20),
                    () -> nowNanos);

    private void order(long epoch, boolean spoolsAll) {
        scrubReader.apply(new ArchiveOrders(epoch, spoolsAll, List.of(TABLE), List.of(), 0));
    }

    private Outcome read(TableId table, boolean isUrgent) {
        return scrubReader.read(
                new Read(GROUP, table, KeyRange.ALL, 3, 4, isUrgent), (_, _) -> true);
    }

    @Test
    void aTableIsUnarchivedOnlyByOrdersThatKnowIt() {
        assertThat(read(OTHER, false)).isEqualTo(Outcome.BEHIND);
        order(5, false);
        assertThat(read(OTHER, false)).isEqualTo(Outcome.NOT_ARCHIVED);
        for (int orders = 0; orders < 2; orders++) {
            order(5, true);
            assertThat(read(OTHER, false)).isEqualTo(Outcome.BEHIND);
        }
        order(5, true);
        assertThat(read(OTHER, false)).isEqualTo(Outcome.NOT_ARCHIVED);
        assertThat(store.requests(Request.LIST)).isZero();
    }

    @Test
    void readsShareOneManifestPollAndOneUploadRequest() {
        order(5, true);
        assertThat(read(TABLE, false)).isEqualTo(Outcome.BEHIND);
        assertThat(scrubReader.scrubRequests().uploadsWanted()).isZero();
        read(TABLE, true);
        read(TABLE, true);
        assertThat(store.requests(Request.LIST)).isOne();
        assertThat(scrubReader.scrubRequests().uploadsWanted()).isOne();
        nowNanos += ScrubArchiveReader.MANIFEST_NANOS;
        read(TABLE, false);
        assertThat(store.requests(Request.LIST)).isEqualTo(2);
    }

    @Test
    void aContradictionIsOnlyAboutTheEpochThatWasRead() {
        order(5, true);
        read(TABLE, false);
        scrubReader.contradict(GROUP, 4);
        assertThat(scrubReader.scrubRequests().contradictions())
                .containsExactly(new Contradiction(GROUP, 4));
        order(6, true);
        assertThat(scrubReader.scrubRequests().contradictions()).isEmpty();
    }
}
