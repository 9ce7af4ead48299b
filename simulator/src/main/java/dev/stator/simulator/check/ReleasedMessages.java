package dev.stator.simulator.check;

import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.ForwardedRead;
import dev.stator.protocol.admin.AdminRequest.ForwardedToMonitor;
import dev.stator.protocol.admin.AdminRequest.ForwardedWrite;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.AdminMessage;
import dev.stator.protocol.messages.CanaryMessage;
import dev.stator.protocol.messages.IndexMessage;
import dev.stator.protocol.messages.MembershipMessage;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.SnapshotMessage;
import dev.stator.protocol.messages.SplitMessage;
import dev.stator.protocol.messages.StreamRepairMessage;
import dev.stator.protocol.messages.ThrottlingMessage;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.NodeMessage;

/**
 * Lists the messages that each release reads, as its codecs have them, and independently of {@code
 * FeatureLevel}. A release never changes, so a new kind of message needs no line here. A new form
 * of an old kind needs a condition.
 */
final class ReleasedMessages {
    /** Stands for every message that no release before the newest version reads. */
    static final int UNRELEASED = 11;

    private ReleasedMessages() {}

    /** Returns the level of the earliest release that reads the message. */
    static int levelOf(Message message) {
        return switch (message) {
            case Message.Replication replication -> ofGroup(replication.message());
            case Message.PartitionCall call ->
                    Math.max(call.hasDeadline() ? 9 : 1, ofRequest(call.request()));
            case Message.PartitionAnswer answer -> ofResponse(answer.response());
            case Message.BetweenNodes(NodeMessage.Heartbeat _),
                    Message.BetweenNodes(NodeMessage.HeartbeatAnswer _) ->
                    1;
            case AdminMessage.AdminCall call -> ofRequest(call.request());
            case AdminMessage.AdminAnswer answer -> ofResponse(answer.response());
            case MetadataMessage metadata -> ofMetadata(metadata);
            case SnapshotMessage.SnapshotChunk chunk -> chunk.span().isPresent() ? 8 : 1;
            case IndexMessage.TableDefined defined -> defined.stream().isPresent() ? 8 : 1;
            case Message.HostReplica _,
                    Message.ReplicaHosted _,
                    Message.DropReplica _,
                    Message.ReplicaDropped _,
                    SnapshotMessage.ChunkAcknowledged _,
                    IndexMessage.DefineTable _,
                    IndexMessage.ApplyChanges _,
                    IndexMessage.ChangesApplied _,
                    IndexMessage.ChangesRefused _ ->
                    1;
            case Message.MessageBatch _,
                    SnapshotMessage.SnapshotOffer _,
                    SnapshotMessage.SnapshotWanted _,
                    SnapshotMessage.SnapshotRefused _,
                    SnapshotMessage.SenderBusy _,
                    IndexMessage.EndStreamShard _,
                    IndexMessage.AskLog _,
                    IndexMessage.LogEntries _,
                    IndexMessage.ListEntries _,
                    IndexMessage.EntriesListed _,
                    MembershipMessage.ChangeMembers _,
                    MembershipMessage.JoinGroup _,
                    MembershipMessage.NotifyRemoved _,
                    SplitMessage.FindingsReported _,
                    SplitMessage.SplitPartition _,
                    SplitMessage.SplitDecided _,
                    SplitMessage.HostChild _ ->
                    8;
            case Message.OrderSpool order -> order.orders().detail().isEmpty() ? 9 : 10;
            case Message.SpoolReported reported ->
                    reported.report().heldGroups().isEmpty() ? 9 : 10;
            case Message.Scrub _,
                    Message.DiskFull _,
                    ThrottlingMessage.PushThrottling _,
                    ThrottlingMessage.PeaksSeen _,
                    TokenMessage.AskTokens _,
                    TokenMessage.GrantTokens _,
                    CanaryMessage.CanaryStatus _,
                    CanaryMessage.WithdrawalVote _,
                    IndexMessage.FindEntries _,
                    SnapshotMessage.RowsWanted _,
                    SnapshotMessage.RowsFound _ ->
                    9;
            case StreamRepairMessage.RecordsWanted _,
                    StreamRepairMessage.RecordsFound _,
                    StreamRepairMessage.AskNeed _,
                    StreamRepairMessage.NeedReported _,
                    Message.CredentialsDigest _ ->
                    10;
            default -> UNRELEASED;
        };
    }

