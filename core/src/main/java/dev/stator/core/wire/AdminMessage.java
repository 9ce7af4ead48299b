package dev.stator.core.wire;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.HistoryQuery;
import dev.stator.core.transfer.Transfer;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.generator.Fixed;
import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.generator.Tail;
import dev.stator.model.Bytes;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * What auto-admin is asked: the control plane. Only the auto-admin beside the system group's leader
 * acts.
 */
@Tag(12)
public sealed interface AdminMessage extends Message {

    @Tag(value = 1, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record AdminCall(long callId, AdminRequest request) implements AdminMessage {}

    @Tag(value = 2, since = FeatureLevel.FIRST)
    @To(Address.Role.ROUTER)
    record AdminAnswer(long callId, AdminResponse response) implements AdminMessage {}

    /**
     * A request to the control plane, checked against the API's rules but not yet against what
     * exists.
     */
    sealed interface AdminRequest extends RequestScope {
        /**
         * Makes a table.
         *
         * @param table the wanted one; its id, partitions, status and times are given by auto-admin
         * @param policy a resource-based one, in its canonical form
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

        /** Asks for the resource-based policy of a table. */
        @Tag(value = 7, since = FeatureLevel.FIRST)
        record DescribePolicy(String accountId, String tableName)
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
         * Names tables in the order of their UTF-8 bytes.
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
         * Asks for partitions: table by table, its own in the order of their keys and then those of
         * its indexes.
         *
         * @param after the group of the last one that is known; zero for the first
         */
        @Tag(value = 18, since = FeatureLevel.SPLITS)
        record ListPartitions(long after) implements AboutNodes, ReadOnly {}

        /** Asks for a heat map that reaches so far back. An empty account or table is any. */
        @Tag(value = 130, since = FeatureLevel.HEAT_MAP)
        record DescribeHeat(String accountId, String table, int seconds)
                implements AboutNodes, ReadOnly {}

        /** Asks what has become of nodes and groups lately. */
        @Tag(value = 16, since = FeatureLevel.NODES_JOIN)
        record ListEvents() implements AboutNodes, ReadOnly {}

        /** Adds an event that only one node has seen to those of the cluster. */
        @Tag(value = 26, since = FeatureLevel.HEALTH)
        record NoteEvent(String text) implements AboutNodes {}

        /** A question that each node answers for itself, whether or not its auto-admin leads. */
        sealed interface ToEachNode extends AboutNodes, ReadOnly {}

        /** A question that the watch of each process answers. No role of a node gets it. */
        sealed interface ToEachWatch extends ToEachNode {}

        /** A process of another name answers without its metrics. */
        @Tag(value = 114, since = FeatureLevel.DIAGNOSTICS)
        record DescribeDiagnostics(String node) implements ToEachWatch {}

        @Tag(value = 110, since = FeatureLevel.WATCH)
        record DescribeHistory(HistoryQuery query) implements ToEachWatch {}

        @Tag(value = 111, since = FeatureLevel.WATCH)
        record ListAlarms() implements ToEachWatch {}

        /** A question for metrics over time, which reach {@code seconds} back. */
        sealed interface AboutMetrics extends ToEachWatch {}

        @Tag(value = 112, since = FeatureLevel.METRIC_HISTORY)
        record DescribeNodeMetrics(String node, int seconds) implements AboutMetrics {}

        @Tag(value = 113, since = FeatureLevel.METRIC_HISTORY)
        record DescribeTableMetrics(String accountId, String tableName, int seconds)
                implements AboutMetrics {}

        /** Asks a node for the numbers of its replicas. */
        @Tag(value = 24, since = FeatureLevel.HEALTH)
        record CountReplicas() implements ToEachNode {}

        /**
         * Asks a node what the routers of its process have counted lately.
         *
         * @param seconds how far back
         */
        @Tag(value = 90, since = FeatureLevel.THROTTLING)
        record DescribeConsumption(
                Optional<String> accountId, Optional<String> tableName, int seconds)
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
         * Asks for the state of the archive.
         *
         * @param checksObjects whether the archivist is to begin reading all objects now
         */
        @Tag(value = 32, since = FeatureLevel.ARCHIVE)
        record DescribeArchive(boolean checksObjects)
                implements AdminRequest, ReadOnly, OfNoTable {}

        /** Marks a request that changes nothing, so a router may retry it whatever its outcome. */
        interface ReadOnly {}

        /** What is asked about the nodes of the cluster. */
        sealed interface AboutNodes extends AdminRequest, OfNoTable {}

        /** Asks for the nodes of the cluster. */
        @Tag(value = 11, since = FeatureLevel.MEMBERS_CHANGE)
        record ListNodes() implements AboutNodes, ReadOnly {}

        /**
         * Lets a node lose its replicas to others, or no more.
         *
         * @param name of the node
         */
        @Tag(value = 12, since = FeatureLevel.MEMBERS_CHANGE)
        record DrainNode(String name, boolean leaves) implements AboutNodes {}

        /** Adds a node to the cluster, or notes that one is reached elsewhere. */
        @Tag(value = 13, since = FeatureLevel.NODES_JOIN)
        record AddNode(ClusterNode node) implements AboutNodes {}

        /** Takes a node without replicas out of the cluster. */
        @Tag(value = 14, since = FeatureLevel.NODES_JOIN)
        record RemoveNode(String name) implements AboutNodes {}

        /** Lets a node that is dead lose its replicas to others at once. */
        @Tag(value = 17, since = FeatureLevel.PLACEMENT)
        record ReplaceNode(String name) implements AboutNodes {}

        /** A request about point-in-time recovery. */
        sealed interface AboutRecovery extends AdminRequest {}

        /**
         * Asks for a table's window. It is not {@link ReadOnly}, because its answer may wait for
         * the archive.
         */
        @Tag(value = 40, since = FeatureLevel.RESTORES)
        record DescribeRecovery(String accountId, String tableName)
                implements AboutRecovery, OfTable {}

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

        /** Restores any table that the archive has, for an operator. */
        @Tag(value = 43, since = FeatureLevel.RESTORES)
        record RestoreArchivedTable(
                String accountId, String tableName, String targetName, @Signed long atMillis)
                implements AboutRecovery {
            @Override
            public List<String> tableNames() {
                return List.of(tableName, targetName);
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
        sealed interface AboutTransfers extends AdminRequest {}

        /**
         * @param table the source of an export, or the table that an import creates
         */
        @Tag(value = 70, since = FeatureLevel.RESTORES)
        record StartTransfer(
                TableDescriptor table,
                String region,
                Optional<String> clientToken,
                TransferSpec spec)
                implements AboutTransfers {
            @Override
            public List<String> tableNames() {
                return List.of(table.name());
            }
        }

        /**
         * Asks for an account's transfers, the newest first.
         *
         * @param name asks for one transfer only, also of a table that is gone
         * @param beforeId only lower identifiers are listed
         */
        @Tag(value = 71, since = FeatureLevel.RESTORES)
        record ListTransfers(
                String accountId,
                TransferSpec.Kind kind,
                Optional<String> tableName,
                Optional<String> name,
                long beforeId,
                int limit)
                implements AboutTransfers, ReadOnly {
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

        /** Carries an operator's call. {@link AdminResponse.Answered} carries its answer. */
        sealed interface Forwarded extends AdminRequest, OfNoTable {
            ControlCall<?> call();
        }

        @Tag(value = 140, since = FeatureLevel.FORWARDED_CALLS)
        record ForwardedRead(ControlCall<?> call) implements Forwarded, ReadOnly {}

        @Tag(value = 141, since = FeatureLevel.FORWARDED_CALLS)
        record ForwardedWrite(ControlCall<?> call) implements Forwarded {}

        /** A request about jobs. Its answer lists them. */
        sealed interface AboutJobs extends AdminRequest, OfNoTable {}

        @Tag(value = 44, since = FeatureLevel.RESTORES)
        record ListJobs() implements AboutJobs, ReadOnly {}

        @Tag(value = 45, since = FeatureLevel.RESTORES)
        record CancelJob(long id) implements AboutJobs {}

        /**
         * Asks where an account has enabled Contributor Insights.
         *
         * @param after the {@link InsightsSummary#position} of the last entry that is known, or
         *     empty
         */
        @Tag(value = 91, since = FeatureLevel.THROTTLING)
        record ListInsights(String accountId, String after, int limit)
                implements AdminRequest, ReadOnly, OfNoTable {}

        /** Answered by {@link AdminResponse.ThrottlingInForce}. */
        @Tag(50)
        sealed interface AboutThrottling extends AdminRequest, OfNoTable {}

        @Tag(value = 0, since = FeatureLevel.THROTTLING)
        record DescribeThrottling() implements AboutThrottling, ReadOnly {}

        @Tag(value = 1, since = FeatureLevel.THROTTLING)
        record ChangeThrottling(ThrottlingChange change) implements AboutThrottling {}

        /** Asks for a stream, also of a table that is no more. */
        @Tag(value = 9, since = FeatureLevel.STREAMS)
        record DescribeStream(String accountId, StreamName stream)
                implements AdminRequest, ReadOnly, OfStream {}

        /** The same with only those partitions that some stream shards are of. */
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
         * Names streams in their order.
         *
         * @param tableName of one table only, where it is given
         * @param startAfter the streams after this one
         */
        @Tag(value = 10, since = FeatureLevel.STREAMS)
        record ListStreams(
                String accountId,
                Optional<String> tableName,
                Optional<StreamName> startAfter,
                @Signed int limit)
                implements AdminRequest, ReadOnly, OfNoTable {}
    }

    /** What auto-admin answers. */
    sealed interface AdminResponse {

        /** An encoded {@link dev.stator.core.availability.NodeHistory}. */
        @Tag(value = 110, since = FeatureLevel.WATCH)
        record History(Bytes encoded) implements AdminResponse {}

        /** The report is empty if the node that was asked for is not of this process. */
        @Tag(value = 112, since = FeatureLevel.METRIC_HISTORY)
        record NodeMetrics(Optional<ProcessReport> process, List<MetricSeries> series)
                implements AdminResponse {}

        /** A full process counts as many tables and indexes as it can. */
        @Tag(value = 113, since = FeatureLevel.METRIC_HISTORY)
        record TableMetrics(long uptimeSeconds, boolean isFull, List<MetricSeries> series)
                implements AdminResponse {}

        /** The alarms of a process that fire, and those that have ended lately. */
        @Tag(value = 111, since = FeatureLevel.WATCH)
        record Alarms(String node, List<Alarm> alarms) implements AdminResponse {
            public Alarms {
                alarms = List.copyOf(alarms);
            }
        }

        /** What a process contributes to a bug report, as text. */
        @Tag(value = 114, since = FeatureLevel.DIAGNOSTICS)
        record Diagnostics(String node, String versions, String settings, Optional<String> metrics)
                implements AdminResponse {}

        /** The setting, and the mode that follows from it on the node of auto-admin. */
        @Tag(value = 50, since = FeatureLevel.THROTTLING)
        record ThrottlingInForce(ThrottlingMode mode, ThrottlingSetting setting)
                implements AdminResponse {}

        /**
         * A table.
         *
         * @param contents what was last counted in it
         */
        @Tag(
                value = {1, 5},
                since = FeatureLevel.FIRST)
        record Table(TableDescriptor table, TableContents contents) implements AdminResponse {}

        /**
         * The resource-based policy of a table or a stream.
         *
         * @param document empty where there is none
         * @param revisionId of the last change; empty where there never was one
         */
        @Tag(value = 6, since = FeatureLevel.FIRST)
        record Policy(Optional<String> document, Optional<String> revisionId)
                implements AdminResponse {}

        @Tag(value = 2, since = FeatureLevel.FIRST)
        record TableNames(List<String> names, boolean more) implements AdminResponse {}

        @Tag(
                value = {7, 13},
                since = FeatureLevel.STREAMS)
        record Stream(StreamDescriptor stream) implements AdminResponse {}

        /**
         * A stream of a cluster whose sequence numbers name their stream shard.
         *
         * @param sinceMillis from when on they do, since 1970
         */
        @Tag(value = 16, since = FeatureLevel.NAMED_NUMBERS)
        record NamedStream(StreamDescriptor stream, long sinceMillis) implements AdminResponse {}

        /**
         * The point-in-time recovery of a table.
         *
         * @param periodDays zero where it is disabled
         */
        @Tag(value = 40, since = FeatureLevel.RESTORES)
        record Recovery(int periodDays, @Signed long earliestMillis, @Signed long latestMillis)
                implements AdminResponse {
            public static final Recovery DISABLED = new Recovery(0, 0, 0);
        }

        @Tag(value = 60, since = FeatureLevel.RESTORES)
        record ClusterPlan(ClusterRestore.Answer answer) implements AdminResponse {}

        @Tag(value = 70, since = FeatureLevel.RESTORES)
        record Transfers(List<Transfer> transfers, boolean more) implements AdminResponse {
            public Transfers {
                transfers = List.copyOf(transfers);
            }
        }

        @Tag(value = 100, since = FeatureLevel.RESTORES)
        record Backups(List<Backup> backups, boolean more) implements AdminResponse {
            public Backups {
                backups = List.copyOf(backups);
            }

            public static Backups of(Optional<Backup> backup) {
                return new Backups(backup.stream().toList(), false);
            }
        }

        /** The unfinished jobs and those that have ended lately, the oldest first. */
        @Tag(value = 41, since = FeatureLevel.RESTORES)
        record Jobs(List<Job> jobs) implements AdminResponse {
            public Jobs {
                jobs = List.copyOf(jobs);
            }
        }

        /** The tags of a stream, by their keys. */
        @Tag(value = 17, since = FeatureLevel.STREAM_RESOURCES)
        record Tags(SequencedMap<String, String> tags) implements AdminResponse {}

        @Tag(value = 8, since = FeatureLevel.STREAMS)
        record StreamNames(List<StreamName> names, boolean more) implements AdminResponse {
            public StreamNames {
                names = List.copyOf(names);
            }
        }

        /** The nodes of the cluster. */
        @Tag(
                value = {9, 14},
                since = FeatureLevel.MEMBERS_CHANGE)
        record Nodes(List<NodeReport> nodes) implements AdminResponse {
            public Nodes {
                nodes = List.copyOf(nodes);
            }
        }

        /**
         * Groups with their members.
         *
         * @param more whether there are others behind them
         */
        @Tag(value = 11, since = FeatureLevel.NODES_JOIN)
        record Groups(List<GroupReport> groups, boolean more) implements AdminResponse {
            public Groups {
                groups = List.copyOf(groups);
            }
        }

        @Tag(value = 130, since = FeatureLevel.HEAT_MAP)
        record Heat(HeatMap map) implements AdminResponse {}

        @Tag(value = 15, since = FeatureLevel.SPLITS)
        record Partitions(List<PartitionReport> partitions, boolean more) implements AdminResponse {
            public Partitions {
                partitions = List.copyOf(partitions);
            }
        }

        /** What has become of nodes and groups, the latest last. */
        @Tag(value = 12, since = FeatureLevel.NODES_JOIN)
        record Events(List<ClusterEvent> events) implements AdminResponse {
            public Events {
                events = List.copyOf(events);
            }
        }

        /**
         * The replicas of one node.
         *
         * @param whole those that have all that their role needs: of a log replica, the log
         * @param damaged those with damage, and those that have stopped
         * @param leads those that lead and hold a lease
         */
        @Tag(value = 18, since = FeatureLevel.HEALTH)
        record ReplicaCounts(int replicas, int whole, int damaged, int leads)
                implements AdminResponse {}

        /** The replicas that a node has of the groups that it was asked for. */
        @Tag(value = 19, since = FeatureLevel.HEALTH)
        record Replicas(List<ReplicaReport> replicas) implements AdminResponse {
            public Replicas {
                replicas = List.copyOf(replicas);
            }
        }

        /**
         * Answers {@link AdminRequest.DescribeScrubs}.
         *
         * @param isOn whether the feature level of the scrub is in force at the node
         */
        @Tag(value = 20, since = FeatureLevel.SCRUB)
        record Scrubs(boolean isOn, List<ScrubReport> replicas, FileReport files)
                implements AdminResponse {
            public Scrubs {
                replicas = List.copyOf(replicas);
            }
        }

        @Tag(value = 25, since = FeatureLevel.ARCHIVE)
        record Archive(ArchiveListing archive) implements AdminResponse {}

        @Tag(value = 140, since = FeatureLevel.FORWARDED_CALLS)
        record Answered(ControlCall.Answer answer) implements AdminResponse {
            /** The compiler checks that the two are a pair. */
            public static <A extends ControlCall.Answer> Answered to(
                    ControlCall<A> call, A answer) {
                return new Answered(answer);
            }
        }

        /** The node belongs to the cluster, which has these. */
        @Tag(value = 10, since = FeatureLevel.NODES_JOIN)
        record NodeAdded(NodeList nodes) implements AdminResponse {}

        /**
         * What the routers of one process have counted.
         *
         * @param process tells processes apart, since the nodes of one process give the same answer
         * @param millis the time that the counts cover
         */
        @Tag(value = 90, since = FeatureLevel.THROTTLING)
        record Consumed(@Fixed long process, int millis, List<Consumption> resources)
                implements AdminResponse {
            public Consumed {
                resources = List.copyOf(resources);
            }
        }

        /** In the order of their positions. */
        @Tag(value = 91, since = FeatureLevel.THROTTLING)
        record InsightsList(List<InsightsSummary> summaries, boolean more)
                implements AdminResponse {
            public InsightsList {
                summaries = List.copyOf(summaries);
            }
        }

        @Tag(value = 3, since = FeatureLevel.FIRST)
        record Failed(ApiError error) implements AdminResponse {}

        /** Nothing was done. */
        @Tag(value = 4, since = FeatureLevel.FIRST)
        record NotLeader(Optional<NodeId> leader) implements AdminResponse {}
    }

    /**
     * A node, and what is known of it at present.
     *
     * @param away it answers nothing
     * @param replicas that it has, or is to have
     * @param leads of so many groups
     * @param usage empty where it has not told it lately
     */
    record NodeReport(
            ClusterNode node, boolean away, int replicas, int leads, Optional<NodeUsage> usage) {}

    /**
     * A group of a partition.
     *
     * @param table its name; of the group of the cluster's own metadata it is empty
     * @param leader by name; empty where none is known
     */
    record GroupReport(long group, String table, String leader, List<MemberReport> members) {
        public GroupReport {
            members = List.copyOf(members);
        }
    }

    /**
     * A member of a group.
     *
     * @param node by name
     * @param missingEntries of the log, as the leader has told lately
     */
    record MemberReport(String node, Member.Role role, long missingEntries) {}

    /** Something that has become of nodes or groups, in words. */
    record ClusterEvent(long atMillis, String text) {}
}
