package dev.stator.simulator.plant;

import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A leader answers that a condition failed as soon as it knows, from the image of a write that is
 * not committed and may never be.
 */
final class AnswersUncommitted implements ShardInterceptor {
    private final ShardAccess shardAccess;
    private final Map<GroupKey, UncommittedImage> uncommitted = new HashMap<>();

    private record GroupKey(GroupId group, PlacementKey key) {}

    private record UncommittedImage(long lsn, @Nullable Item item) {}

    AnswersUncommitted(ShardAccess shardAccess) {
        this.shardAccess = shardAccess;
    }

    @Override
    public byte[] written(GroupId group, byte[] record) {
        if (ReplicaRecordCodec.decode(record)
                instanceof ReplicaRecord.Progress(GroupRecord.Appended(List<LogEntry> entries))) {
            for (LogEntry entry : entries) {
                boolean proposedHere = entry.ballot().owner().equals(shardAccess.self());
                if (entry.kind() == LogEntry.Kind.COMMAND && proposedHere) {
                    note(group, entry);
                }
            }
        }
        return record;
    }

    private void note(GroupId group, LogEntry entry) {
        if (group.equals(GroupId.SYSTEM)) {
            return;
        }
        for (Command.Change change : changes(CommandCodec.decode(entry.payload()))) {
            Item item =
                    switch (change) {
                        case Command.Change.Put put -> put.item().item();
                        case Command.Change.Delete _ -> null;
                    };
            uncommitted.put(
                    new GroupKey(group, change.key()), new UncommittedImage(entry.lsn(), item));
        }
    }

    private static List<Command.Change> changes(Command command) {
        return switch (command) {
            case Command.Changes(var all) -> all;
            case Command.RecordedChanges(var all, var _) -> all;
            case Command.CollectionChanges(var recorded, var _, var _) -> recorded.changes();
            case Command.TrackedChange tracked -> changes(CommandCodec.decode(tracked.change()));
            case Command.TransactionFinished finished ->
                    finished.change()
                            .map(encoded -> changes(CommandCodec.decode(encoded)))
                            .orElse(List.of());
            case Command.Prepared _,
                    Command.IndexChanges _,
                    Command.ExpiriesChanged _,
                    Command.TableDefined _,
                    Command.TombstonePurged _,
                    Command.SplitOff _,
                    Command.SplitDeclined _,
                    Command.RecordsInLog _,
                    Command.Scrubbed _,
                    Command.TimestampsBounded _,
                    Command.RecordsTruncated _ ->
                    List.of();
        };
    }

    @Override
    public void applied(GroupId group, long lsn) {
        uncommitted
                .entrySet()
                .removeIf(image ->
                        image.getKey().group().equals(group) && image.getValue().lsn() <= lsn);
    }

    @Override
    public Optional<Envelope> arriving(Envelope envelope) {
        if (envelope.message()
                instanceof
                Message.PartitionCall(
                        long callId,
                        GroupId group,
                        PartitionRequest.Write write,
                        var _)) {
            UncommittedImage image = uncommitted.get(new GroupKey(group, write.key()));
            boolean fails =
                    image != null
                            && write.condition().isPresent()
                            && !write.condition().get().matches(image.item());
            if (fails) {
                PartitionResponse failed =
                        new PartitionResponse.ConditionFailed(Optional.empty(), 0);
                shardAccess.send(
                        new Envelope(
                                envelope.to(),
                                envelope.from(),
                                new Message.PartitionAnswer(callId, failed)));
                return Optional.empty();
            }
        }
        return Optional.of(envelope);
    }
}
