package dev.stator.simulator.check;

import dev.stator.core.format.Command;
import dev.stator.core.format.CommandCodec;
import dev.stator.core.format.ReplicaRecord;
import dev.stator.core.format.StoreKey;
import dev.stator.core.format.StoredItem;
import dev.stator.core.store.StoreBatch;
import dev.stator.core.store.StorePosition;
import dev.stator.core.store.StoreWrite;
import dev.stator.core.wire.AdminMessage;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.IndexMessage;
import dev.stator.core.wire.MembershipMessage;
import dev.stator.core.wire.Message;
import dev.stator.core.wire.MetadataMessage;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.SnapshotCursor;
import dev.stator.core.wire.SnapshotMessage;
import dev.stator.core.wire.SplitMessage;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.GroupRecord;
import dev.stator.replication.LogEntry;
import dev.stator.simulator.cluster.ShardWatch;

/**
 * Checks that nothing is written or sent of a feature level that is not in force, and that the
 * transport takes no message for older than it is. What is in force it reads from the system
 * group's log. The levels stand here once more, as numbers: released versions have fixed them.
 */
public final class LevelChecker implements ShardWatch {
    static final String NAME = "feature level";

    private final Violations violations;
    private int inForce = FeatureLevel.HIGHEST;

    LevelChecker(Violations violations) {
        this.violations = violations;
    }

    /** The cluster begins below the highest level. */
    public void beginAt(int level) {
        inForce = level;
    }

    void sent(Message message) {
        int guarded = guardedLevel(message);
        int level = Math.max(guarded, triedLevel(message));
        check(guarded, message);
        if (level > 1 && level > FeatureLevel.of(message)) {
            violations.add(NAME, "nodes below level %d are sent %s".formatted(level, message));
        }
    }

    /** Of messages that nobody sends before their level is in force. */
    private static int guardedLevel(Message message) {
        return switch (message) {
            case Message.PartitionCall call when call.hasDeadline() -> 9;
            case AdminMessage.AdminAnswer(var _, AdminMessage.AdminResponse.NamedStream _),
                    AdminMessage.AdminAnswer(var _, AdminMessage.AdminResponse.Tags _) ->
                    9;
            case SnapshotMessage.RowsWanted _, SnapshotMessage.RowsFound _ -> 9;
            case IndexMessage.AskLog _,
                    IndexMessage.LogTold _,
                    IndexMessage.ListEntries _,
                    IndexMessage.EntriesListed _ ->
                    8;
            case Message.DiskFull _ -> 9;
            case MetadataMessage.GroupsEnded _, MetadataMessage.PushSplits _ -> 7;
            case SplitMessage _, MetadataMessage.PushPieces _, SnapshotMessage.SenderBusy _ -> 6;
            case Message.PartitionAnswer(var _, PartitionResponse.Moved _) -> 6;
            case SnapshotMessage.SnapshotOffer _,
                    SnapshotMessage.SnapshotWanted _,
                    MetadataMessage.AskUsage _,
                    MetadataMessage.UsageTold _ ->
                    5;
            case SnapshotMessage.SnapshotChunk chunk when chunk.span().isPresent() -> 5;
            case IndexMessage.EndStreamShard _ -> 4;
            case Message.Replication(var _, GroupMessage.LogStart _) -> 4;
            case MembershipMessage _ -> 3;
            default -> 1;
        };
    }

    /** Of those that are sent at any level, and that the transport holds back from older nodes. */
    private static int triedLevel(Message message) {
        return switch (message) {
            case AdminMessage.AdminCall(var _, AdminMessage.AdminRequest.AboutStreamResource _) ->
                    9;
            case AdminMessage.AdminCall(var _, AdminMessage.AdminRequest.ToEachNode _),
                    AdminMessage.AdminCall(var _, AdminMessage.AdminRequest.NoteEvent _) ->
                    9;
            case MetadataMessage.FindGroup _,
                    MetadataMessage.GroupFound _,
                    MetadataMessage.CompareRoutes _,
                    MetadataMessage.RoutesCompared _,
                    SnapshotMessage.SnapshotRefused _ ->
                    6;
            case AdminMessage.AdminCall(var _, AdminMessage.AdminRequest.DescribeStreamShards _) ->
                    6;
            case AdminMessage.AdminCall(var _, AdminMessage.AdminRequest.ReplaceNode _) -> 5;
            case Message.Replication(var _, GroupMessage.HandedOver _) -> 5;
            case MetadataMessage.PushNodes _, MetadataMessage.ProgressTold _ -> 4;
            case Message.Replication(var _, GroupMessage.Unfilled _) -> 4;
            case Message.PartitionAnswer(var _, PartitionResponse.StreamShardEnded _) -> 4;
            case Message.Replication(var _, GroupMessage.Removed _) -> 3;
            case Message.Replication(var _, GroupMessage.Left _) -> 3;
            case Message.PartitionCall(var _, var _, PartitionRequest.ReadChanges _, var _) -> 2;
            default -> 1;
        };
    }

    @Override
    public void written(GroupId group, ReplicaRecord record) {
        if (inForce == FeatureLevel.HIGHEST) {
            return;
        }
        switch (record) {
            case ReplicaRecord.Ended _, ReplicaRecord.Forgotten _ -> check(7, record);
            case ReplicaRecord.Progress(GroupRecord.Appended(var entries)) ->
                    entries.forEach(this::written);
            case ReplicaRecord.Progress _, ReplicaRecord.Hosted _, ReplicaRecord.Dropped _ -> {}
        }
    }

    private void written(LogEntry entry) {
        if (entry.kind() == LogEntry.Kind.COMMAND) {
            Command command = CommandCodec.decode(entry.payload());
            check(levelOf(command), command);
        }
    }

    private static int levelOf(Command command) {
        return switch (command) {
            case Command.RecordsInLog _ -> 8;
            case Command.SplitOff _, Command.SplitDeclined _ -> 6;
            default -> 1;
        };
    }

    @Override
    public void applying(StoreBatch batch) {
        if (inForce == FeatureLevel.HIGHEST) {
            return;
        }
        if (!SnapshotCursor.at(new StorePosition(batch.appliedLsn(), batch.state())).isStart()) {
            check(5, "the cursor of a snapshot");
        }
        if (batch.groupId() == GroupId.SYSTEM.value()) {
            for (StoreWrite write : batch.writes()) {
                if (write instanceof StoreWrite.Put(var key, var value) && StoreKey.isItem(key)) {
                    stored(StoredItem.parse(value).item());
                }
            }
        }
    }

    private void stored(Item ofSystem) {
        if (ofSystem.get("Level") instanceof AttributeValue.N level) {
            inForce = Math.max(inForce, Integer.parseInt(level.value().toString()));
        } else if (ofSystem.get("Pages") != null
                || new AttributeValue.S("part").equals(ofSystem.get("pk"))) {
            check(6, ofSystem);
        }
    }

    private void check(int level, Object what) {
        if (level > inForce) {
            violations.add(
                    NAME,
                    "level %d is in force, and this is of %d: %s".formatted(inForce, level, what));
        }
    }
}
