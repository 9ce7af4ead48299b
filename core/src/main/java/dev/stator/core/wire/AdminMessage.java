package dev.stator.core.wire;

import dev.stator.core.alarms.Alarm;
import dev.stator.core.availability.HistoryQuery;
import dev.stator.core.transfer.Transfer;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.model.Bytes;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.Insights;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.ThroughputLimits;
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
public sealed interface AdminMessage extends Message {

    record AdminCall(long callId, AdminRequest request) implements AdminMessage {}

    record AdminAnswer(long callId, AdminResponse response) implements AdminMessage {}

    /**
     * A request to the control plane, checked against the API's rules but not yet against what
     * exists.
     */
    sealed interface AdminRequest {
        /**
         * Makes a table.
         *
         * @param table the wanted one; its id, partitions, status and times are given by auto-admin
         * @param policy a resource-based one, in its canonical form
         */
        record CreateTable(TableDescriptor table, Optional<String> policy) implements AdminRequest {
            public CreateTable(TableDescriptor table) {
                this(table, Optional.empty());
            }
        }

        record DescribeTable(String accountId, String tableName)
                implements AdminRequest, ReadOnly {}

        record DeleteTable(String accountId, String tableName) implements AdminRequest {}

        record UpdateTable(String accountId, String tableName, TableChange change)
                implements AdminRequest {}

        /** Asks for the resource-based policy of a table. */
        record DescribePolicy(String accountId, String tableName)
                implements AdminRequest, ReadOnly {}

        /**
         * Changes the resource-based policy of a table.
         *
         * @param policy in its canonical form; empty to delete it
         * @param expectedRevisionId of the policy that is to be changed, or NO_POLICY
         */
        record ChangePolicy(
                String accountId,
                String tableName,
                Optional<String> policy,
                Optional<String> expectedRevisionId)
                implements AdminRequest {}

        /**
         * Names tables in the order of their UTF-8 bytes.
         *
         * @param startAfter the names after this one
         */
        record ListTables(String accountId, Optional<String> startAfter, int limit)
                implements AdminRequest, ReadOnly {}

        /**
         * Asks for groups and their members, in the order of their identities.
         *
         * @param after the groups after this one; zero for the first
         */
        record ListGroups(long after, int limit) implements AboutNodes, ReadOnly {}

        /**
         * Asks for partitions: table by table, its own in the order of their keys and then those of
         * its indexes.
         *
         * @param after the group of the last one that is known; zero for the first
         */
        record ListPartitions(long after) implements AboutNodes, ReadOnly {}

        /** Asks for a heat map that reaches so far back. An empty account or table is any. */
        record DescribeHeat(String accountId, String table, int seconds)
                implements AboutNodes, ReadOnly {}

        /** Asks what has become of nodes and groups lately. */
        record ListEvents() implements AboutNodes, ReadOnly {}

        /** Adds an event that only one node has seen to those of the cluster. */
        record NoteEvent(String text) implements AboutNodes {}

        /** A question that each node answers for itself, whether or not its auto-admin leads. */
        sealed interface ToEachNode extends AboutNodes, ReadOnly {}

        /** A question that the watch of each process answers. No role of a node gets it. */
        sealed interface ToEachWatch extends ToEachNode {}

        record DescribeHistory(HistoryQuery query) implements ToEachWatch {}

        record ListAlarms() implements ToEachWatch {}

        /** Asks a node for the numbers of its replicas. */
        record CountReplicas() implements ToEachNode {}

        /**
         * Asks a node what the routers of its process have counted lately.
         *
         * @param seconds how far back
         */
        record DescribeConsumption(
                Optional<String> accountId, Optional<String> tableName, int seconds)
                implements ToEachNode {}

        /** Asks a node for its replicas of these groups. */
        record DescribeReplicas(List<GroupId> groups) implements ToEachNode {
            public DescribeReplicas {
                groups = List.copyOf(groups);
            }
        }

        /** Passes an order to a node, and asks for the scrubs of its replicas of these groups. */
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
        record DescribeArchive(boolean checksObjects) implements AdminRequest, ReadOnly {}

        /** Marks a request that changes nothing, so a router may retry it whatever its outcome. */
        interface ReadOnly {}

        /** What is asked about the nodes of the cluster. */
        sealed interface AboutNodes extends AdminRequest {}

        /** Asks for the nodes of the cluster. */
        record ListNodes() implements AboutNodes, ReadOnly {}

        /**
         * Lets a node lose its replicas to others, or no more.
         *
         * @param name of the node
         */
        record DrainNode(String name, boolean leaves) implements AboutNodes {}

