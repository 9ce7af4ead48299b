package dev.stator.core.wire;

import static dev.stator.core.wire.FeatureLevel.BUNDLES;
import static dev.stator.core.wire.FeatureLevel.DEADLINES;
import static dev.stator.core.wire.FeatureLevel.DISKS_REPLACED;
import static dev.stator.core.wire.FeatureLevel.FIRST;
import static dev.stator.core.wire.FeatureLevel.GROUPS_END;
import static dev.stator.core.wire.FeatureLevel.HEALTH;
import static dev.stator.core.wire.FeatureLevel.MEMBERS_CHANGE;
import static dev.stator.core.wire.FeatureLevel.NAMED_NUMBERS;
import static dev.stator.core.wire.FeatureLevel.NODES_JOIN;
import static dev.stator.core.wire.FeatureLevel.PARTITIONS_APART;
import static dev.stator.core.wire.FeatureLevel.PLACEMENT;
import static dev.stator.core.wire.FeatureLevel.RECORDS_IN_LOG;
import static dev.stator.core.wire.FeatureLevel.REPAIRS;
import static dev.stator.core.wire.FeatureLevel.SHARED_PACE;
import static dev.stator.core.wire.FeatureLevel.SNAPSHOT_FILES;
import static dev.stator.core.wire.FeatureLevel.SPLITS;
import static dev.stator.core.wire.FeatureLevel.SPLITS_ANNOUNCED;
import static dev.stator.core.wire.FeatureLevel.STREAMS;
import static dev.stator.core.wire.FeatureLevel.STREAM_RESOURCES;
import static dev.stator.core.wire.FeatureLevel.SUCCESSORS;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.AdminMessage.TableChange;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;

/**
 * States the feature level that brought each kind of message.
 *
 * <p>The switches name records only, and have no default: a new kind does not compile until it has
 * a level. A new form of an old kind needs a condition of its own.
 *
 * <p>Log entries, tables and members inside a message are not examined. They hold something of a
 * level only once that level is in force, and then every node reads it.
 */
final class MessageLevels {
    private MessageLevels() {}

    static int of(Message message) {
        return switch (message) {
            case Message.Replication replication -> of(replication.message());
            case Message.PartitionCall call ->
                    Math.max(call.hasDeadline() ? DEADLINES : FIRST, of(call.request()));
            case Message.PartitionAnswer answer -> of(answer.response());
            case Message.BetweenNodes between -> of(between.message());
            case MetadataMessage metadata -> ofMetadata(metadata);
            case IndexMessage index -> ofIndex(index);
            case SnapshotMessage snapshot -> ofSnapshot(snapshot);
            case Message.Scrub scrub -> ofScrub(scrub.message());
            case AdminMessage.AdminCall call -> of(call.request());
            case AdminMessage.AdminAnswer answer -> of(answer.response());
            case Message.HostReplica _,
                    Message.ReplicaHosted _,
                    Message.DropReplica _,
                    Message.ReplicaDropped _ ->
                    FIRST;
            case MembershipMessage.ChangeMembers _,
                    MembershipMessage.JoinGroup _,
                    MembershipMessage.TellRemoved _ ->
                    MEMBERS_CHANGE;
            case SplitMessage.FindingsTold _,
                    SplitMessage.SplitPartition _,
                    SplitMessage.SplitDecided _,
                    SplitMessage.HostChild _ ->
                    SPLITS;
            case Message.OrderSpool order ->
                    order.orders().folded().isEmpty()
                            ? FeatureLevel.ARCHIVE
                            : FeatureLevel.HELD_COPIES;
            case Message.SpoolReported told ->
                    told.report().heldGroups().isEmpty()
                            ? FeatureLevel.ARCHIVE
                            : FeatureLevel.HELD_COPIES;
            case ThrottlingMessage.PushThrottling _, ThrottlingMessage.PeaksSeen _ ->
                    FeatureLevel.THROTTLING;
            case TokenMessage.AskTokens _, TokenMessage.GrantTokens _ -> FeatureLevel.THROTTLING;
            case CanaryMessage.Presence _, CanaryMessage.Objection _ -> FeatureLevel.CANARIES;
            case Message.DiskFull _ -> FeatureLevel.FULL_DISKS;
            case Message.Bundle _ -> BUNDLES;
        };
    }

