package dev.stator.storagenode.partition;

import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.PartitionState.ChangeRecords;
import dev.stator.protocol.format.SealedRow;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What a split does to the rows of parent and child. Their items stay where they are. */
final class SplitRows {
    private SplitRows() {}

    static List<StoreWrite> ofParent(Command.SplitOff split, ReplicaDescriptor parent) {
        Invariants.check(
                parent.range().from().compareTo(split.range().from()) < 0
                        && Objects.equals(parent.range().to(), split.range().to()),
                "a child is the upper part of its parent",
                split.range(),
                parent.range());
        List<StoreWrite> rows = metadataRows(split, parent.group());
        for (Command.Prepared prepared : split.prepared()) {
            rows.add(new StoreWrite.Delete(StoreKey.prepared(parent.group(), prepared.key())));
        }
        return rows;
    }

    /**
     * Returns the child's first batch. Its log begins above the split's entry, without a ballot. It
     * has no change records, and must search its items for their expiry times.
     */
    static StoreBatch firstBatch(Command.SplitOff split, long lsn, PartitionState parent) {
        GroupId child = split.child();
        List<StoreWrite> rows = metadataRows(split, child);
        split.positions()
                .forEach((source, position) ->
                        rows.add(
                                new StoreWrite.Put(
                                        StoreKey.position(child, source), SealedRow.of(position))));
        for (Command.Prepared prepared : split.prepared()) {
            rows.add(
                    new StoreWrite.Put(
                            StoreKey.prepared(child, prepared.key()),
                            SealedRow.of(CommandCodec.encode(prepared))));
        }
        ChangeRecords records =
                rows.isEmpty() ? ChangeRecords.NONE : ChangeRecords.NONE.withOwnRows();
        PartitionState state =
                new PartitionState(
                        Ballot.NONE,
                        parent.maxDeleteMicros(),
                        parent.records().areInLog() ? records.inLogAbove(0) : records,
                        Optional.of(
                                new Configuration(lsn, Ballot.NONE, split.members(), List.of())),
                        SplitHistory.NONE,
                        parent.scrub(),
                        parent.timestampBoundMicros());
        return new StoreBatch(child.value(), lsn, state.encode(), rows, List.of());
    }

    private static List<StoreWrite> metadataRows(Command.SplitOff split, GroupId group) {
        List<StoreWrite> rows = new ArrayList<>();
        split.metadata()
                .map(metadata ->
                        SealedRow.of(CommandCodec.encode(new Command.TableDefined(metadata))))
                .ifPresent(row -> rows.add(new StoreWrite.Put(StoreKey.metadata(group), row)));
        return rows;
    }
}
