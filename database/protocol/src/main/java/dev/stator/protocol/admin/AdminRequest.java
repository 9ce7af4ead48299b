package dev.stator.protocol.admin;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.generator.Tail;
import dev.stator.generator.Transparent;
import dev.stator.model.admin.ArchiveCall;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.JobCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.BackupQuery;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.protocol.tables.TableChange;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Optional;

/**
 * A request to the control plane, checked against the API's rules but not yet against what exists.
 */
public sealed interface AdminRequest extends RequestScope {
    /**
     * Creates a table.
     *
     * @param table the requested table; auto-admin assigns its id, partitions, status and times
     * @param policy its resource-based policy, in canonical form
     */
    @Tag(
            value = {1, 6},
            since = FeatureLevel.FIRST)
    record CreateTable(
            TableDescriptor table, @Tail(since = FeatureLevel.FIRST) Optional<String> policy)
            implements AdminRequest {
        @Override
        public List<String> tableNames() {
            return List.of(table.name());
        }

        public CreateTable(TableDescriptor table) {
            this(table, Optional.empty());
        }
    }

    @Tag(value = 2, since = FeatureLevel.FIRST)
    record DescribeTable(String accountId, String tableName)
            implements AdminRequest, ReadOnly, OfTable {}

    @Tag(value = 3, since = FeatureLevel.FIRST)
    record DeleteTable(String accountId, String tableName) implements AdminRequest, OfTable {}

    @Tag(value = 4, since = FeatureLevel.FIRST)
    record UpdateTable(String accountId, String tableName, TableChange change)
            implements AdminRequest, OfTable {}

    /**
     * Changes the replicas of a global table.
     *
     * @param replicaId must match the table's, or the table is not found; empty for a regional
     *     table
     */
    @Tag(value = 150, since = FeatureLevel.GLOBAL_TABLES)
    record ChangeReplicas(
            String accountId, String tableName, String replicaId, ReplicaChange change)
            implements AdminRequest, OfTable {}

    /** Asks for the global tables of all accounts, in the order of their identifiers. */
    @Tag(value = 151, since = FeatureLevel.GLOBAL_TABLES)
    record ListGlobalTables(long afterTableId) implements AdminRequest, ReadOnly, OfNoTable {}

    /** Asks for the resource-based policy of a table. */
    @Tag(value = 7, since = FeatureLevel.FIRST)
    record DescribePolicy(String accountId, String tableName)
            implements AdminRequest, ReadOnly, OfTable {}

    /**
     * Asks for what a router needs to authorize a request: also for a table that MemDS does not
     * know since it is being created or deleted, and for the stream of a deleted table.
     *
     * @param streamLabel empty to ask about the table itself
     */
    @Tag(value = 160, since = FeatureLevel.POLICIES)
    record DescribeAccess(String accountId, String tableName, Optional<String> streamLabel)
            implements AdminRequest, ReadOnly, OfTable {}

    /**
     * Changes the resource-based policy of a table.
     *
     * @param policy in its canonical form; empty to delete it
     * @param expectedRevisionId of the policy that is to be changed, or NO_POLICY
     */
    @Tag(value = 8, since = FeatureLevel.FIRST)
    record ChangePolicy(
            String accountId,
            String tableName,
            Optional<String> policy,
            Optional<String> expectedRevisionId)
            implements AdminRequest, OfTable {}

    /**
     * Lists table names in the order of their UTF-8 bytes.
     *
     * @param startAfter the names after this one
     */
    @Tag(value = 5, since = FeatureLevel.FIRST)
    record ListTables(String accountId, Optional<String> startAfter, @Signed int limit)
            implements AdminRequest, ReadOnly, OfNoTable {}

    /**
     * Asks for groups and their members, in the order of their identities.
     *
     * @param after the groups after this one; zero for the first
     */
    @Tag(value = 15, since = FeatureLevel.NODES_JOIN)
    record ListGroups(long after, int limit) implements AboutNodes, ReadOnly {}

