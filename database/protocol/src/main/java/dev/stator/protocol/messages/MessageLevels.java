package dev.stator.protocol.messages;

import static dev.stator.protocol.encoding.FeatureLevel.DEADLINES;
import static dev.stator.protocol.encoding.FeatureLevel.DISKS_REPLACED;
import static dev.stator.protocol.encoding.FeatureLevel.FIRST;
import static dev.stator.protocol.encoding.FeatureLevel.MEMBERS_CHANGE;
import static dev.stator.protocol.encoding.FeatureLevel.NODES_JOIN;
import static dev.stator.protocol.encoding.FeatureLevel.SNAPSHOT_FILES;
import static dev.stator.protocol.encoding.FeatureLevel.SPLITS;
import static dev.stator.protocol.encoding.FeatureLevel.STREAMS;
import static dev.stator.protocol.encoding.FeatureLevel.SUCCESSORS;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;

/**
 * States the feature levels that no tag states: those of the data path, whose codecs are
 * hand-written, and those that depend on a value.
 *
 * <p>The switches name records only, and have no default: a new kind does not compile until it has
 * a level.
 *
 * <p>Log entries, tables and members inside a message are not examined. They hold something of a
 * level only once that level is in force, and then every node reads it.
 */
final class MessageLevels {
    private MessageLevels() {}

    static int levelOf(AdminRequest.CreateTable create) {
        return create.table().levelToCreate();
    }

    static int levelOf(AdminRequest.StartImportExport start) {
        if (!start.table().schema().vectorIndexes().isEmpty()) {
            return FeatureLevel.VECTOR_INDEXES; // An older node would create ordinary indexes.
        }
        ImportExportSpec spec = start.spec();
        return spec.path().hasExtraSlashes() || !spec.equals(spec.withoutTableKey())
                ? FeatureLevel.IMPORTS_AS_SENT
                : FIRST;
    }

    static int levelOf(SnapshotMessage.SnapshotChunk chunk) {
        return chunk.span().isPresent() ? SNAPSHOT_FILES : FIRST;
    }

    static int levelOf(Message.PartitionCall call) {
        return Math.max(call.hasDeadline() ? DEADLINES : FIRST, of(call.request()));
    }

    static int levelOf(GroupMessage message) {
        return switch (message) {
            case GroupMessage.Accept _,
                    GroupMessage.Accepted _,
                    GroupMessage.Behind _,
                    GroupMessage.PreVote _,
                    GroupMessage.PreVoteAnswer _,
                    GroupMessage.Prepare _,
                    GroupMessage.Promise _,
                    GroupMessage.Refusal _,
                    GroupMessage.Fetch _,
                    GroupMessage.Fetched _,
                    GroupMessage.Resigned _ ->
                    FIRST;
            case GroupMessage.LogLost _, GroupMessage.Readmission _ -> DISKS_REPLACED;
            case GroupMessage.Removed _, GroupMessage.Left _ -> MEMBERS_CHANGE;
            case GroupMessage.StoreEmpty _, GroupMessage.LogStart _ -> NODES_JOIN;
            case GroupMessage.LeadershipTransfer _ -> SUCCESSORS;
        };
    }

    static int levelOf(NodeMessage message) {
        return switch (message) {
            case NodeMessage.Heartbeat _, NodeMessage.HeartbeatAnswer _ -> FIRST;
        };
    }

    private static int of(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.Write write ->
                    write.blind() ? FeatureLevel.BLIND_WRITES : of(write.change());
            case PartitionRequest.WriteBatch _ -> FeatureLevel.WRITE_BATCHES;
            case PartitionRequest.Prepare prepare ->
                    prepare.change().map(MessageLevels::of).orElse(FIRST);
            case PartitionRequest.Range range when range.search().isPresent() ->
                    FeatureLevel.VECTOR_INDEXES;
            case PartitionRequest.Get _,
                    PartitionRequest.Range _,
                    PartitionRequest.Finish _,
                    PartitionRequest.ReadVersion _ ->
                    FIRST;
            case PartitionRequest.ReadItems _ -> FeatureLevel.GLOBAL_TABLES;
            case PartitionRequest.ReadChanges read when read.ofWrites() ->
                    FeatureLevel.GLOBAL_TABLES;
            case PartitionRequest.ReadChanges read ->
                    read.isPlain() ? STREAMS : FeatureLevel.WAITING_READS;
            case PartitionRequest.Expire _ -> STREAMS;
            case PartitionRequest.FindKeptChanges _ -> NODES_JOIN;
        };
    }

    private static int of(PartitionRequest.Change change) {
        if (change.isOfReplication()) {
            return FeatureLevel.GLOBAL_TABLES;
        }
        return change instanceof PartitionRequest.Change.Load ? FeatureLevel.RESTORES : FIRST;
    }

    static int levelOf(PartitionResponse response) {
        return switch (response) {
            case PartitionResponse.Page page when page.ranking().isPresent() ->
                    FeatureLevel.VECTOR_INDEXES;
            case PartitionResponse.Written written when written.changesVectors() ->
                    FeatureLevel.VECTOR_INDEXES;
            case PartitionResponse.Got _,
                    PartitionResponse.ConditionFailed _,
                    PartitionResponse.Page _,
                    PartitionResponse.Refused _,
                    PartitionResponse.Finished _,
                    PartitionResponse.Conflict _,
                    PartitionResponse.TimestampRejected _,
                    PartitionResponse.GotVersion _,
                    PartitionResponse.NotLeader _,
                    PartitionResponse.NotHere _,
                    PartitionResponse.Unavailable _,
                    PartitionResponse.Indeterminate _ ->
                    FIRST;
            case PartitionResponse.Written written ->
                    written.indexUnits().isEmpty() ? FIRST : DEADLINES;
            case PartitionResponse.BatchAnswered _ -> FeatureLevel.WRITE_BATCHES;
            case PartitionResponse.ItemsRead _ -> FeatureLevel.GLOBAL_TABLES;
            case PartitionResponse.ChangesRead page when page.hasWrites() ->
                    FeatureLevel.GLOBAL_TABLES;
            case PartitionResponse.ChangesRead page ->
                    page.withheldBytes() == 0 ? STREAMS : FeatureLevel.WAITING_READS;
            case PartitionResponse.StreamShardEnded _, PartitionResponse.KeptChanges _ ->
                    NODES_JOIN;
            case PartitionResponse.Moved _ -> SPLITS;
            case PartitionResponse.Overloaded _ -> DEADLINES;
            case PartitionResponse.OverCap over ->
                    Math.max(FeatureLevel.THROTTLING, levelOf(over.answer()));
        };
    }
}
