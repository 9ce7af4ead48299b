package dev.stator.protocol.encoding;

import dev.stator.model.error.ApiError;

/**
 * What the nodes of a cluster write and send, as a number that only rises. While versions of the
 * program run side by side, the newer ones write and send what all of them read. The level that is
 * in force rises once every node offers a higher one, and is an item of the system group.
 *
 * <pre>
 * 1   the first release
 * 2   streams and time to live, disks that are replaced
 * 3   groups whose members change
 * 4   nodes that join and leave, log replicas, nodes with some roles only, shards that end while
 *     their stream goes on
 * 5   snapshots as files of the store, racks, placement by space and load
 * 6   splits, partitions as items of their own, tables sent to MemDS in chunks
 * 7   an rpc port that answers nodes only, ranges of groups that have ended, splits that leaders
 *     announce
 * 8   change records that are read from the log, repairs of indexes
 * 9   sequence numbers that name their shard, tags and policies of streams, deadlines of calls,
 *     repairs of damaged replicas in place, the scrub, the archive
 * 10  damage that the archive remembers, second copies of its manifests, time records
 * 11  queues as failure destinations, retries of triggers that move between routers, the ends of
 *     change logs and of deleted tables' streams, the check of the archive's location, sorted
 *     runs that were read back, protected tables, relays, slow nodes and requests, the
 *     capacity of nodes, workers for the archive and for jobs
 * </pre>
 *
 * <p>Only levels 1, 8, 9 and 10 have been released below the highest. The level rises by one with
 * each release that writes or sends something new.
 */
public final class FeatureLevel {
    public static final int FIRST = 1;
    public static final int STREAMS = 2;

    /** A member that has lost its log with its disk is readmitted by its leader. */
    public static final int DISKS_REPLACED = 2;

    public static final int MEMBERS_CHANGE = 3;

    public static final int NODES_JOIN = 4;

    public static final int SNAPSHOT_FILES = 5;

    /** A leader that resigns names its successors. */
    public static final int SUCCESSORS = 5;

    public static final int PLACEMENT = 5;
    public static final int SPLITS = 6;

    /** A busy sender of a snapshot makes the receiver slow down all its snapshots. */
    public static final int SHARED_PACING = 6;

    /** No item and no message to or from MemDS holds all partitions of a table. */
    public static final int PARTITIONS_APART = 6;

    /** Nodes that form a cluster choose its number of shards. */
    public static final int SHARDS_CHOSEN = 7;

    /**
     * All nodes name their authority when they connect, so a node ignores connections that do not.
     */
    public static final int NODES_ONLY_PORT = 7;

    /** Nodes learn which groups have ended, and their WALs forget these. */
    public static final int GROUPS_END = 7;

    /** Replication messages of several groups travel in one batch. */
    public static final int MESSAGE_BATCHES = 8;

    /** Leaders report their splits to MemDS. */
    public static final int SPLITS_ANNOUNCED = 7;

    /** Global indexes are fed from the log and its files, and repaired where those have a gap. */
    public static final int RECORDS_IN_LOG = 8;

    /** The sequence numbers of stream records name their stream shard. */
    public static final int NAMED_NUMBERS = 9;

    /** Streams have tags and resource-based policies. */
    public static final int STREAM_RESOURCES = 9;

    /** Each node reports its replicas when it is asked, and adds to the cluster's events. */
    public static final int HEALTH = 9;

    /** Each process reports its history and its alarms. */
    public static final int MONITOR = 9;

    /**
     * Nodes answer the start check request of a node that starts, and refuse its second process.
     */
    public static final int START_CHECK = 9;

    /** Calls of clients carry their deadline, and nodes refuse them under overload. */
    public static final int DEADLINES = 9;

    /** Nodes notify each other that their disks are full. */
    public static final int FULL_DISKS = 9;

    /** A damaged replica fetches the rows that it lacks from other members. */
    public static final int REPAIRS = 9;

    /** Leaders log the state of their scrub, and members compare their rows. */
    public static final int SCRUB = 9;

    /** Nodes spool for the archive, and auto-admin gives them orders. */
    public static final int ARCHIVE = 9;

    /** Tables have point-in-time recovery and backups, and jobs restore them. */
    public static final int RESTORES = 9;

    /** The record of a backup says that it is lost, and operators can accept losses. */
    public static final int LOSSES = 10;

