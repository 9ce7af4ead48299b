package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.StreamPageBuilder;
import org.junit.jupiter.api.Test;

class ChangeCollectorTest {
    /** Another member may have what is missing here: it must not be passed over. */
    @Test
    void aPageEndsBeforeWhatIsMissing() {
        StreamPageBuilder page =
                new StreamPageBuilder(new ReadChanges(3, 20, new PageBounds(10, 1_000), true));
        assertThat(page.page(20, 0).readToLsn()).isEqualTo(20);
        new ChangeCollector(page).endsAt(5);
        assertThat(page.page(20, 0).readToLsn()).isEqualTo(5);
    }

    /** A former member knows no end of its own: the next record shows that a shard has no more. */
    @Test
    void anEntryBehindTheEndCompletesThePage() {
        StreamPageBuilder page =
                new StreamPageBuilder(new ReadChanges(3, 20, new PageBounds(10, 1_000), true));
        assertThat(page.page(0, 0).readToLsn()).isEqualTo(3);

        LogEntry later = new LogEntry(21, Ballot.NONE, LogEntry.Kind.BALLOT_START, new byte[0]);
        assertThat(new ChangeCollector(page).collect(later, 0)).isFalse();

        assertThat(page.page(0, 0).readToLsn()).isEqualTo(20);
    }
}
