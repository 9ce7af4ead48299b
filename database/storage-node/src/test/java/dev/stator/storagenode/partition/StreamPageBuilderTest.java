package dev.stator.storagenode.partition;

import static dev.stator.protocol.tables.SampleTables.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader has seen everything up to 3, and its shard ends at 20. */
class StreamPageBuilderTest {
    private static final byte[] RECORD = record();

    private static byte[] record() {
        var delete = new Command.Changes(List.of(new Command.Change.Delete(Requests.key("a"), 1)));
        return new ChangeTracking(null, StreamViewType.OLD_IMAGE, null, null)
                .command(CommandCodec.encode(delete), Requests.item("a", 1), null, false, null);
    }

    private static StreamPageBuilder reading(int maxItems, int maxBytes) {
        return new StreamPageBuilder(
                new ReadChanges(3, 20, new PageBounds(maxItems, maxBytes), true));
    }

    private static LogEntry entry(long lsn) {
        return new LogEntry(lsn, Ballot.NONE, LogEntry.Kind.COMMAND, RECORD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullPageEndsWithItsLastChangeWhateverIsOfferedThen(boolean byBytes) {
        StreamPageBuilder page = byBytes ? reading(10, 2 * RECORD.length) : reading(2, 1_000);

        assertThat(page.offer(entry(5))).isTrue();
        assertThat(page.offer(entry(8))).isFalse();
        assertThat(page.offer(entry(9))).isFalse();
        assertThat(page.offer(entry(21))).isFalse();

        assertThat(page.page(30, 0).changes()).extracting(ItemChange::lsn).containsExactly(5L, 8L);
        assertThat(page.page(30, 0).readToLsn()).isEqualTo(8);
    }

    @Test
    void aPageGoesNeitherBeyondItsShardNorBack() {
        assertThat(reading(10, 1_000).page(30, 0).readToLsn()).isEqualTo(20);
        assertThat(reading(10, 1_000).page(2, 0).readToLsn()).isEqualTo(3);
    }
}