        /** Adds a node to the cluster, or notes that one is reached elsewhere. */
        record AddNode(ClusterNode node) implements AboutNodes {}

        /** Takes a node without replicas out of the cluster. */
        record RemoveNode(String name) implements AboutNodes {}

        /** Lets a node that is dead lose its replicas to others at once. */
        record ReplaceNode(String name) implements AboutNodes {}

        /** A request about point-in-time recovery. */
        sealed interface AboutRecovery extends AdminRequest {}

        /**
         * Asks for a table's window. It is not {@link ReadOnly}, because its answer may wait for
         * the archive.
         */
        record DescribeRecovery(String accountId, String tableName) implements AboutRecovery {}

        /**
         * @param periodDays zero disables point-in-time recovery
         */
        record ChangeRecovery(String accountId, String tableName, int periodDays)
                implements AboutRecovery {}

        /**
         * Restores a table that has point-in-time recovery.
         *
         * @param source the table as the router has found it
         * @param target as in {@link CreateTable}
         * @param atMillis empty for the latest restorable time
         */
        record RestoreTable(TableIdentity source, TableDescriptor target, Optional<Long> atMillis)
                implements AboutRecovery {}

        /** Restores any table that the archive has, for an operator. */
        record RestoreArchivedTable(
                String accountId, String tableName, String targetName, long atMillis)
                implements AboutRecovery {}

        /**
         * Asks for the plan of an old cluster's archive.
         *
         * @param first the number of the page's first entry
         * @param begin the keys of the entries that are to be restored now
         */
        record RestoreCluster(ClusterRestore.Query query, int first, List<String> begin)
                implements AdminRequest {
            public RestoreCluster {
                begin = List.copyOf(begin);
            }
        }

        /** A request about exports or imports. Its answer lists them. */
        sealed interface AboutTransfers extends AdminRequest {}

        /**
         * @param table the source of an export, or the table that an import creates
         */
        record StartTransfer(
                TableDescriptor table,
                String region,
                Optional<String> clientToken,
                TransferSpec spec)
                implements AboutTransfers {}

        /**
         * Asks for an account's transfers, the newest first.
         *
         * @param name asks for one transfer only, also of a table that is gone
         * @param beforeId only lower identifiers are listed
         */
        record ListTransfers(
                String accountId,
                TransferSpec.Kind kind,
                Optional<String> tableName,
                Optional<String> name,
                long beforeId,
                int limit)
                implements AboutTransfers, ReadOnly {}

        /** A request about backups. Its answer lists them, and is empty for one that is missing. */
        sealed interface AboutBackups extends AdminRequest {}

        record CreateBackup(String accountId, String tableName, String name)
                implements AboutBackups {}

        record DescribeBackup(Backup.Key key) implements AboutBackups, ReadOnly {}

        record ListBackups(String accountId, BackupQuery query) implements AboutBackups, ReadOnly {}

        record DeleteBackup(Backup.Key key) implements AboutBackups {}

        /** Its answer is the new table, unless the backup is missing. */
        record RestoreBackup(Backup.Key key, TableDescriptor target) implements AboutBackups {}

        /** Asks what is lost, in all accounts. */
        record ListLosses(int limit) implements AboutBackups, ReadOnly {}

        /**
         * Gives up what has this {@link LossListing.Loss#id}. Its answer counts the losses that
         * remain.
         */
        record AcceptLoss(String id) implements AboutBackups {}

        /** A request about jobs. Its answer lists them. */
        sealed interface AboutJobs extends AdminRequest {}

        record ListJobs() implements AboutJobs, ReadOnly {}

        record CancelJob(long id) implements AboutJobs {}

        /**
         * Asks where an account has enabled Contributor Insights.
         *
         * @param after the {@link InsightsSummary#position} of the last entry that is known, or
         *     empty
         */
        record ListInsights(String accountId, String after, int limit)
                implements AdminRequest, ReadOnly {}

        /** Answered by {@link AdminResponse.ThrottlingInForce}. */
        sealed interface AboutThrottling extends AdminRequest {}

        record DescribeThrottling() implements AboutThrottling, ReadOnly {}

        record ChangeThrottling(ThrottlingChange change) implements AboutThrottling {}

        /** Asks for a stream, also of a table that is no more. */
        record DescribeStream(String accountId, StreamName stream)
                implements AdminRequest, ReadOnly {}

