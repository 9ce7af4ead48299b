package dev.stator.protocol.admin;

import dev.stator.generator.Fixed;
import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.generator.Transparent;
import dev.stator.model.Bytes;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.partitions.HeatMap;
import dev.stator.protocol.partitions.PartitionReport;
import dev.stator.protocol.partitions.ReplicaReport;
import dev.stator.protocol.scrub.FileReport;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.tables.TableContents;
import dev.stator.protocol.throttling.Consumption;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** What auto-admin answers. */
public sealed interface AdminResponse {

    /** An encoded {@link dev.stator.protocol.availability.NodeHistory}. */
    @Tag(value = 110, since = FeatureLevel.MONITOR)
    record History(Bytes encoded) implements AdminResponse {}

    /** The metrics of a node. They are empty if the requested node runs in another process. */
    @Tag(value = 112, since = FeatureLevel.METRIC_HISTORY)
    record NodeMetrics(Optional<RunningProcess> process, List<MetricSeries> series)
            implements AdminResponse {}

    /**
     * The metrics of a table.
     *
     * @param isFull whether the process has reached its bound on counted tables and indexes
     */
    @Tag(value = 113, since = FeatureLevel.METRIC_HISTORY)
    record TableMetrics(long uptimeSeconds, boolean isFull, List<MetricSeries> series)
            implements AdminResponse {}

    /** The alarms of a process that fire, and those that have ended recently. */
    @Tag(value = 111, since = FeatureLevel.MONITOR)
    record Alarms(String node, List<Alarm> alarms) implements AdminResponse {
        public Alarms {
            alarms = List.copyOf(alarms);
        }
    }

    /** What a process contributes to a bug report, as text. */
    @Tag(value = 114, since = FeatureLevel.DIAGNOSTICS)
    record Diagnostics(String node, String versions, String settings, Optional<String> metrics)
            implements AdminResponse {}

    /** The slow requests of one process. */
    @Tag(value = 115, since = FeatureLevel.SLOW_REQUESTS)
    record SlowRequests(
            String node,
            List<MonitorCall.SlowRequest> requests,
            List<MonitorCall.StageCount> slowestStages,
            long dropped)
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

    /**
     * The data needed to authorize access to a table or a stream.
     *
     * @param table its header with the revisions of its policies; empty if the resource is missing
     * @param policy empty unless the resource has one that is evaluated
     */
    @Tag(value = 160, since = FeatureLevel.POLICIES)
    record Access(
            Optional<TableDescriptor> table,
            SequencedMap<String, String> tags,
            Optional<String> policy)
            implements AdminResponse {
        public static final Access MISSING =
                new Access(Optional.empty(), Collections.emptyNavigableMap(), Optional.empty());
    }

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

    /** A {@link NamedStream} of a deleted table whose replicas log where they end. */
    @Tag(value = 21, since = FeatureLevel.STREAM_ENDS)
    record StreamWithEnds(StreamDescriptor stream, long sinceMillis) implements AdminResponse {}

    /**
     * The point-in-time recovery of a table.
     *
     * @param periodDays zero where it is disabled
     * @param latestMillis is below the earliest time while it is unknown. Routers of level 10 show
     *     that time, and a restore to it is refused
     */
    @Tag(value = 40, since = FeatureLevel.RESTORES)
    record Recovery(int periodDays, @Signed long earliestMillis, @Signed long latestMillis)
            implements AdminResponse {
        public static final Recovery DISABLED = new Recovery(0, 0, 0);
    }

    @Tag(value = 60, since = FeatureLevel.RESTORES)
    record ClusterPlan(ClusterRestore.Answer answer) implements AdminResponse {}

    @Tag(value = 70, since = FeatureLevel.RESTORES)
    record ImportExports(List<ImportExport> importExports, boolean more) implements AdminResponse {
        public ImportExports {
            importExports = List.copyOf(importExports);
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

    /** The unfinished jobs and those that have ended recently, the oldest first. */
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
     * @param more whether another page follows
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

    /**
     * Counts the replicas of one node.
     *
     * @param intact those that have all data of their role; a log replica needs only its log
     * @param damaged those that are damaged or stopped
     * @param leads those that lead and hold a lease
     */
    @Tag(value = 18, since = FeatureLevel.HEALTH)
    record ReplicaCounts(int replicas, int intact, int damaged, int leads)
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

    @Tag(
            value = {25, 171},
            since = FeatureLevel.ARCHIVE)
    record Archive(ArchiveListing archive) implements AdminResponse {}

    @Tag(value = 140, since = FeatureLevel.FORWARDED_CALLS)
    @Transparent(ControlCall.Events.class)
    record Answered(ControlCall.Answer answer) implements AdminResponse {
        /**
         * Wraps an answer. The call is passed only so that the compiler checks that their types
         * match.
         */
        public static <A extends ControlCall.Answer> Answered to(ControlCall<A> call, A answer) {
            return new Answered(answer);
        }
    }

    /** Confirms that the node has joined, and lists the cluster's nodes. */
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

    /** A page of summaries, in the order of their positions. */
    @Tag(value = 91, since = FeatureLevel.THROTTLING)
    record InsightsList(List<InsightsSummary> summaries, boolean more) implements AdminResponse {
        public InsightsList {
            summaries = List.copyOf(summaries);
        }
    }

    /**
     * @param remaining names what was dealt with, or is waited for; empty if the account has
     *     nothing
     * @param hasChanged false if the next request should wait a moment
     */
    @Tag(value = 180, since = FeatureLevel.CLEARED_ACCOUNTS)
    record AccountCleared(Optional<String> remaining, boolean hasChanged)
            implements AdminResponse {}

    /** Nothing was done, because the change concerns other regions. */
    @Tag(value = 150, since = FeatureLevel.GLOBAL_TABLES)
    record IsGlobal(TableDescriptor table) implements AdminResponse {}

    @Tag(value = 151, since = FeatureLevel.GLOBAL_TABLES)
    record GlobalTables(List<GlobalTableState> tables, boolean more) implements AdminResponse {
        public GlobalTables {
            tables = List.copyOf(tables);
        }
    }

    @Tag(value = 3, since = FeatureLevel.FIRST)
    record Failed(ApiError error) implements AdminResponse {}

    /** This auto-admin does not lead, and has done nothing. */
    @Tag(value = 4, since = FeatureLevel.FIRST)
    record NotLeader(Optional<NodeId> leader) implements AdminResponse {}
}
