package dev.stator.core.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.format.Command;
import dev.stator.core.format.CommandCodec;
import dev.stator.core.format.PartitionState.Records;
import dev.stator.core.format.StoreKey;
import dev.stator.core.store.RangeDelete;
import dev.stator.core.store.StoreWrite;
import dev.stator.core.wire.ReplicaDescriptor;
import dev.stator.model.key.KeyRange;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryEffectsTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final ReplicaDescriptor PARTITION =
            new ReplicaDescriptor(GROUP, 1, KeyRange.ALL, List.of());

    private static EntryEffects trimTo(long lsn) {
        byte[] command = CommandCodec.encode(new Command.RecordsTrimmed(lsn, 100));
        return EntryEffects.of(
                new LogEntry(
                        lsn + 1,
                        new Ballot(1, Ballot.NONE.owner()),
                        LogEntry.Kind.COMMAND,
                        command),
                PARTITION,
                new LocalIndexes(PARTITION),
                new Records(true, 200, 10, 50, Records.ALL_IN_ROWS));
    }

    @Test
    void changeRecordsGoRowByRow() {
        EntryEffects effects = trimTo(12);
        assertThat(effects.rangeDeletes()).isEmpty();
        assertThat(effects.writes())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(
                        new StoreWrite.Delete(StoreKey.change(GROUP, 11)),
                        new StoreWrite.Delete(StoreKey.change(GROUP, 12)));
        assertThat(effects.records())
                .isEqualTo(new Records(true, 200, 12, 100, Records.ALL_IN_ROWS));
    }

    @Test
    void whereAMillionEntriesHadNoneTheirRangeGoes() {
        EntryEffects effects = trimTo(1_000_000);
        assertThat(effects.writes()).isEmpty();
        assertThat(effects.rangeDeletes())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(new RangeDelete(StoreKey.changes(GROUP, 10, 1_000_000)));
    }
}