    /**
     * As {@link ListGroups}, but only for the system group and the groups with a member on one
     * node.
     */
    @Tag(value = 170, since = FeatureLevel.GROUPS_OF_NODE)
    record ListGroupsOf(String nodeName, long after, int limit) implements AboutNodes, ReadOnly {}

    /**
     * Lists partitions table by table: the table's own in key order, and then those of its indexes.
     *
     * @param after the group of the previous page's last partition; zero for the first page
     */
    @Tag(value = 18, since = FeatureLevel.SPLITS)
    record ListPartitions(long after) implements AboutNodes, ReadOnly {}

    /**
     * As {@link ListPartitions}, but only for the tables of one account, or of one name. An empty
     * text selects all.
     */
    @Tag(value = 175, since = FeatureLevel.PARTITIONS_OF_TABLE)
    record ListPartitionsOf(String accountId, String tableName, long after)
            implements AboutNodes, ReadOnly {}

    /** Adds an event that only one node has seen to those of the cluster. */
    @Tag(value = 26, since = FeatureLevel.HEALTH)
    record RecordEvent(String text) implements AboutNodes {}

    /** A query that each node answers for itself, whether or not its auto-admin leads. */
    sealed interface ToEachNode extends AboutNodes, ReadOnly {}

    /** A query that the monitor of each process answers. No role of a node gets it. */
    sealed interface ToEachMonitor extends ToEachNode {}

    @Tag(value = 110, since = FeatureLevel.MONITOR)
    record DescribeHistory(HistoryQuery query) implements ToEachMonitor {}

    /** Carries an operator's call to the processes. */
    @Transparent({
        MonitorCall.ListAlarms.class,
        MonitorCall.DescribeNodeMetrics.class,
        MonitorCall.DescribeTableMetrics.class,
        MonitorCall.DescribeDiagnostics.class,
        MonitorCall.ListSlowRequests.class
    })
    record ForwardedToMonitor(MonitorCall.ToProcess call) implements ToEachMonitor {}

    /** Asks a node for the numbers of its replicas. */
    @Tag(value = 24, since = FeatureLevel.HEALTH)
    record CountReplicas() implements ToEachNode {}

    /**
     * Asks a node what the routers of its process have counted recently.
     *
     * @param seconds how far back
     */
    @Tag(value = 90, since = FeatureLevel.THROTTLING)
    record DescribeConsumption(Optional<String> accountId, Optional<String> tableName, int seconds)
            implements ToEachNode {}

    /** Asks a node for its replicas of these groups. */
    @Tag(value = 25, since = FeatureLevel.HEALTH)
    record DescribeReplicas(List<GroupId> groups) implements ToEachNode {
        public DescribeReplicas {
            groups = List.copyOf(groups);
        }
    }

    /** Passes an order to a node, and asks for the scrubs of its replicas of these groups. */
    @Tag(value = 27, since = FeatureLevel.SCRUB)
    record DescribeScrubs(List<GroupId> groups, ScrubOrder order) implements ToEachNode {
        public DescribeScrubs {
            groups = List.copyOf(groups);
        }
    }

    /**
     * Marks a request that changes nothing and is answered at once, so a router retries it soon.
     */
    interface ReadOnly {}

    /** A request about the nodes of the cluster. */
    sealed interface AboutNodes extends AdminRequest, OfNoTable {}

    /** Asks for the nodes of the cluster. */
    @Tag(value = 11, since = FeatureLevel.MEMBERS_CHANGE)
    record ListNodes() implements AboutNodes, ReadOnly {}

    /** Adds a node to the cluster, or updates its address. */
    @Tag(value = 13, since = FeatureLevel.NODES_JOIN)
    record AddNode(ClusterNode node) implements AboutNodes {}

    /** A request about point-in-time recovery. */
    sealed interface AboutRecovery extends AdminRequest {}

