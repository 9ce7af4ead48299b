package dev.stator.server.metrics;

import static dev.stator.server.metrics.Metric.Type.COUNTER;
import static dev.stator.server.metrics.Metric.Type.GAUGE;
import static dev.stator.server.metrics.Metric.Type.HISTOGRAM;
import static dev.stator.server.metrics.Metric.Type.SUMMARY;

import java.util.List;

/**
 * The metrics of a server. Each is declared here and nowhere else; a {@link Scrape} takes their
 * samples.
 */
public enum Metric {
    // ---- Requests

    REQUEST_DURATION_SECONDS(
            HISTOGRAM,
            "stator_request_duration_seconds{operation,outcome}",
            "From when a request was complete until it was answered."),
    AVAILABILITY_REQUESTS(
            COUNTER,
            "stator_availability_requests_total{measure,access}",
            "Requests that count for availability, by who measured them."),
    AVAILABILITY_FAILURES(
            COUNTER,
            "stator_availability_failures_total{measure,access}",
            "Requests that count for availability and have failed."),
    CONNECTIONS(GAUGE, "stator_connections", "Open connections of clients."),
    MEMDS_LOOKUPS(
            COUNTER,
            "stator_memds_lookups_total{node}",
            "Tables and partitions that routers have asked a MemDS node for."),

    // ---- Overload and its limits

    OVERLOAD_REFUSALS(
            COUNTER,
            "stator_overload_refusals_total{cause}",
            "Requests that were refused under load, with nothing done."),
    OVERLOAD_DROPPED_CALLS(
            COUNTER,
            "stator_overload_dropped_calls_total{node}",
            "Calls of routers that waited too long for a node, and were not begun."),
    ROUTER_WAITING_REQUESTS(
            GAUGE, "stator_router_waiting_requests{operation}", "Requests that wait to be begun."),
    ROUTER_WINDOW_REQUESTS(
            GAUGE,
            "stator_router_window_requests{operation}",
            "How many requests may be in flight."),
    ROUTER_WAIT_LIMIT_SECONDS(
            GAUGE, "stator_router_wait_limit_seconds{operation}", "How long a request may wait."),
    ROUTER_RETRY_LIMIT(
            GAUGE, "stator_router_retry_limit", "Retries that an account may make at once."),
    REQUEST_MEMORY_BYTES(GAUGE, "stator_request_memory_bytes", "What requests and answers hold."),
    REQUEST_MEMORY_LIMIT_BYTES(
            GAUGE, "stator_request_memory_limit_bytes", "What requests and answers may hold."),
    NODE_WAIT_LIMIT_SECONDS(
            GAUGE, "stator_node_wait_limit_seconds", "How long a call may wait for a node."),
    NODE_WINDOW_SECONDS(
            GAUGE,
            "stator_node_window_seconds",
            "The work that an account may have begun beside others."),
    STORE_UNWRITTEN_LIMIT_BYTES(
            GAUGE, "stator_store_unwritten_limit_bytes", "What may wait for a node's store."),
    INDEX_LAG_LIMIT_BYTES(
            GAUGE, "stator_index_lag_limit_bytes", "What an index may lack of one partition."),
    PARTITION_LIMIT_UNITS(
            GAUGE,
            "stator_partition_limit_units{access}",
            "The units a second that a partition serves under throttling."),

    // ---- Tables and indexes