    private static int of(GroupMessage message) {
        return switch (message) {
            case GroupMessage.Accept _,
                    GroupMessage.Accepted _,
                    GroupMessage.Behind _,
                    GroupMessage.Inquiry _,
                    GroupMessage.InquiryAnswer _,
                    GroupMessage.Prepare _,
                    GroupMessage.Promise _,
                    GroupMessage.Refusal _,
                    GroupMessage.Fetch _,
                    GroupMessage.Fetched _,
                    GroupMessage.Resigned _ ->
                    FIRST;
            case GroupMessage.LogLost _, GroupMessage.Readmission _ -> DISKS_REPLACED;
            case GroupMessage.Removed _, GroupMessage.Left _ -> MEMBERS_CHANGE;
            case GroupMessage.Unfilled _, GroupMessage.LogStart _ -> NODES_JOIN;
            case GroupMessage.HandedOver _ -> SUCCESSORS;
        };
    }

    private static int of(NodeMessage message) {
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
            case PartitionRequest.Get _,
                    PartitionRequest.Range _,
                    PartitionRequest.Finish _,
                    PartitionRequest.ReadVersion _ ->
                    FIRST;
            case PartitionRequest.ReadChanges _, PartitionRequest.Expire _ -> STREAMS;
            case PartitionRequest.FindKeptChanges _ -> NODES_JOIN;
        };
    }

    private static int of(PartitionRequest.Change change) {
        return change instanceof PartitionRequest.Change.Load ? FeatureLevel.RESTORES : FIRST;
    }

    private static int of(PartitionResponse response) {
        return switch (response) {
            case PartitionResponse.Got _,
                    PartitionResponse.ConditionFailed _,
                    PartitionResponse.Page _,
                    PartitionResponse.Refused _,
                    PartitionResponse.Finished _,
                    PartitionResponse.Conflict _,
                    PartitionResponse.Untimely _,
                    PartitionResponse.GotVersion _,
                    PartitionResponse.NotLeader _,
                    PartitionResponse.NotHere _,
                    PartitionResponse.Unavailable _,
                    PartitionResponse.Indeterminate _ ->
                    FIRST;
            case PartitionResponse.Written written ->
                    written.indexUnits().isEmpty() ? FIRST : DEADLINES;
            case PartitionResponse.BatchAnswered _ -> FeatureLevel.WRITE_BATCHES;
            case PartitionResponse.ChangesRead _ -> STREAMS;
            case PartitionResponse.StreamShardEnded _, PartitionResponse.KeptChanges _ ->
                    NODES_JOIN;
            case PartitionResponse.Moved _ -> SPLITS;
            case PartitionResponse.Overloaded _ -> DEADLINES;
            case PartitionResponse.OverCap _ -> FeatureLevel.THROTTLING;
        };
    }

    private static int ofMetadata(MetadataMessage message) {
        return switch (message) {
            case MetadataMessage.FindTable _,
                    MetadataMessage.TableFound _,
                    MetadataMessage.FindPartition _,
                    MetadataMessage.PartitionFound _,
                    MetadataMessage.PushRoutes _,
                    MetadataMessage.PushTables _,
                    MetadataMessage.TablesTaken _,
                    MetadataMessage.ReplicasHeld _,
                    MetadataMessage.ContentsCounted _ ->
                    FIRST;
            case MetadataMessage.PushNodes _, MetadataMessage.ProgressTold _ -> NODES_JOIN;
            case MetadataMessage.AskUsage _, MetadataMessage.UsageTold _ -> PLACEMENT;
            case MetadataMessage.PushPieces _,
                    MetadataMessage.FindGroup _,
                    MetadataMessage.GroupFound _,
                    MetadataMessage.CompareRoutes _,
                    MetadataMessage.RoutesCompared _ ->
                    PARTITIONS_APART;
            case MetadataMessage.GroupsEnded _ -> GROUPS_END;
            case MetadataMessage.PushSplits _ -> SPLITS_ANNOUNCED;
        };
    }

    private static int ofIndex(IndexMessage message) {
        return switch (message) {
            case IndexMessage.DefineTable _,
                    IndexMessage.TakeChanges _,
                    IndexMessage.ChangesTaken _,
                    IndexMessage.ChangesNotTaken _ ->
                    FIRST;
            case IndexMessage.TableDefined defined ->
                    defined.stream().isPresent() ? STREAMS : FIRST;
            case IndexMessage.EndStreamShard _ -> NODES_JOIN;
            case IndexMessage.AskLog _,
                    IndexMessage.LogTold _,
                    IndexMessage.ListEntries _,
                    IndexMessage.EntriesListed _ ->
                    RECORDS_IN_LOG;
            case IndexMessage.FindEntries _ -> FeatureLevel.SCRUB;
        };
    }

    private static int ofSnapshot(SnapshotMessage message) {
        return switch (message) {
            case SnapshotMessage.SnapshotTaken _ -> FIRST;
            case SnapshotMessage.SnapshotChunk chunk ->
                    chunk.span().isPresent() ? SNAPSHOT_FILES : FIRST;
            case SnapshotMessage.SnapshotOffer _, SnapshotMessage.SnapshotWanted _ ->
                    SNAPSHOT_FILES;
            case SnapshotMessage.SenderBusy _ -> SHARED_PACE;
            case SnapshotMessage.SnapshotRefused _ -> SPLITS;
            case SnapshotMessage.RowsWanted _, SnapshotMessage.RowsFound _ -> REPAIRS;
        };
    }

    private static int ofScrub(ScrubMessage message) {
        return switch (message) {
            case ScrubMessage.DigestWanted _,
                    ScrubMessage.DigestFound _,
                    ScrubMessage.NoDigest _,
                    ScrubMessage.HealWanted _,
                    ScrubMessage.HealEnded _ ->
                    FeatureLevel.SCRUB;
        };
    }

    private static int of(AdminRequest request) {
        return switch (request) {
            case AdminRequest.CreateTable create ->
                    create.table().settings().stream() == null ? FIRST : STREAMS;
            case AdminRequest.UpdateTable update -> of(update.change());
            case AdminRequest.DescribeTable _,
                    AdminRequest.DeleteTable _,
                    AdminRequest.ListTables _,
                    AdminRequest.DescribePolicy _,
                    AdminRequest.ChangePolicy _ ->
                    FIRST;
            case AdminRequest.DescribeStream _, AdminRequest.ListStreams _ -> STREAMS;
            case AdminRequest.ListNodes _, AdminRequest.DrainNode _ -> MEMBERS_CHANGE;
            case AdminRequest.AddNode _,
                    AdminRequest.RemoveNode _,
                    AdminRequest.ListGroups _,
                    AdminRequest.ListEvents _ ->
                    NODES_JOIN;
            case AdminRequest.ReplaceNode _ -> PLACEMENT;
            case AdminRequest.StartTransfer(var _, var _, var _, var spec) ->
                    spec.path().hasSpareSlashes() || !spec.equals(spec.withoutTableKey())
                            ? FeatureLevel.TRANSFERS_AS_SENT
                            : FeatureLevel.RESTORES;
            case AdminRequest.DescribeRecovery _,
                    AdminRequest.ChangeRecovery _,
                    AdminRequest.RestoreTable _,
                    AdminRequest.RestoreArchivedTable _,
                    AdminRequest.RestoreCluster _,
                    AdminRequest.ListJobs _,
                    AdminRequest.ListTransfers _,
                    AdminRequest.CreateBackup _,
                    AdminRequest.DescribeBackup _,
                    AdminRequest.ListBackups _,
                    AdminRequest.DeleteBackup _,
                    AdminRequest.RestoreBackup _,
                    AdminRequest.CancelJob _ ->
                    FeatureLevel.RESTORES;
            case AdminRequest.DescribeThrottling _, AdminRequest.ChangeThrottling _ ->
                    FeatureLevel.THROTTLING;
            case AdminRequest.DescribeConsumption _, AdminRequest.ListInsights _ ->
                    FeatureLevel.THROTTLING;
            case AdminRequest.DescribeHeat _ -> FeatureLevel.HEAT_MAP;
            case AdminRequest.ListPartitions _ -> SPLITS;
            case AdminRequest.DescribeStreamShards _ -> PARTITIONS_APART;
            case AdminRequest.ListStreamTags _,
                    AdminRequest.ChangeStreamTags _,
                    AdminRequest.DescribeStreamPolicy _,
                    AdminRequest.ChangeStreamPolicy _ ->
                    STREAM_RESOURCES;
            case AdminRequest.CountReplicas _,
                    AdminRequest.DescribeReplicas _,
                    AdminRequest.NoteEvent _ ->
                    HEALTH;
            case AdminRequest.ListLosses _, AdminRequest.AcceptLoss _ -> FeatureLevel.LOSSES;
            case AdminRequest.DescribeArchive _ -> FeatureLevel.ARCHIVE;
            case AdminRequest.DescribeHistory _, AdminRequest.ListAlarms _ -> FeatureLevel.WATCH;
            case AdminRequest.DescribeScrubs _ -> FeatureLevel.SCRUB;
        };
    }

    private static int of(TableChange change) {
        return switch (change) {
            case TableChange.Capacity _,
                    TableChange.Warmth _,
                    TableChange.IndexLimits _,
                    TableChange.DeletionProtection _,
                    TableChange.StorageClass _,
                    TableChange.EncryptionKey _,
                    TableChange.AddIndex _,
                    TableChange.DropIndex _,
                    TableChange.Tags _ ->
                    FIRST;
            case TableChange.InsightsSetting _ -> FeatureLevel.THROTTLING;
            case TableChange.IndexAndMore both -> Math.max(of(both.index()), of(both.more()));
            case TableChange.StreamSetting _, TableChange.ExpirySetting _ -> STREAMS;
        };
    }

    private static int of(AdminResponse response) {
        return switch (response) {
            case AdminResponse.Table _,
                    AdminResponse.TableNames _,
                    AdminResponse.Policy _,
                    AdminResponse.Failed _,
                    AdminResponse.NotLeader _ ->
                    FIRST;
            case AdminResponse.Stream _, AdminResponse.StreamNames _ -> STREAMS;
            case AdminResponse.Consumed _, AdminResponse.InsightsList _ -> FeatureLevel.THROTTLING;
            case AdminResponse.Nodes _ -> MEMBERS_CHANGE;
            case AdminResponse.NodeAdded _, AdminResponse.Groups _, AdminResponse.Events _ ->
                    NODES_JOIN;
            case AdminResponse.Heat _ -> FeatureLevel.HEAT_MAP;
            case AdminResponse.Partitions _ -> SPLITS;
            case AdminResponse.Recovery _, AdminResponse.ClusterPlan _, AdminResponse.Jobs _ ->
                    FeatureLevel.RESTORES;
            case AdminResponse.ThrottlingInForce _ -> FeatureLevel.THROTTLING;
            case AdminResponse.Transfers _ -> FeatureLevel.RESTORES;
            case AdminResponse.Backups told ->
                    told.backups().stream()
                                    .anyMatch(backup ->
                                            backup.isLost()
                                                    || backup.state() instanceof Backup.GivenUp)
                            ? FeatureLevel.LOSSES
                            : FeatureLevel.RESTORES;
            case AdminResponse.Losses _ -> FeatureLevel.LOSSES;
            case AdminResponse.NamedStream _ -> NAMED_NUMBERS;
            case AdminResponse.Tags _ -> STREAM_RESOURCES;
            case AdminResponse.ReplicaCounts _, AdminResponse.Replicas _ -> HEALTH;
            case AdminResponse.Archive(ArchiveListing listing) ->
                    listing.status().stream()
                                    .flatMap(status -> status.findings().stream())
                                    .map(ArchiveStatus.Finding::kind)
                                    .anyMatch(kind ->
                                            kind == ArchiveStatus.Finding.Kind.COPY
                                                    || kind
                                                            == ArchiveStatus.Finding.Kind
                                                                    .STORE_UNFIT)
                            ? FeatureLevel.MANIFESTS_2
                            : FeatureLevel.ARCHIVE;
            case AdminResponse.History _, AdminResponse.Alarms _ -> FeatureLevel.WATCH;
            case AdminResponse.Scrubs _ -> FeatureLevel.SCRUB;
        };
    }
}