    /**
     * Asks for a table's recovery window. It is not {@link ReadOnly}, because its answer may wait
     * for the archive.
     */
    @Tag(value = 40, since = FeatureLevel.RESTORES)
    record DescribeRecovery(String accountId, String tableName) implements AboutRecovery, OfTable {}

    /** A period of zero days disables point-in-time recovery. */
    @Tag(value = 41, since = FeatureLevel.RESTORES)
    record ChangeRecovery(String accountId, String tableName, int periodDays)
            implements AboutRecovery, OfTable {}

    /**
     * Restores a table that has point-in-time recovery.
     *
     * @param source the table as the router has found it
     * @param target as in {@link CreateTable}
     * @param atMillis empty for the latest restorable time
     */
    @Tag(value = 42, since = FeatureLevel.RESTORES)
    record RestoreTable(
            TableIdentity source, TableDescriptor target, @Signed Optional<Long> atMillis)
            implements AboutRecovery {
        @Override
        public List<String> tableNames() {
            return List.of(source.name(), target.name());
        }
    }

    /**
     * Asks for the plan of an old cluster's archive.
     *
     * @param first the number of the page's first entry
     * @param begin the keys of the entries that are to be restored now
     */
    @Tag(value = 60, since = FeatureLevel.RESTORES)
    record RestoreCluster(ClusterRestore.Query query, int first, List<String> begin)
            implements AdminRequest, OfNoTable {
        public RestoreCluster {
            begin = List.copyOf(begin);
        }
    }

    /** A request about exports or imports. Its answer lists them. */
    sealed interface AboutImportExports extends AdminRequest {}

    /**
     * @param table the source of an export, or the table that an import creates
     */
    @Tag(value = 70, since = FeatureLevel.RESTORES)
    record StartImportExport(
            TableDescriptor table,
            String region,
            Optional<String> clientToken,
            ImportExportSpec spec)
            implements AboutImportExports {
        @Override
        public List<String> tableNames() {
            return List.of(table.name());
        }
    }

    /**
     * Lists an account's imports or exports, the newest first.
     *
     * @param name selects a single one, even of a deleted table
     * @param beforeId only lower ids are listed
     */
    @Tag(value = 71, since = FeatureLevel.RESTORES)
    record ListImportExports(
            String accountId,
            ImportExportSpec.Kind kind,
            Optional<String> tableName,
            Optional<String> name,
            long beforeId,
            int limit)
            implements AboutImportExports, ReadOnly {
        @Override
        public List<String> tableNames() {
            return tableName.stream().toList();
        }
    }

    /** A request about backups. Its answer lists them, and is empty for one that is missing. */
    @Tag(100)
    sealed interface AboutBackups extends AdminRequest {}

    @Tag(value = 1, since = FeatureLevel.RESTORES)
    record CreateBackup(String accountId, String tableName, String name)
            implements AboutBackups, OfTable {}

    @Tag(value = 2, since = FeatureLevel.RESTORES)
    record DescribeBackup(Backup.Key key) implements AboutBackups, ReadOnly, OfBackup {}

    @Tag(value = 3, since = FeatureLevel.RESTORES)
    record ListBackups(String accountId, BackupQuery query)
            implements AboutBackups, ReadOnly, OfNoTable {}

    @Tag(value = 4, since = FeatureLevel.RESTORES)
    record DeleteBackup(Backup.Key key) implements AboutBackups, OfBackup {}

    /** Its answer is the new table, unless the backup is missing. */
    @Tag(value = 5, since = FeatureLevel.RESTORES)
    record RestoreBackup(Backup.Key key, TableDescriptor target) implements AboutBackups {
        @Override
        public List<String> tableNames() {
            return List.of(key.tableName(), target.name());
        }
    }

    /**
     * Carries an operator's call. The calls that are listed as {@link Transparent} are older than
     * the tags of these records, and no call is added to them.
     */
    sealed interface Forwarded extends AdminRequest, OfNoTable {
        ForwardedCall call();
    }