    TABLE_CONSUMED_UNITS(
            COUNTER,
            "stator_table_consumed_units_total{account,table,index,access}",
            "Capacity units that requests have consumed."),
    TABLE_PROVISIONED_UNITS(
            GAUGE,
            "stator_table_provisioned_units{account,table,index,access}",
            "The provisioned capacity, in units a second."),
    TABLE_LIMIT_UNITS(
            GAUGE,
            "stator_table_limit_units{account,table,index,access}",
            "The units a second beyond which it is throttled."),
    TABLE_BURST_UNITS(
            GAUGE,
            "stator_table_burst_units{account,table,index,access}",
            "The unused capacity that is left for bursts, over all routers."),
    TABLE_THROTTLE_EVENTS(
            COUNTER,
            "stator_table_throttle_events_total{account,table,index,access,reason}",
            "Items and pages that a limit has refused."),
    TABLE_THROTTLED_UNITS(
            COUNTER,
            "stator_table_throttled_units_total{account,table,index,access,reason}",
            "The least that the refused items and pages would have cost."),
    TABLE_REQUESTS(
            COUNTER,
            "stator_table_requests_total{account,table,operation,outcome}",
            "Requests that have used a table, by how they ended."),
    TABLE_REQUEST_DURATION_SECONDS(
            HISTOGRAM,
            "stator_table_request_duration_seconds{account,table,operation}",
            "The time that the router took for successful requests."),
    TABLE_RETURNED_ITEMS(
            COUNTER,
            "stator_table_returned_items_total{account,table,operation}",
            "Items of queries, scans and statements, and records of streams."),
    TABLE_STREAM_RETURNED_BYTES(
            COUNTER,
            "stator_table_stream_returned_bytes_total{account,table}",
            "The sizes of the records that GetRecords has returned."),
    TABLE_FAILED_CONDITIONS(
            COUNTER,
            "stator_table_failed_conditions_total{account,table}",
            "Writes of items whose condition did not hold."),
    TABLE_TRANSACTION_CONFLICTS(
            COUNTER,
            "stator_table_transaction_conflicts_total{account,table}",
            "Items that were refused because a transaction held them."),
    TABLE_EXPIRED_ITEMS(
            COUNTER,
            "stator_table_expired_items_total{account,table}",
            "Items that leaders in this process have deleted for their time to live."),
    EXPIRED_ITEMS(
            GAUGE,
            "stator_expired_items{account,table}",
            "Items whose time to live has passed and that are still there."),
    EXPIRED_ITEMS_AGE_SECONDS(
            GAUGE,
            "stator_expired_items_age_seconds{account,table}",
            "For how long the first of the remaining expired items has been expired."),
    INDEX_LAG_SECONDS(
            GAUGE,
            "stator_index_lag_seconds{account,table,index}",
            "A global secondary index has all changes that are older than this."),
    INDEX_LAG_BYTES(
            GAUGE,
            "stator_index_lag_bytes{account,table,index}",
            "Changes of the table that a global secondary index has not taken yet."),
    INDEX_REPAIRS(
            GAUGE,
            "stator_index_repairs{account,table,index}",
            "Partitions that repair a global secondary index from their items."),
    PARTITION_TIMESTAMPS_AHEAD_SECONDS(
            GAUGE,
            "stator_partition_timestamps_ahead_seconds{node,group,account,table}",
            "How far timestamps of a partition are ahead of its leader's clock."),

    // ---- Replication

    REPLICAS(GAUGE, "stator_replicas{node}", "Replicas of partitions on a node."),
    GROUPS_LED(
            GAUGE,
            "stator_groups_led{node}",
            "Replication groups that a node leads, with a lease."),
    REPLICAS_STOPPED(
            GAUGE,
            "stator_replicas_stopped{node}",
            "Replicas that cannot go on by themselves; the log says why."),
    REPLICAS_INCOMPLETE(
            GAUGE,
            "stator_replicas_incomplete{node}",
            "Replicas that a node lacks, or that wait for their items, are damaged or have stopped."),
    REPLICAS_MISSING(
            GAUGE,
            "stator_replicas_missing{node}",
            "Replicas that a node should have and has not."),
    REPLICAS_DAMAGED(
            GAUGE,
            "stator_replicas_damaged{node}",
            "Replicas with damage that is not repaired yet."),
    REPLICAS_LEADERLESS(
            GAUGE,
            "stator_replicas_leaderless{node}",
            "Replicas whose group has no leader with a quorum, as far as their node hears."),
    QUORUM(
            GAUGE,
            "stator_quorum{node}",
            "1 while the control plane answers a node, for which it needs a quorum."),
    NODES_UNHEARD(
            GAUGE, "stator_nodes_unheard{node}", "Nodes of the cluster that a node does not hear."),
    SNAPSHOT_RECEIVED_BYTES(
            COUNTER,
            "stator_snapshot_received_bytes_total{node}",
            "Keys and values that snapshots have brought to a node."),
    REPLICA_LAG_ENTRIES(
            GAUGE,
            "stator_replica_lag_entries{node,member}",
            "Entries that a member lacks of the logs of the groups that a node leads."),
    HOT_REPLICAS(
            GAUGE,
            "stator_hot_replicas{node,verdict}",
            "Hot replicas on a node, by what follows for their partitions."),
    MEMBERS_ABSENT(
            GAUGE,
            "stator_members_absent{node}",
            "Members that are not heard, or have stand-ins, in the groups that a node leads."),
    LOG_REPLICAS(
            GAUGE,
            "stator_log_replicas{node}",
            "Log replicas on a node, which stand in for members that are away."),
    GROUP_CHANGES(
            COUNTER,
            "stator_group_changes_total{node,change}",
            "Changes of leaders and members in the groups that a node leads."),
    LOG_ENTRIES_KEPT(
            GAUGE,
            "stator_log_entries_kept{node}",
            "Entries of the groups' logs that are not cut yet."),
    LOG_ENTRIES_UNCOMMITTED(
            GAUGE,
            "stator_log_entries_uncommitted{node}",
            "Entries of the groups' logs that a node does not know to be committed."),