    /** Requests can be throttled, and the system group stores the setting for it. */
    public static final int THROTTLING = 9;

    /** Auto-admin reports the heat of partitions over time. */
    public static final int HEAT_MAP = 9;

    /** Replicas fetch the stream records that they lack from other nodes. */
    public static final int STREAM_REPAIRS = 10;

    /** Canaries have a table, and nodes send them their endpoints. */
    public static final int CANARIES = 9;

    /** The orders of a spool name only the newest tables, and the archive is listed in pages. */
    public static final int LARGE_ARCHIVES = 10;

    /** Manifests have version 2. They and the run files of the system group are stored twice. */
    public static final int MANIFESTS_2 = 10;

    /** The record of the archive's epoch names its location, and the epochs before it. */
    public static final int EARLIER_EPOCHS = 10;

    /** The archiver probes its store, and has a finding if the store is not fit. */
    public static final int STORE_PROBE = 10;

    /** Entries and watermarks carry a time record for the archive, in case a clock was wrong. */
    public static final int TIME_RECORDS = 10;

    /** The history of availability has the times without a quorum, and without leaders. */
    public static final int OUTAGES = 10;

    /** Each process reports its version, and the last day of its nodes' and tables' metrics. */
    public static final int METRIC_HISTORY = 10;

    /** An import keeps its KMSMasterKeyId, and a prefix may have leading and repeated slashes. */
    public static final int IMPORTS_AS_SENT = 10;

    /** A leader asks for a split beside a hot key, and auto-admin limits such splits. */
    public static final int HOT_KEYS = 10;

    /** A partition's state bounds its timestamps, so that a leader can write without reading. */
    public static final int BLIND_WRITES = 10;

    /** The writes of a batch that share a partition share a call. */
    public static final int WRITE_BATCHES = 10;

    /**
     * A read of a stream can wait at the leader for the next record, and bound its bytes strictly.
     */
    public static final int WAITING_READS = 10;

    /** Followers hold their copies of entries back from the archive, and upload digests. */
    public static final int HELD_COPIES = 10;

    /** Each process reports its versions, settings and metrics for a bug report. */
    public static final int DIAGNOSTICS = 10;

    /** The items of backups, imports, exports and jobs state their format version. */
    public static final int FORMAT_VERSIONS = 10;

    /** Routers forward operators' calls to auto-admin as they are. */
    public static final int FORWARDED_CALLS = 10;

    /** A hidden table holds event source mappings, and routers deliver their records. */
    public static final int TRIGGERS = 10;

    /** Tables have replicas in other regions, items have versions, and deletes leave tombstones. */
    public static final int GLOBAL_TABLES = 10;

    /** Resource-based policies that are put from now on are evaluated, and may deny. */
    public static final int POLICIES = 10;

    /** Tables have vector indexes, and partitions search them. */
    public static final int VECTOR_INDEXES = 10;

    /** Auto-admin lists the groups of one node. */
    public static final int GROUPS_OF_NODE = 10;

    /** Auto-admin lists the partitions of one table. */
    public static final int PARTITIONS_OF_TABLE = 10;

    /**
     * Each account has its own quota of jobs, and the list of jobs counts attempts without
     * progress. The checkpoint of an import has a checksum.
     */
    public static final int JOB_BOUNDS = 10;

    /** The failure destination of a mapping can be a queue. */
    public static final int FAILURE_QUEUES = 11;

    /** A mapping's item holds its MetricsConfig. */
    public static final int MAPPING_METRICS = 11;

    /** Auto-admin lists the newest stream of a table first. */
    public static final int NEWEST_STREAM_FIRST = 11;

    /** An import can be confined to one object. */
    public static final int OBJECT_IMPORTS = 11;

    /**
     * A mapping's item holds its retries and when it last discarded records, and routers transfer
     * the leases of functions to each other.
     */
    public static final int TRIGGER_LEASE_TRANSFERS = 11;

    /** The checkpoint of a replica in the WAL says how far its change log reaches. */
    public static final int CHANGE_LOG_ENDS = 11;

    /** The streams of a deleted table say that its replicas have logged where they end. */
    public static final int STREAM_ENDS = 11;

    /** A leader whose wall clock differs from most others dates its entries by theirs. */
    public static final int AGREED_TIME = 11;

    /**
     * Nodes report where they archive, and operators can check that no other location is needed.
     */
    public static final int ARCHIVE_CHECKS = 11;