    private static int ofGroup(GroupMessage message) {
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
                    1;
            case GroupMessage.LogLost _,
                    GroupMessage.Readmission _,
                    GroupMessage.Removed _,
                    GroupMessage.Left _,
                    GroupMessage.StoreEmpty _,
                    GroupMessage.LogStart _,
                    GroupMessage.LeadershipTransfer _ ->
                    8;
            default -> UNRELEASED;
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
                    MetadataMessage.TablesApplied _,
                    MetadataMessage.ReplicasHeld _,
                    MetadataMessage.ContentsCounted _ ->
                    1;
            case MetadataMessage.PushNodes _,
                    MetadataMessage.ProgressReported _,
                    MetadataMessage.AskUsage _,
                    MetadataMessage.UsageReported _,
                    MetadataMessage.PushChunks _,
                    MetadataMessage.FindGroup _,
                    MetadataMessage.GroupFound _,
                    MetadataMessage.CompareRoutes _,
                    MetadataMessage.RoutesCompared _,
                    MetadataMessage.GroupsEnded _,
                    MetadataMessage.PushSplits _ ->
                    8;
            default -> UNRELEASED;
        };
    }

    private static int ofRequest(PartitionRequest<?> request) {
        return switch (request) {
            case PartitionRequest.Write write when write.blind() || write.isOfReplication() -> 10;
            case PartitionRequest.ReadChanges read when !read.isPlain() -> 10;
            case PartitionRequest.Range range when range.search().isPresent() -> 10;
            case PartitionRequest.Get _,
                    PartitionRequest.Write _,
                    PartitionRequest.Range _,
                    PartitionRequest.Prepare _,
                    PartitionRequest.Finish _,
                    PartitionRequest.ReadVersion _ ->
                    1;
            case PartitionRequest.ReadChanges _,
                    PartitionRequest.Expire _,
                    PartitionRequest.FindKeptChanges _ ->
                    8;
            case PartitionRequest.WriteBatch _, PartitionRequest.ReadItems _ -> 10;
            default -> UNRELEASED;
        };
    }

    private static int ofRequest(AdminRequest request) {
        return switch (request) {
            case AdminRequest.CreateTable create
                    when !create.table().schema().vectorIndexes().isEmpty() ->
                    10;
            case AdminRequest.CreateTable create ->
                    create.table().settings().stream() == null ? 1 : 8;
            case AdminRequest.UpdateTable update -> ofChange(update.change());
            case AdminRequest.DescribeTable _,
                    AdminRequest.DeleteTable _,
                    AdminRequest.ListTables _,
                    AdminRequest.DescribePolicy _,
                    AdminRequest.ChangePolicy _ ->
                    1;
            case AdminRequest.DescribeStream _,
                    AdminRequest.DescribeStreamShards _,
                    AdminRequest.ListStreams _,
                    AdminRequest.ListNodes _,
                    AdminRequest.AddNode _,
                    ForwardedWrite(NodeCall.DrainNode _),
                    ForwardedWrite(NodeCall.RemoveNode _),
                    ForwardedWrite(NodeCall.ReplaceNode _),
                    ForwardedRead(ControlCall.ListEvents _),
                    AdminRequest.ListGroups _,
                    AdminRequest.ListPartitions _ ->
                    8;
            case AdminRequest.DescribeRecovery _,
                    AdminRequest.ChangeRecovery _,
                    AdminRequest.RestoreTable _,
                    AdminRequest.RestoreCluster _,
                    AdminRequest.StartImportExport _,
                    AdminRequest.ListImportExports _,
                    AdminRequest.CreateBackup _,
                    AdminRequest.DescribeBackup _,
                    AdminRequest.ListBackups _,
                    AdminRequest.DeleteBackup _,
                    AdminRequest.RestoreBackup _,
                    AdminRequest.DescribeThrottling _,
                    AdminRequest.ChangeThrottling _,
                    AdminRequest.DescribeConsumption _,
                    AdminRequest.ListInsights _,
                    AdminRequest.ListStreamTags _,
                    AdminRequest.ChangeStreamTags _,
                    AdminRequest.DescribeStreamPolicy _,
                    AdminRequest.ChangeStreamPolicy _,
                    AdminRequest.CountReplicas _,
                    AdminRequest.DescribeReplicas _,
                    AdminRequest.RecordEvent _,
                    AdminRequest.DescribeHistory _,
                    ForwardedWrite(JobCall.RestoreArchivedTable _),
                    ForwardedWrite(JobCall.CancelJob _),
                    ForwardedRead(JobCall.ListJobs _),
                    ForwardedRead(GroupCall.DescribeHeat _),
                    ForwardedRead(ArchiveCall.DescribeArchive _),
                    ForwardedToMonitor(MonitorCall.ListAlarms _),
                    AdminRequest.DescribeScrubs _ ->
                    9;
            default -> ofRequestAfterNine(request);
        };
    }

    private static int ofRequestAfterNine(AdminRequest request) {
        return switch (request) {
            case AdminRequest.ChangeReplicas _,
                    AdminRequest.ListGlobalTables _,
                    AdminRequest.DescribeAccess _,
                    AdminRequest.ListGroupsOf _,
                    AdminRequest.ListPartitionsOf _,
                    ForwardedRead(ControlCall.ListLosses _),
                    ForwardedRead(ControlCall.ListRemarks _),
                    ForwardedWrite(ControlCall.AcceptLoss _),
                    ForwardedToMonitor(MonitorCall.DescribeDiagnostics _),
                    ForwardedToMonitor(MonitorCall.DescribeNodeMetrics _),
                    ForwardedToMonitor(MonitorCall.DescribeTableMetrics _) ->
                    10;
            default -> UNRELEASED;
        };
    }

    private static int ofChange(TableChange change) {
        return switch (change) {
            case TableChange.Capacity _,
                    TableChange.WarmCapacity _,
                    TableChange.IndexLimits _,
                    TableChange.DeletionProtection _,
                    TableChange.StorageClass _,
                    TableChange.EncryptionKey _,
                    TableChange.AddIndex _,
                    TableChange.DropIndex _,
                    TableChange.IndexAndMore _,
                    TableChange.Tags _ ->
                    1;
            case TableChange.StreamSetting _, TableChange.ExpirySetting _ -> 8;
            case TableChange.InsightsSetting _ -> 9;
            case TableChange.DisassociationProtection _,
                    TableChange.AddVectorIndex _,
                    TableChange.DropVectorIndex _ ->
                    10;
            default -> UNRELEASED;
        };
    }

    private static int ofResponse(PartitionResponse response) {
        return switch (response) {
            case PartitionResponse.Page page when page.ranking().isPresent() -> 10;
            case PartitionResponse.Written written when written.changesVectors() -> 10;
            case PartitionResponse.Written written -> written.indexUnits().isEmpty() ? 1 : 9;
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
                    1;
            case PartitionResponse.ChangesRead page
                    when page.withheldBytes() > 0 || page.hasWrites() ->
                    10;
            case PartitionResponse.ChangesRead _,
                    PartitionResponse.StreamShardEnded _,
                    PartitionResponse.KeptChanges _,
                    PartitionResponse.Moved _ ->
                    8;
            case PartitionResponse.Overloaded _, PartitionResponse.OverCap _ -> 9;
            case PartitionResponse.ItemsRead _, PartitionResponse.BatchAnswered _ -> 10;
            default -> UNRELEASED;
        };
    }

    private static int ofResponse(AdminResponse response) {
        return switch (response) {
            case AdminResponse.Replicas(var reports)
                    when reports.stream()
                            .anyMatch(report ->
                                    report.content() == ReplicaReport.Content.LACKS_RECORDS) ->
                    10;
            case AdminResponse.Table _,
                    AdminResponse.TableNames _,
                    AdminResponse.Policy _,
                    AdminResponse.Failed _,
                    AdminResponse.NotLeader _ ->
                    1;
            case AdminResponse.Stream _,
                    AdminResponse.StreamNames _,
                    AdminResponse.Nodes _,
                    AdminResponse.NodeAdded _,
                    AdminResponse.Groups _,
                    AdminResponse.Answered(ControlCall.Events _),
                    AdminResponse.Partitions _ ->
                    8;
            case AdminResponse.Consumed _,
                    AdminResponse.InsightsList _,
                    AdminResponse.Heat _,
                    AdminResponse.Recovery _,
                    AdminResponse.ClusterPlan _,
                    AdminResponse.Jobs _,
                    AdminResponse.ThrottlingInForce _,
                    AdminResponse.ImportExports _,
                    AdminResponse.Backups _,
                    AdminResponse.NamedStream _,
                    AdminResponse.Tags _,
                    AdminResponse.ReplicaCounts _,
                    AdminResponse.Replicas _,
                    AdminResponse.Archive _,
                    AdminResponse.History _,
                    AdminResponse.Alarms _,
                    AdminResponse.Scrubs _ ->
                    9;
            case AdminResponse.NodeMetrics _,
                    AdminResponse.TableMetrics _,
                    AdminResponse.Diagnostics _,
                    AdminResponse.Access _,
                    AdminResponse.IsGlobal _,
                    AdminResponse.GlobalTables _,
                    AdminResponse.Answered(ControlCall.LossListing _),
                    AdminResponse.Answered(ControlCall.Remarks _) ->
                    10;
            default -> UNRELEASED;
        };
    }
}