    // ---- The archive

    ARCHIVE_SPOOL_BYTES(
            GAUGE,
            "stator_archive_spool_bytes{node}",
            "What waits in a node's spool for an upload."),
    ARCHIVE_SPOOL_AGE_SECONDS(
            GAUGE,
            "stator_archive_spool_age_seconds{node}",
            "For how long the oldest entry of a node's spool has waited."),
    ARCHIVE_SPOOL_LOST_BYTES(
            COUNTER,
            "stator_archive_spool_lost_bytes_total{node}",
            "What has given way to the bound of a node's spool."),
    ARCHIVE_FAILING(
            GAUGE,
            "stator_archive_failing{node}",
            "1 while the uploads or the archivist of a node fail."),
    ARCHIVE_LAG_SECONDS(
            GAUGE,
            "stator_archive_lag_seconds{node}",
            "The age of the latest restorable time of the table that is furthest behind."),
    ARCHIVE_STORED_BYTES(
            GAUGE, "stator_archive_stored_bytes{node}", "The size of the archive's layers."),
    ARCHIVE_GAPS(GAUGE, "stator_archive_gaps{node}", "Gaps in the windows of all tables."),
    ARCHIVE_OPEN_FINDINGS(
            GAUGE,
            "stator_archive_open_findings{node}",
            "Findings in the archive that are still open."),
    ARCHIVE_LOST_BACKUPS(
            GAUGE,
            "stator_archive_lost_backups{node}",
            "Backups of the cluster that cannot be restored."),
    ARCHIVE_LOST_WINDOWS(
            GAUGE,
            "stator_archive_lost_windows{node}",
            "Tables of the cluster whose windows have lost moments."),
    ARCHIVE_REQUESTS(
            COUNTER, "stator_archive_requests_total{kind}", "Requests to the object store."),
    ARCHIVE_FAILED_REQUESTS(
            COUNTER,
            "stator_archive_failed_requests_total",
            "Requests that the object store has refused or not answered."),
    ARCHIVE_WRITTEN_BYTES(
            COUNTER, "stator_archive_written_bytes_total", "Bytes written to the object store."),
    ARCHIVE_READ_BYTES(
            COUNTER, "stator_archive_read_bytes_total", "Bytes read from the object store."),

    // ---- The scrub

    SCRUB_AGE_SECONDS(
            GAUGE,
            "stator_scrub_age_seconds{node}",
            "The age of the oldest verification among the partitions of a node."),
    SCRUB_OVERDUE_PARTITIONS(
            GAUGE,
            "stator_scrub_overdue_partitions{node}",
            "Partitions of a node that were not verified for two periods."),
    SCRUB_FINDINGS(
            GAUGE,
            "stator_scrub_findings{node,kind}",
            "Findings of the scrub in the partitions of a node, by kind."),
    SCRUB_DAMAGED_FILES(
            GAUGE,
            "stator_scrub_damaged_files{node}",
            "Files of a node that have failed their last check."),

    // ---- Storage

    DISK_FREE_BYTES(
            GAUGE,
            "stator_disk_free_bytes{node}",
            "What a node may still write to the disk of its data directory."),
    DISK_SIZE_BYTES(
            GAUGE,
            "stator_disk_size_bytes{node}",
            "The size of the disk of a node's data directory."),
    DISK_FULL(
            GAUGE,
            "stator_disk_full{node}",
            "1 while a node refuses writes for lack of disk space."),
    STORE_BYTES(GAUGE, "stator_store_bytes{node}", "The table files of the store."),
    STORE_BLOCK_CACHE_BYTES(
            GAUGE,
            "stator_store_block_cache_bytes{node}",
            "What the block cache of the store holds."),
    STORE_GETS(
            COUNTER,
            "stator_store_gets_total{node}",
            "Single items that were read from the store."),
    STORE_GET_CACHE_HITS(
            COUNTER,
            "stator_store_get_cache_hits_total{node}",
            "Gets that the memtables and the block cache have answered."),
    STORE_GET_READ_BYTES(
            COUNTER,
            "stator_store_get_read_bytes_total{node}",
            "What gets have read from the files of the store."),
    STORE_STALL_SECONDS(
            COUNTER,
            "stator_store_stall_seconds_total{node}",
            "For how long writes to the store have waited for flushes and compactions."),
    STORE_PENDING_COMPACTION_BYTES(
            GAUGE,
            "stator_store_pending_compaction_bytes{node}",
            "What compactions have to write until all levels of the store have their size."),
    STORE_LEVEL0_FILES(
            GAUGE,
            "stator_store_level0_files{node}",
            "Files of level 0; writes are slowed down from 20 on."),
    CHANGE_LOG_BYTES(
            GAUGE,
            "stator_change_log_bytes{node}",
            "What a node keeps on disk of the changes of its partitions."),
    CHANGE_LOG_FILES(GAUGE, "stator_change_log_files{node}", "Files of the change log."),
    CHANGE_LOG_AGE_SECONDS(
            GAUGE,
            "stator_change_log_age_seconds{node}",
            "The age of the oldest change that is kept; 0 where there is none."),
    CHANGE_LOG_FILES_OVER_BUDGET(
            GAUGE,
            "stator_change_log_files_over_budget{node}",
            "Files of the change log that were deleted before their time, since the node was started."),
    BACKLOG_BYTES(
            GAUGE, "stator_backlog_bytes{node}", "What a node keeps on disk for members that lag."),