        /** The same with only those partitions that some stream shards are of. */
        record DescribeStreamShards(String accountId, StreamName stream, StreamShardChoice choice)
                implements AdminRequest, ReadOnly {}

        /** A request about the tags or the resource-based policy of a stream. */
        sealed interface AboutStreamResource extends AdminRequest {
            String accountId();

            StreamName stream();
        }

        record ListStreamTags(String accountId, StreamName stream)
                implements AboutStreamResource, ReadOnly {}

        record ChangeStreamTags(String accountId, StreamName stream, TableChange.Tags change)
                implements AboutStreamResource {}

        record DescribeStreamPolicy(String accountId, StreamName stream)
                implements AboutStreamResource, ReadOnly {}

        /** The members are those of {@link ChangePolicy}. */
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
        record ListStreams(
                String accountId,
                Optional<String> tableName,
                Optional<StreamName> startAfter,
                int limit)
                implements AdminRequest, ReadOnly {}
    }

    /** What may be changed about a table; a request changes one kind of thing at a time. */
    sealed interface TableChange {

        /**
         * Mode and throughput, of the table and of its global secondary indexes.
         *
         * @param limits a member of -1 removes that limit
         * @param indexes what is wanted of indexes, by their names
         */
        record Capacity(
                Optional<BillingMode> mode,
                Optional<ProvisionedThroughput> throughput,
                Optional<ThroughputLimits> limits,
                SequencedMap<String, ProvisionedThroughput> indexes)
                implements ThroughputChange {}

        /**
         * What can be served at once, which only rises. Units of 0 leave what there is.
         *
         * @param indexes what is wanted of indexes, by their names
         */
        record Warmth(
                ProvisionedThroughput table, SequencedMap<String, ProvisionedThroughput> indexes)
                implements TableChange {}

        /**
         * Limits of on-demand indexes, by the names of the indexes.
         *
         * @param indexes a member of -1 removes that limit
         */
        record IndexLimits(SequencedMap<String, ThroughputLimits> indexes)
                implements ThroughputChange {}

        record DeletionProtection(boolean enabled) implements TableChange {}

        record StorageClass(TableClass tableClass) implements TableChange {}

        /**
         * Enables a stream, or disables that which there is.
         *
         * @param viewType empty to disable it
         */
        record StreamSetting(Optional<StreamViewType> viewType) implements TableChange {}

        /**
         * Lets items expire, or no more.
         *
         * @param attributeName that holds the time
         */
        record ExpirySetting(boolean enabled, String attributeName) implements TableChange {}

        /**
         * Enables Contributor Insights, or disables it if there is no mode.
         *
         * @param indexName of a global index, or {@link Insights#OF_TABLE}
         */
        record InsightsSetting(String indexName, Optional<Insights.Mode> mode)
                implements TableChange {}

        /**
         * Another key for the encryption at rest.
         *
         * @param keyArn empty for the service's own
         * @param isNamedByArn whether the request said it so, and not by an alias or by nothing
         */
        record EncryptionKey(Optional<String> keyArn, boolean isNamedByArn)
                implements TableChange {}

        /**
         * @param definitions the types of the attributes that are keys of the index
         */
        record AddIndex(SecondaryIndex.Global index, SequencedMap<String, ScalarType> definitions)
                implements IndexChange {}

        record DropIndex(String indexName) implements IndexChange {}

        /**
         * An index is made or dropped, and the mode or the throughput of others changes with it.
         */
        record IndexAndMore(IndexChange index, ThroughputChange more) implements TableChange {}

        /** What is made or dropped while the table is in use, one at a time. */
        sealed interface IndexChange extends TableChange {}

        /** What may change together with that. */
        sealed interface ThroughputChange extends TableChange {}

        /** Sets tags and removes tags; a table has fifty at most. */
        record Tags(SequencedMap<String, String> set, List<String> removed)
                implements TableChange {}
    }

    /** What auto-admin answers. */
    sealed interface AdminResponse {
        /** Answers {@link AdminRequest.ToEachWatch}. */
        sealed interface OfWatch extends AdminResponse {}

        /** An encoded {@link dev.stator.core.availability.NodeHistory}. */
        record History(Bytes encoded) implements OfWatch {}

        /** The alarms of a process that fire, and those that have ended lately. */
        record Alarms(String node, List<Alarm> alarms) implements OfWatch {
            public Alarms {
                alarms = List.copyOf(alarms);
            }
        }

        /** The setting, and the mode that follows from it on the node of auto-admin. */
        record ThrottlingInForce(ThrottlingMode mode, ThrottlingSetting setting)
                implements AdminResponse {}

