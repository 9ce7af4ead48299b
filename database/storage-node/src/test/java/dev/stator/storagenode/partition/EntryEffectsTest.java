package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ChangeRecord;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.RangeDelete;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class EntryEffectsTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final ReplicaDescriptor PARTITION =
            new ReplicaDescriptor(GROUP, 1, KeyRange.ALL, List.of());

    private static EntryEffects truncateTo(long lsn) {
        byte[] command = CommandCodec.encode(new Command.RecordsTruncated(lsn, 100));
        return EntryEffects.of(
                new LogEntry(
                        lsn + 1,
                        new Ballot(1, Ballot.NONE.owner()),
                        LogEntry.Kind.COMMAND,
                        command),
                PARTITION,
                new LocalIndexes(PARTITION),
                new ChangeRecords(true, 200, 10, 50, ChangeRecords.ALL_IN_ROWS));
    }

    @Test
    void changeRecordsGoRowByRow() {
        EntryEffects effects = truncateTo(12);
        assertThat(effects.rangeDeletes()).isEmpty();
        assertThat(effects.writes())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(
                        new StoreWrite.Delete(StoreKey.change(GROUP, 11)),
                        new StoreWrite.Delete(StoreKey.change(GROUP, 12)));
        assertThat(effects.records())
                .isEqualTo(new ChangeRecords(true, 200, 12, 100, ChangeRecords.ALL_IN_ROWS));
    }

    @Test
    void whereAMillionEntriesHadNoneTheirRangeGoes() {
        EntryEffects effects = truncateTo(1_000_000);
        assertThat(effects.writes()).isEmpty();
        assertThat(effects.rangeDeletes())
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(new RangeDelete(StoreKey.changes(GROUP, 10, 1_000_000)));
    }

    /** Every replica must come to the same, also one of the version before. */
    @Test
    void recordsInRowsMoveNoTruncationAndRowsEndOnce() {
        assertThat(ChangeRecords.NONE.plus(9, 100).truncatedLsn()).isZero();
        assertThat(ChangeRecords.NONE.inLogAbove(5).inLogAbove(9).rowsToLsn()).isEqualTo(5);
    }

    static List<Command> recordsInEveryWrapping() {
        PlacementKey key = Requests.key("a");
        var recorded =
                new Command.RecordedChanges(
                        List.of(new Command.Change.Delete(key, 1)), List.of(Optional.empty()));
        var streamRecord = Optional.of(new Command.StreamRecord(Optional.empty(), false));
        var move = new Command.ExpiryMove(5, 0);
        List<Command> plain =
                List.of(
                        recorded,
                        new Command.TrackedChange(encoded(recorded), streamRecord, move),
                        new Command.TrackedChange(encoded(recorded), Optional.empty(), move));
        List<Command> all = new ArrayList<>(plain);
        for (Command change : plain) {
            all.add(
                    new Command.TransactionFinished(
                            key, new TransactionId(1, 1), Optional.of(encoded(change)), 0));
        }
        return all;
    }

    private static EncodedCommand encoded(Command command) {
        return EncodedCommand.of(CommandCodec.encode(command));
    }

    @ParameterizedTest
    @MethodSource("recordsInEveryWrapping")
    void indexesAndStreamsFindInAnEntryWhatItWasAppliedAs(Command command) {
        var entry =
                new LogEntry(9, Ballot.NONE, LogEntry.Kind.COMMAND, CommandCodec.encode(command));
        EntryEffects effects =
                EntryEffects.of(entry, PARTITION, new LocalIndexes(PARTITION), ChangeRecords.NONE);

        assertThat(ChangeRecord.in(entry, 0).map(ChangeRecord::recordedBytes))
                .contains(effects.records().recordedBytes());
        assertThat(StreamEntry.in(entry).isPresent())
                .isEqualTo(StreamEntry.isStreamed(entry))
                .isEqualTo(effects.toBatch(PARTITION, entry, new byte[0]).logged().isPresent());
    }
}
