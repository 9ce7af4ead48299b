package dev.stator.server.monitoring.metrics;

import static dev.stator.server.monitoring.metrics.Metric.Type.COUNTER;
import static dev.stator.server.monitoring.metrics.Metric.Type.GAUGE;
import static dev.stator.server.monitoring.metrics.Metric.Type.HISTOGRAM;
import static dev.stator.server.monitoring.metrics.Metric.Type.SUMMARY;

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
            "The time from receiving a complete request to its response. The outcome is success, refused (a client error; CloudWatch: UserErrors), throttled or failed (a server error)."),
    AVAILABILITY_REQUESTS(
            COUNTER,
            "stator_availability_requests_total{measure,access}",
            "Requests that count for availability. The measure is server, canary or application."),
    AVAILABILITY_FAILURES(
            COUNTER,
            "stator_availability_failures_total{measure,access}",
            "Requests that count for availability and failed."),
    CONNECTIONS(GAUGE, "stator_connections", "Open client connections."),
    MEMDS_LOOKUPS(
            COUNTER,
            "stator_memds_lookups_total{node}",
            "Lookups of tables and partitions that routers sent to a node with the role memds."),

    // ---- The audit log

    AUDIT_RECORDS(
            COUNTER,
            "stator_audit_records_total{log}",
            "Records that were written to the audit log."),
    AUDIT_DROPPED_RECORDS(
            COUNTER,
            "stator_audit_dropped_records_total{log}",
            "Records that were dropped, because they came too fast or could not be written."),
    AUDIT_DELETED_BYTES(
            COUNTER,
            "stator_audit_deleted_bytes_total{log}",
            "Old records that were deleted to stay within auditLogSize."),

    // ---- Overload and its limits

    SLOW_REQUESTS(
            COUNTER,
            "stator_slow_requests_total{stage}",
            "Requests for items that took `slowRequestTime` or longer, by the stage that took most of it."),
    OVERLOAD_REFUSALS(
            COUNTER,
            "stator_overload_refusals_total{cause}",
            "Requests that were rejected under overload, and had no effect. The cause is router or node (it waited there too long), memory (requests filled their share of it) or pause (the process was paused)."),
    OVERLOAD_DROPPED_CALLS(
            COUNTER,
            "stator_overload_dropped_calls_total{node}",
            "Calls from routers that a storage node dropped because they had waited too long."),
    ROUTER_WAITING_REQUESTS(
            GAUGE,
            "stator_router_waiting_requests{operation}",
            "Requests that are queued at this router. It rises before any are rejected."),
    ROUTER_WINDOW_REQUESTS(
            GAUGE,
            "stator_router_window_requests{operation}",
            "How many requests of the operation's longest queue may be in flight."),
    ROUTER_WAIT_LIMIT_SECONDS(
            GAUGE,
            "stator_router_wait_limit_seconds{operation}",
            "How long a request may wait in the operation's longest queue."),
    ROUTER_RETRY_LIMIT(
            GAUGE,
            "stator_router_retry_limit",
            "How many retries an HTTP thread runs at once for one account."),
    REQUEST_MEMORY_BYTES(
            GAUGE, "stator_request_memory_bytes", "The memory that requests and responses use."),
    REQUEST_MEMORY_LIMIT_BYTES(
            GAUGE,
            "stator_request_memory_limit_bytes",
            "The memory that requests and responses may use."),
    NODE_WAIT_LIMIT_SECONDS(
            GAUGE,
            "stator_node_wait_limit_seconds",
            "How long a call may wait for a storage node."),
    NODE_WINDOW_SECONDS(
            GAUGE,
            "stator_node_window_seconds",
            "The estimated work that one account may have in progress on a node's shard while other accounts use it."),
    STORE_UNWRITTEN_LIMIT_BYTES(
            GAUGE,
            "stator_store_unwritten_limit_bytes",
            "How far a node's store may fall behind its log before writes are held back."),
    INDEX_LAG_LIMIT_BYTES(
            GAUGE,
            "stator_index_lag_limit_bytes",
            "How far a global index may fall behind one partition before writes are throttled."),
    PARTITION_LIMIT_UNITS(
            GAUGE,
            "stator_partition_limit_units{access}",
            "The capacity units per second beyond which a partition is throttled."),

    // ---- Tables and indexes

    TABLE_CONSUMED_UNITS(
            COUNTER,
            "stator_table_consumed_units_total{account,table,index,access}",
            "Consumed capacity units, including replicated writes. With throttling off, a put or delete may be counted by its new item alone. CloudWatch: ConsumedReadCapacityUnits, ConsumedWriteCapacityUnits."),
    TABLE_PROVISIONED_UNITS(
            GAUGE,
            "stator_table_provisioned_units{account,table,index,access}",
            "The provisioned capacity, in units per second. CloudWatch: ProvisionedReadCapacityUnits, ProvisionedWriteCapacityUnits."),
    TABLE_LIMIT_UNITS(
            GAUGE,
            "stator_table_limit_units{account,table,index,access}",
            "The capacity units per second beyond which a table or index is throttled."),
    TABLE_BURST_UNITS(
            GAUGE,
            "stator_table_burst_units{account,table,index,access}",
            "The remaining burst capacity, over all routers."),
    TABLE_THROTTLE_EVENTS(
            COUNTER,
            "stator_table_throttle_events_total{account,table,index,access,reason}",
            "Throttled items and pages. CloudWatch: ReadThrottleEvents, WriteThrottleEvents, and by reason ReadKeyRangeThroughputThrottleEvents and the like."),
    TABLE_THROTTLED_UNITS(
            COUNTER,
            "stator_table_throttled_units_total{account,table,index,access,reason}",
            "The least capacity that the throttled items and pages would have consumed."),
    TABLE_REQUESTS(
            COUNTER,
            "stator_table_requests_total{account,table,operation,outcome}",
            "Requests that used a table. CloudWatch: ThrottledRequests (outcome throttled), SystemErrors (outcome failed)."),
    TABLE_REQUEST_DURATION_SECONDS(
            HISTOGRAM,
            "stator_table_request_duration_seconds{account,table,operation}",
            "The latency of successful requests. CloudWatch: SuccessfulRequestLatency."),
    TABLE_RETURNED_ITEMS(
            COUNTER,
            "stator_table_returned_items_total{account,table,operation}",
            "Items that queries, scans and statements returned, and records that GetRecords returned. CloudWatch: ReturnedItemCount, ReturnedRecordsCount."),
    TABLE_STREAM_RETURNED_BYTES(
            COUNTER,
            "stator_table_stream_returned_bytes_total{account,table}",
            "The size of the records that GetRecords returned. CloudWatch: ReturnedBytes."),
    TABLE_FAILED_CONDITIONS(
            COUNTER,
            "stator_table_failed_conditions_total{account,table}",
            "Writes whose condition was false. CloudWatch: ConditionalCheckFailedRequests."),
    TABLE_TRANSACTION_CONFLICTS(
            COUNTER,
            "stator_table_transaction_conflicts_total{account,table}",
            "Requests for items that were rejected because of a transaction in progress. CloudWatch: TransactionConflict."),
    TABLE_EXPIRED_ITEMS(
            COUNTER,
            "stator_table_expired_items_total{account,table}",
            "Items that time to live has deleted. CloudWatch: TimeToLiveDeletedItemCount."),
    EXPIRED_ITEMS(
            GAUGE,
            "stator_expired_items{account,table}",
            "Items that have expired and are not deleted yet."),
    EXPIRED_ITEMS_AGE_SECONDS(
            GAUGE,
            "stator_expired_items_age_seconds{account,table}",
            "How long the oldest of the expired items has waited for its deletion."),
    TRIGGER_AGE_SECONDS(
            GAUGE,
            "stator_trigger_iterator_age_seconds{account,table,function,mapping}",
            "The age of a mapping's oldest undelivered record. The process that runs a mapping reports it, for 1,000 mappings at most. CloudWatch: IteratorAge."),
    TRIGGER_INVOCATIONS(
            COUNTER,
            "stator_trigger_invocations_total{account,table,function,mapping}",
            "Invocations of a mapping's function."),
    TRIGGER_ERRORS(
            COUNTER,
            "stator_trigger_errors_total{account,table,function,mapping}",
            "Invocations that failed in whole or in part, or did not start."),
    TRIGGER_RECORDS_GIVEN_UP(
            COUNTER,
            "stator_trigger_discarded_records_total{account,table,function,mapping}",
            "Records that were given up for their age or after their last retry."),
    TRIGGER_RECORDS_TRIMMED(
            COUNTER,
            "stator_trigger_trimmed_records_total{account,table,function,mapping}",
            "An upper estimate of the records that were trimmed before their delivery."),
    TRIGGER_MEMORY_BYTES(
            GAUGE,
            "stator_trigger_memory_bytes",
            "Memory that triggers hold for records and invocations."),
    REPLICATION_LATENCY_SECONDS(
            GAUGE,
            "stator_replication_latency_seconds{account,table,receiving_region}",
            "How long a global table's writes take to reach another region. The process that replicates a table reports it, for 1,000 pairs of table and region at most. CloudWatch: ReplicationLatency."),
    REPLICATION_PENDING_RECORDS(
            GAUGE,
            "stator_replication_pending_records{account,table,receiving_region}",
            "An estimate of the stream records that are still to be sent to another region. CloudWatch: PendingReplicationCount."),
    REPLICATION_WORKING(
            GAUGE,
            "stator_replication_working{account,table,receiving_region}",
            "1 while the other region takes the table's writes."),
    REPLICATION_STALENESS_SECONDS(
            GAUGE,
            "stator_replication_staleness_seconds{account,table,sending_region}",
            "The age of the oldest write of another region that this one may lack. A few seconds are normal, also without writes."),
    REPLICATION_CAUGHT_UP(
            GAUGE,
            "stator_replication_caught_up{account,table,sending_region}",
            "1 while the table has caught up with the other region."),
    REPLICATION_DIFFERENCES(
            COUNTER,
            "stator_replication_differences_total{account,table,receiving_region}",
            "Items that a verification has found to differ in another region, and has repaired."),
    REPLICATION_MEMORY_BYTES(
            GAUGE,
            "stator_replication_memory_bytes",
            "Memory that the writes on their way to other regions take."),
    LINK_PAUSED(
            GAUGE,
            "stator_link_paused{receiving_region}",
            "1 while an operator of this region has paused a link that the process tries to use."),
    LINK_FAILURES(
            COUNTER,
            "stator_link_failures_total{receiving_region}",
            "Attempts to call another region that got no signed answer."),
    LINK_CLOCK_OFFSET_SECONDS(
            GAUGE,
            "stator_link_clock_offset_seconds{receiving_region}",
            "How far another region's clock is at least ahead of this process's; negative if it is behind. It is absent after a minute without a signed answer."),
    INDEX_LAG_SECONDS(
            GAUGE,
            "stator_index_lag_seconds{account,table,index}",
            "How far a global secondary index is behind its table. It has all changes that are older than this."),
    INDEX_LAG_BYTES(
            GAUGE,
            "stator_index_lag_bytes{account,table,index}",
            "The size of the changes that a global secondary index has not applied yet."),
    INDEX_REPAIRS(
            GAUGE,
            "stator_index_repairs{account,table,index}",
            "Partitions that are repairing a global secondary index from their items. Meanwhile the index may lack changes of any age."),
    PARTITION_TIMESTAMPS_AHEAD_SECONDS(
            GAUGE,
            "stator_partition_timestamps_ahead_seconds{node,group,account,table}",
            "How far the timestamps of a partition are ahead of its leader's clock, if by more than 10 s. The label group is the partition's number."),

    // ---- Replication

    REPLICAS(GAUGE, "stator_replicas{node}", "Replicas of partitions on a node."),
    GROUPS_LED(GAUGE, "stator_groups_led{node}", "Partitions that a node leads."),
    REPLICAS_STOPPED(
            GAUGE,
            "stator_replicas_stopped{node}",
            "Replicas that have stopped after an error. The node's log says why."),
    REPLICAS_INCOMPLETE(
            GAUGE,
            "stator_replicas_incomplete{node}",
            "Replicas that are missing, damaged, stopped or still being copied, and log replicas."),
    REPLICAS_MISSING(
            GAUGE,
            "stator_replicas_missing{node}",
            "Replicas that a node should have but does not."),
    REPLICAS_DAMAGED(
            GAUGE,
            "stator_replicas_damaged{node}",
            "Replicas with damage that is not repaired yet."),
    REPLICAS_LACKING_RECORDS(
            GAUGE,
            "stator_replicas_lacking_stream_records{node}",
            "Replicas that are still copying stream records from other nodes."),
    REPLICAS_LEADERLESS(
            GAUGE,
            "stator_replicas_leaderless{node}",
            "Replicas on a node that see no leader of their partition."),
    QUORUM(
            GAUGE,
            "stator_quorum{node}",
            "1 while the control plane, which needs a quorum, answers a node. It follows a loss of nodes within 10 s."),
    NODES_UNHEARD(
            GAUGE,
            "stator_nodes_unheard{node}",
            "Nodes that this node has been unable to reach for 1.2 s or more."),
    SNAPSHOT_RECEIVED_BYTES(
            COUNTER,
            "stator_snapshot_received_bytes_total{node}",
            "The data that a node has received to build replicas."),
    REPLICA_LAG_ENTRIES(
            GAUGE,
            "stator_replica_lag_entries{node,member}",
            "Log entries that the node 'member' lacks, in the partitions that 'node' leads. At least 1 while the member is unreachable."),
    HOT_REPLICAS(
            GAUGE,
            "stator_hot_replicas{node,verdict}",
            "Hot replicas on a node. The verdict is split_for_heat, or hot_key or sequential if a split would not help."),
    MEMBERS_ABSENT(
            GAUGE,
            "stator_members_absent{node}",
            "Replicas that are unreachable or replaced by a log replica, in the partitions that a node leads."),
    LOG_REPLICAS(
            GAUGE,
            "stator_log_replicas{node}",
            "Log replicas on a node. They store writes in place of replicas that are down."),
    GROUP_CHANGES(
            COUNTER,
            "stator_group_changes_total{node,change}",
            "Changes in the partitions that a node leads: leader, storage_replica_added, storage_replica_removed, log_replica_added, log_replica_removed."),
    LOG_ENTRIES_KEPT(
            GAUGE, "stator_log_entries_kept{node}", "Entries in the replication logs of a node."),
    LOG_ENTRIES_UNCOMMITTED(
            GAUGE,
            "stator_log_entries_uncommitted{node}",
            "Entries in the replication logs that a node does not know to be committed yet."),

    // ---- The archive

    ARCHIVE_SPOOL_BYTES(
            GAUGE,
            "stator_archive_spool_bytes{node}",
            "The size of the changes that a node has yet to upload to the archive."),
    ARCHIVE_SPOOL_AGE_SECONDS(
            GAUGE,
            "stator_archive_spool_age_seconds{node}",
            "How long the oldest change on a node has waited for its upload."),
    ARCHIVE_SPOOL_LOST_BYTES(
            COUNTER,
            "stator_archive_spool_lost_bytes_total{node}",
            "Changes that were dropped before their upload, because they exceeded archiveSpool."),
    ARCHIVE_FAILING(
            GAUGE,
            "stator_archive_failing{node}",
            "1 while a node's uploads or its work on the archive fail."),
    ARCHIVE_LAG_SECONDS(
            GAUGE,
            "stator_archive_lag_seconds{node}",
            "The age of the latest restorable time of the table that is furthest behind; NaN if no table has one. Only the node that maintains the archive reports it."),
    ARCHIVE_STORED_BYTES(
            GAUGE,
            "stator_archive_stored_bytes{node}",
            "The size of the archive's data files. Only the node that maintains the archive reports it."),
    ARCHIVE_GAPS(
            GAUGE,
            "stator_archive_gaps{node}",
            "Gaps in the recovery windows of all tables. Only the node that maintains the archive reports it."),
    ARCHIVE_OPEN_FINDINGS(
            GAUGE,
            "stator_archive_open_findings{node}",
            "Unresolved problems that were found in the archive. Only the node that maintains the archive reports it."),
    ARCHIVE_CLOCK_GAP_OPEN(
            GAUGE,
            "stator_archive_clock_gap_open{node}",
            "1 while a recovery window ends at a wrong clock. Only the node that maintains the archive reports it."),
    ARCHIVE_LOST_BACKUPS(
            GAUGE,
            "stator_archive_lost_backups{node}",
            "Backups of the cluster that cannot be restored."),
    ARCHIVE_LOST_WINDOWS(
            GAUGE,
            "stator_archive_lost_windows{node}",
            "Tables whose recovery windows have lost restore points."),
    ARCHIVE_REQUESTS(
            COUNTER,
            "stator_archive_requests_total{kind}",
            "Requests to the archive's object store: create, read, list, delete."),
    ARCHIVE_FAILED_REQUESTS(
            COUNTER,
            "stator_archive_failed_requests_total",
            "Requests that the object store rejected or did not answer."),
    ARCHIVE_WRITTEN_BYTES(
            COUNTER, "stator_archive_written_bytes_total", "Bytes written to the object store."),
    ARCHIVE_READ_BYTES(
            COUNTER, "stator_archive_read_bytes_total", "Bytes read from the object store."),

    // ---- The scrub

    SCRUB_AGE_SECONDS(
            GAUGE,
            "stator_scrub_age_seconds{node}",
            "The longest time since the scrub verified a partition of a node."),
    SCRUB_OVERDUE_PARTITIONS(
            GAUGE,
            "stator_scrub_overdue_partitions{node}",
            "Partitions of a node that were not verified for twice the scrubPeriod."),
    SCRUB_FINDINGS(
            GAUGE,
            "stator_scrub_findings{node,kind}",
            "Differences that the scrub found in the partitions of a node. Every replica counts them."),
    SCRUB_DAMAGED_FILES(
            GAUGE,
            "stator_scrub_damaged_files{node}",
            "Files of a node that failed their last checksum test."),

    // ---- Storage

    DISK_FREE_BYTES(
            GAUGE,
            "stator_disk_free_bytes{node}",
            "The free space on the disk of a node's data directory."),
    DISK_SIZE_BYTES(
            GAUGE,
            "stator_disk_size_bytes{node}",
            "The size of the disk of a node's data directory."),
    DISK_FULL(
            GAUGE,
            "stator_disk_full{node}",
            "1 while a node rejects writes because its disk is full."),
    STORE_BYTES(GAUGE, "stator_store_bytes{node}", "The size of the data files of a node's store."),
    STORE_BLOCK_CACHE_BYTES(
            GAUGE,
            "stator_store_block_cache_bytes{node}",
            "The memory that the store's block cache uses."),
    STORE_GETS(
            COUNTER,
            "stator_store_gets_total{node}",
            "Single items that were read from the store."),
    STORE_GET_CACHE_HITS(
            COUNTER,
            "stator_store_get_cache_hits_total{node}",
            "Reads of single items that were served from memory."),
    STORE_GET_READ_BYTES(
            COUNTER,
            "stator_store_get_read_bytes_total{node}",
            "Bytes that reads of single items have read from files."),
    STORE_STALL_SECONDS(
            COUNTER,
            "stator_store_stall_seconds_total{node}",
            "The time that writes to the store have waited for flushes and compactions."),
    STORE_PENDING_COMPACTION_BYTES(
            GAUGE,
            "stator_store_pending_compaction_bytes{node}",
            "The data that compactions have yet to write."),
    STORE_LEVEL0_FILES(
            GAUGE,
            "stator_store_level0_files{node}",
            "The newest files of the store, which every read consults. From 26 on, writes are slowed down."),
    CHANGE_LOG_BYTES(
            GAUGE,
            "stator_change_log_bytes{node}",
            "The disk space that stream records use on a node."),
    CHANGE_LOG_FILES(GAUGE, "stator_change_log_files{node}", "Files of stream records on a node."),
    CHANGE_LOG_AGE_SECONDS(
            GAUGE,
            "stator_change_log_age_seconds{node}",
            "The age of the oldest stream record on a node; 0 if there is none."),
    CHANGE_LOG_FILES_OVER_BUDGET(
            GAUGE,
            "stator_change_log_files_over_budget{node}",
            "Files of stream records that were deleted early for lack of space, since the node started."),
    BACKLOG_BYTES(
            GAUGE,
            "stator_backlog_bytes{node}",
            "The disk space of log entries that a node keeps for lagging replicas and indexes, for up to an hour."),

    // ---- Nodes and their connections

    NODE_RUNNING(
            GAUGE,
            "stator_node_running{node}",
            "1 for a running node; 0 for one that has stopped or lost its data directory."),
    NODE_LOAD(
            GAUGE,
            "stator_node_load{node}",
            "The share of about the last 10 s in which a node's shards were busy, from 0 to 1."),
    NODE_LATENCY_SECONDS(
            GAUGE,
            "stator_node_latency_seconds{node,part}",
            "The figures by which a node compares itself with the others, as medians of 3 s. The part is disk (a sync), network (a round trip to the nearest other zone) or processor (a small task, with the wait for a processor)."),
    NODE_CAPACITY_UNITS(
            GAUGE,
            "stator_node_capacity_units{node}",
            "The read units a second that a node can serve. A write unit counts as three."),
    NODE_PROVISIONED_UNITS(
            GAUGE,
            "stator_node_provisioned_units{node}",
            "The part of that which tables and indexes have provisioned; 0 while throttling is off."),
    NODE_PLACE(
            GAUGE,
            "stator_node_place{node,member,zone,rack}",
            "1 for each node, with its zone and rack. The label member is its name in stator admin."),
    NODE_ROLE(GAUGE, "stator_node_role{node,role}", "1 for each role that a node has."),
    FEATURE_LEVEL(
            GAUGE,
            "stator_feature_level{node}",
            "The cluster's feature level, as a node knows it."),
    FEATURE_LEVEL_OFFERED(
            GAUGE,
            "stator_feature_level_offered{node}",
            "The highest feature level that a node's build and configuration allow."),
    FEATURE_LEVEL_HELD(
            GAUGE,
            "stator_feature_level_held{node,by}",
            "1 while the cluster is kept below the highest feature level of a node's build: by a rollout, or by that node's configuration."),
    BUILD_INFO(
            GAUGE,
            "stator_build_info{node,version,commit,highest_level}",
            "1 for each node, with its build."),
    ALARM(GAUGE, "stator_alarm{alarm,severity,subject,page}", "1 for each alarm that fires."),
    WALL_CLOCK_OFFSET_SECONDS(
            GAUGE,
            "stator_wall_clock_offset_seconds",
            "How far this node's clock is ahead of those of the other nodes."),
    RPC_CONNECTIONS(
            GAUGE,
            "stator_rpc_connections{tls}",
            "Incoming connections from other nodes, with and without TLS."),
    RPC_REFUSED(
            COUNTER,
            "stator_rpc_refused_total",
            "Connections between nodes that were rejected because the peer did not prove its name."),
    RPC_CERTIFICATE_DAYS_LEFT(
            GAUGE,
            "stator_rpc_certificate_days_left",
            "Days until this node's certificate or its authority expires."),
    TLS_CERTIFICATE_DAYS_LEFT(
            GAUGE,
            "stator_tls_certificate_days_left",
            "Days until the certificate for clients expires."),
    MEMORY_BUDGET_BYTES(GAUGE, "stator_memory_budget_bytes", "The memory budget of the process."),

    // ---- The JVM, under the names of Prometheus's client library for Java

    JVM_MEMORY_USED_BYTES(GAUGE, "jvm_memory_used_bytes{area}", "Memory in use."),
    JVM_MEMORY_COMMITTED_BYTES(
            GAUGE, "jvm_memory_committed_bytes{area}", "Memory that the JVM has committed."),
    JVM_MEMORY_MAX_BYTES(
            GAUGE, "jvm_memory_max_bytes{area}", "The JVM's memory limit; -1 if there is none."),
    JVM_GC_COLLECTION_SECONDS(
            SUMMARY,
            "jvm_gc_collection_seconds{gc}",
            "Garbage collections, and the time that they took."),
    JVM_THREADS_CURRENT(GAUGE, "jvm_threads_current", "Threads."),
    PROCESS_CPU_SECONDS(COUNTER, "process_cpu_seconds_total", "Processor time, user and system."),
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

    /**
     * Declares a metric.
     *
     * @param selector the name with the labels in braces, as in a Prometheus query
     */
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