        /**
         * A table.
         *
         * @param contents what was last counted in it
         */
        record Table(TableDescriptor table, TableContents contents) implements AdminResponse {}

        /**
         * The resource-based policy of a table or a stream.
         *
         * @param document empty where there is none
         * @param revisionId of the last change; empty where there never was one
         */
        record Policy(Optional<String> document, Optional<String> revisionId)
                implements AdminResponse {}

        record TableNames(List<String> names, boolean more) implements AdminResponse {}

        record Stream(StreamDescriptor stream) implements AdminResponse {}

        /**
         * A stream of a cluster whose sequence numbers name their stream shard.
         *
         * @param sinceMillis from when on they do, since 1970
         */
        record NamedStream(StreamDescriptor stream, long sinceMillis) implements AdminResponse {}

        /**
         * The point-in-time recovery of a table.
         *
         * @param periodDays zero where it is disabled
         */
        record Recovery(int periodDays, long earliestMillis, long latestMillis)
                implements AdminResponse {
            public static final Recovery DISABLED = new Recovery(0, 0, 0);
        }

        record ClusterPlan(ClusterRestore.Answer answer) implements AdminResponse {}

        record Transfers(List<Transfer> transfers, boolean more) implements AdminResponse {
            public Transfers {
                transfers = List.copyOf(transfers);
            }
        }

        record Backups(List<Backup> backups, boolean more) implements AdminResponse {
            public Backups {
                backups = List.copyOf(backups);
            }

            public static Backups of(Optional<Backup> backup) {
                return new Backups(backup.stream().toList(), false);
            }
        }

        /** The unfinished jobs and those that have ended lately, the oldest first. */
        record Jobs(List<Job> jobs) implements AdminResponse {
            public Jobs {
                jobs = List.copyOf(jobs);
            }
        }

        /** The tags of a stream, by their keys. */
        record Tags(SequencedMap<String, String> tags) implements AdminResponse {}

        record StreamNames(List<StreamName> names, boolean more) implements AdminResponse {
            public StreamNames {
                names = List.copyOf(names);
            }
        }

        /** Answers {@link AdminRequest.AboutNodes}. */
        sealed interface OfNodes extends AdminResponse {}

        /** The nodes of the cluster. */
        record Nodes(List<NodeReport> nodes) implements OfNodes {
            public Nodes {
                nodes = List.copyOf(nodes);
            }
        }

        /**
         * Groups with their members.
         *
         * @param more whether there are others behind them
         */
        record Groups(List<GroupReport> groups, boolean more) implements OfNodes {
            public Groups {
                groups = List.copyOf(groups);
            }
        }

        record Heat(HeatMap map) implements OfNodes {}

        record Partitions(List<PartitionReport> partitions, boolean more) implements OfNodes {
            public Partitions {
                partitions = List.copyOf(partitions);
            }
        }

        /** What has become of nodes and groups, the latest last. */
        record Events(List<ClusterEvent> events) implements OfNodes {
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
        record ReplicaCounts(int replicas, int whole, int damaged, int leads) implements OfNodes {}

        /** The replicas that a node has of the groups that it was asked for. */
        record Replicas(List<ReplicaReport> replicas) implements OfNodes {
            public Replicas {
                replicas = List.copyOf(replicas);
            }
        }

        /**
         * Answers {@link AdminRequest.DescribeScrubs}.
         *
         * @param isOn whether the feature level of the scrub is in force at the node
         */
        record Scrubs(boolean isOn, List<ScrubReport> replicas, FileReport files)
                implements OfNodes {
            public Scrubs {
                replicas = List.copyOf(replicas);
            }
        }

        record Archive(ArchiveListing archive) implements AdminResponse {}

        record Losses(LossListing listing) implements AdminResponse {}

        /** The node belongs to the cluster, which has these. */
        record NodeAdded(NodeList nodes) implements OfNodes {}

        /**
         * What the routers of one process have counted.
         *
         * @param process tells processes apart, since the nodes of one process give the same answer
         * @param millis the time that the counts cover
         */
        record Consumed(long process, int millis, List<Consumption> resources) implements OfNodes {
            public Consumed {
                resources = List.copyOf(resources);
            }
        }

        /** In the order of their positions. */
        record InsightsList(List<InsightsSummary> summaries, boolean more)
                implements AdminResponse {
            public InsightsList {
                summaries = List.copyOf(summaries);
            }
        }

        record Failed(ApiError error) implements AdminResponse {}

        /** Nothing was done. */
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