    @Tag(value = 140, since = FeatureLevel.FORWARDED_CALLS)
    @Transparent({
        ControlCall.ListEvents.class,
        ArchiveCall.DescribeArchive.class,
        GroupCall.DescribeHeat.class,
        JobCall.ListJobs.class
    })
    record ForwardedRead(ForwardedCall call) implements Forwarded, ReadOnly {}

    @Tag(value = 141, since = FeatureLevel.FORWARDED_CALLS)
    @Transparent({
        NodeCall.DrainNode.class,
        NodeCall.RemoveNode.class,
        NodeCall.ReplaceNode.class,
        JobCall.RestoreArchivedTable.class,
        JobCall.CancelJob.class
    })
    record ForwardedWrite(ForwardedCall call) implements Forwarded {}

    /**
     * Asks where an account has enabled Contributor Insights.
     *
     * @param after the {@link InsightsSummary#position} of the last entry that is known, or empty
     */
    @Tag(value = 91, since = FeatureLevel.THROTTLING)
    record ListInsights(String accountId, String after, int limit)
            implements AdminRequest, ReadOnly, OfNoTable {}

    /**
     * Removes one more thing that an account has, whatever protects it. The sender repeats it until
     * nothing remains. No replica in another region learns of it.
     */
    @Tag(value = 180, since = FeatureLevel.CLEARED_ACCOUNTS)
    record ClearAccount(String accountId) implements AdminRequest, OfNoTable {}

    /** Answered by {@link AdminResponse.ThrottlingInForce}. */
    @Tag(50)
    sealed interface AboutThrottling extends AdminRequest, OfNoTable {}

    @Tag(value = 0, since = FeatureLevel.THROTTLING)
    record DescribeThrottling() implements AboutThrottling, ReadOnly {}

    @Tag(value = 1, since = FeatureLevel.THROTTLING)
    record ChangeThrottling(ThrottlingChange change) implements AboutThrottling {}

    /** Describes a stream, even of a deleted table. */
    @Tag(value = 9, since = FeatureLevel.STREAMS)
    record DescribeStream(String accountId, StreamName stream)
            implements AdminRequest, ReadOnly, OfStream {}

    /** As {@link DescribeStream}, but only with the partitions of the chosen stream shards. */
    @Tag(value = 19, since = FeatureLevel.PARTITIONS_APART)
    record DescribeStreamShards(String accountId, StreamName stream, StreamShardChoice choice)
            implements AdminRequest, ReadOnly, OfStream {}

    /** A request about the tags or the resource-based policy of a stream. */
    sealed interface AboutStreamResource extends AdminRequest, OfStream {
        String accountId();
    }

    @Tag(value = 20, since = FeatureLevel.STREAM_RESOURCES)
    record ListStreamTags(String accountId, StreamName stream)
            implements AboutStreamResource, ReadOnly {}

    @Tag(value = 21, since = FeatureLevel.STREAM_RESOURCES)
    record ChangeStreamTags(String accountId, StreamName stream, TableChange.Tags change)
            implements AboutStreamResource {}

    @Tag(value = 22, since = FeatureLevel.STREAM_RESOURCES)
    record DescribeStreamPolicy(String accountId, StreamName stream)
            implements AboutStreamResource, ReadOnly {}

    /** The members are those of {@link ChangePolicy}. */
    @Tag(value = 23, since = FeatureLevel.STREAM_RESOURCES)
    record ChangeStreamPolicy(
            String accountId,
            StreamName stream,
            Optional<String> policy,
            Optional<String> expectedRevisionId)
            implements AboutStreamResource {}

    /**
     * Lists streams in the order of {@link StreamName}.
     *
     * @param tableName restricts the list to one table
     * @param startAfter the last stream of the previous page
     */
    @Tag(value = 10, since = FeatureLevel.STREAMS)
    record ListStreams(
            String accountId,
            Optional<String> tableName,
            Optional<StreamName> startAfter,
            @Signed int limit)
            implements AdminRequest, ReadOnly, OfNoTable {}
}