    /** The name of a sorted run says that its writer has read it back. */
    public static final int READ_BACK_RUNS = 11;

    /** The highest timestamp that a manifest has for a split's child may be an upper bound. */
    public static final int INHERITED_BOUNDS = 11;

    /** The system group lists the tables of which the archive has a point in time. */
    public static final int PROTECTED_TABLES = 11;

    /**
     * Regions confirm each other's calls and terms, note what remote regions have reached, change
     * capacity alone, and keep versions after a removal.
     */
    public static final int FAILBACK = 11;

    /** A node saves the keys that it has fetched from issuers of web tokens. */
    public static final int ISSUER_KEYS = 11;

    /** Routers exchange their audit settings. */
    public static final int AUDIT_SETTINGS = 11;

    /** The record of a table that is being restored has the tags and the policy of its stream. */
    public static final int RESTORED_STREAMS = 11;

    /** Nodes probe each other, and send through a third node where their link is broken. */
    public static final int RELAYS = 11;

    /** On a new disk, an initial member of a partition has a tombstone until it has a log. */
    public static final int REJOINING_MEMBERS = 11;

    /** Auto-admin removes all that an account has. */
    public static final int CLEARED_ACCOUNTS = 11;

    /** The list of nodes has the addresses that the operator has published for clients. */
    public static final int CLIENT_URLS = 11;

    /** Nodes compare the speed of their disks, processors and networks. */
    public static final int SLOW_NODES = 11;

    /** Nodes tell routers where the time of a slow call went, and processes list slow requests. */
    public static final int SLOW_REQUESTS = 11;

    /** Nodes have a capacity, against which provisioned units and bursts count. */
    public static final int NODE_CAPACITY = 11;

    /** Other nodes do parts of the archiver's work and of large jobs. */
    public static final int WORKERS = 11;

    /** The highest level that this version knows. */
    public static final int HIGHEST = 11;

    public static final ApiError NO_STREAMS_YET =
            new ApiError.Validation(
                    "Streams and time to live are not available before all nodes of the cluster run"
                            + " a version of Stator that has them");

    public static final ApiError NO_STREAM_RESOURCES_YET =
            new ApiError.Validation(
                    "Tags and policies of streams are not available before all nodes of the cluster run"
                            + " a version of Stator that has them");

    public static final ApiError NO_CHANGE_OF_NODES_YET =
            new ApiError.Validation(
                    "The nodes of the cluster cannot be listed and changed before all of them run a"
                            + " version of Stator that can do it");

    public static final ApiError NO_IMPORT_EXPORT_YET =
            new ApiError.Validation(
                    "Exports and imports are not available before all nodes of the cluster run a version of Stator that has them");

    public static final ApiError NO_RESTORES_YET =
            new ApiError.ContinuousBackupsUnavailable(
                    "Backups are not available before all nodes of the cluster run a version of Stator that has them");

    public static final ApiError NO_THROTTLING_YET =
            new ApiError.Validation(
                    "Throttling is not available before all nodes of the cluster run a version of Stator that has it");

    public static final ApiError NO_INSIGHTS_YET =
            new ApiError.Validation(
                    "Contributor Insights and hot keys are not available before all nodes of the cluster run a version of Stator that has them");

    public static final ApiError NO_REPLACEMENT_YET =
            new ApiError.Validation(
                    "Nodes cannot be replaced before all nodes of the cluster run a version of Stator"
                            + " that can: drain the node instead");

    public static final ApiError NO_SPLITS_YET =
            new ApiError.Validation(
                    "Partitions cannot be listed before all nodes of the cluster run a version of Stator"
                            + " that splits them");

    public static final ApiError NO_HEAT_MAP_YET =
            new ApiError.Validation(
                    "The heat map needs feature level " + HEAT_MAP + ": finish the upgrade");

    public static final ApiError NO_ARCHIVE_YET =
            new ApiError.Validation(
                    "The archive is not available before all nodes of the cluster run a version of"
                            + " Stator that has it");

    private FeatureLevel() {}

    /** Returns the error for a request that needs this level, where it has none of its own. */
    public static ApiError notYet(int level) {
        return level <= STREAMS
                ? NO_STREAMS_YET
                : new ApiError.Validation(
                        "The request needs feature level " + level + ": finish the upgrade");
    }
}