    // ---- Nodes and their connections

    NODE_RUNNING(
            GAUGE,
            "stator_node_running{node}",
            "1 for a node that takes part; 0 for one that has stopped, or whose directory is lost."),
    NODE_LOAD(
            GAUGE,
            "stator_node_load{node}",
            "The part of the last seconds in which a node's shards have worked, from 0 to 1."),
    NODE_PLACE(
            GAUGE,
            "stator_node_place{node,member,zone,rack}",
            "1 for a node, with its name in stator admin, its zone and its rack."),
    NODE_ROLE(GAUGE, "stator_node_role{node,role}", "1 for each role that a node has."),
    FEATURE_LEVEL(
            GAUGE,
            "stator_feature_level{node}",
            "The feature level of the cluster that a node knows to be in force."),
    ALARM(GAUGE, "stator_alarm{alarm,severity,subject,page}", "1 for each alarm that fires."),
    WALL_CLOCK_OFFSET_SECONDS(
            GAUGE,
            "stator_wall_clock_offset_seconds",
            "How far this node's clock is ahead of those of the other nodes."),
    RPC_CONNECTIONS(
            GAUGE,
            "stator_rpc_connections{tls}",
            "Connections over which other nodes send messages to this one."),
    RPC_REFUSED(
            COUNTER,
            "stator_rpc_refused_total",
            "Connections whose other end did not prove to be the node it was to be."),
    RPC_CERTIFICATE_DAYS_LEFT(
            GAUGE,
            "stator_rpc_certificate_days_left",
            "Until the certificate of this node, or its authority, ends."),
    TLS_CERTIFICATE_DAYS_LEFT(
            GAUGE,
            "stator_tls_certificate_days_left",
            "Until the certificate that clients are offered ends."),
    MEMORY_BUDGET_BYTES(GAUGE, "stator_memory_budget_bytes", "What the process may have resident."),

    // ---- The JVM, under the names of Prometheus's client library for Java

    JVM_MEMORY_USED_BYTES(GAUGE, "jvm_memory_used_bytes{area}", "Memory in use."),
    JVM_MEMORY_COMMITTED_BYTES(GAUGE, "jvm_memory_committed_bytes{area}", "Memory taken."),
    JVM_MEMORY_MAX_BYTES(
            GAUGE, "jvm_memory_max_bytes{area}", "Memory at most; -1 without a bound."),
    JVM_GC_COLLECTION_SECONDS(
            SUMMARY,
            "jvm_gc_collection_seconds{gc}",
            "Garbage collections, and the time that they took."),
    JVM_THREADS_CURRENT(GAUGE, "jvm_threads_current", "Threads."),
    PROCESS_CPU_SECONDS(
            COUNTER, "process_cpu_seconds_total", "Processor time, of the system's calls too."),
    PROCESS_OPEN_FDS(GAUGE, "process_open_fds", "Open files and sockets.");

    public enum Type {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY
    }

    private final Type type;
    private final String exposedName;
    private final String labels;
    private final String help;

    /** Takes the name with the labels in braces, as a query of Prometheus has them. */
    Metric(Type type, String selector, String help) {
        String[] parts = selector.split("[{}]", -1);
        this.type = type;
        this.exposedName = parts[0];
        this.labels = parts.length > 1 ? parts[1] : "";
        this.help = help;
    }

    public Type type() {
        return type;
    }

    /** Returns the name that Prometheus sees. That of a counter ends in {@code _total}. */
    public String exposedName() {
        return exposedName;
    }

    /** Returns the names of the labels, in the order in which a sample gives their values. */
    public List<String> labels() {
        return labels.isEmpty() ? List.of() : List.of(labels.split(",", -1));
    }

    public String help() {
        return help;
    }
}
