package dev.stator.core.operations.api;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The catalogue of what a client may ask for: the operations of the API. */
public enum Operation {
    PUT_ITEM("PutItem"),
    GET_ITEM("GetItem"),
    UPDATE_ITEM("UpdateItem"),
    DELETE_ITEM("DeleteItem"),
    QUERY("Query"),
    SCAN("Scan"),
    BATCH_GET_ITEM("BatchGetItem"),
    BATCH_WRITE_ITEM("BatchWriteItem"),
    TRANSACT_GET_ITEMS("TransactGetItems"),
    TRANSACT_WRITE_ITEMS("TransactWriteItems"),
    EXECUTE_STATEMENT("ExecuteStatement"),
    BATCH_EXECUTE_STATEMENT("BatchExecuteStatement"),
    EXECUTE_TRANSACTION("ExecuteTransaction"),
    CREATE_TABLE("CreateTable"),
    DESCRIBE_TABLE("DescribeTable"),
    LIST_TABLES("ListTables"),
    DELETE_TABLE("DeleteTable"),
    UPDATE_TABLE("UpdateTable"),
    DESCRIBE_LIMITS("DescribeLimits"),
    DESCRIBE_ENDPOINTS("DescribeEndpoints"),
    DESCRIBE_TIME_TO_LIVE("DescribeTimeToLive"),
    DESCRIBE_CONTINUOUS_BACKUPS("DescribeContinuousBackups"),
    UPDATE_CONTINUOUS_BACKUPS("UpdateContinuousBackups"),
    RESTORE_TABLE_TO_POINT_IN_TIME("RestoreTableToPointInTime"),
    LIST_TAGS_OF_RESOURCE("ListTagsOfResource"),
    TAG_RESOURCE("TagResource"),
    UNTAG_RESOURCE("UntagResource"),
    PUT_RESOURCE_POLICY("PutResourcePolicy"),
    GET_RESOURCE_POLICY("GetResourcePolicy"),
    DELETE_RESOURCE_POLICY("DeleteResourcePolicy"),
    UPDATE_TIME_TO_LIVE("UpdateTimeToLive"),
    LIST_STREAMS("ListStreams"),
    DESCRIBE_STREAM("DescribeStream"),
    GET_SHARD_ITERATOR("GetShardIterator"),
    GET_RECORDS("GetRecords"),

    LIST_NODES("ListNodes"),
    LIST_GROUPS("ListGroups"),
    LIST_PARTITIONS("ListPartitions"),
    DESCRIBE_HEAT("DescribeHeat"),
    LIST_SCRUBS("ListScrubs"),
    LIST_EVENTS("ListEvents"),
    DESCRIBE_AVAILABILITY("DescribeAvailability"),
    LIST_ALARMS("ListAlarms"),
    CONFIGURE_THROTTLING("ConfigureThrottling"),
    DESCRIBE_CAPACITY("DescribeCapacity"),
    DESCRIBE_ARCHIVE("DescribeArchive"),
    ACCEPT_LOSS("AcceptLoss"),
    DRAIN_NODE("DrainNode"),
    REMOVE_NODE("RemoveNode"),
    REPLACE_NODE("ReplaceNode"),
    RESTORE_CLUSTER("RestoreCluster"),
    LIST_JOBS("ListJobs"),
    CANCEL_JOB("CancelJob"),
    RESTORE_ARCHIVED_TABLE("RestoreArchivedTable"),

    CREATE_BACKUP("CreateBackup"),
    DESCRIBE_BACKUP("DescribeBackup"),
    DELETE_BACKUP("DeleteBackup"),
    LIST_BACKUPS("ListBackups"),
    RESTORE_TABLE_FROM_BACKUP("RestoreTableFromBackup"),

    EXPORT_TABLE_TO_POINT_IN_TIME("ExportTableToPointInTime"),
    DESCRIBE_EXPORT("DescribeExport"),
    LIST_EXPORTS("ListExports"),
    IMPORT_TABLE("ImportTable"),
    DESCRIBE_IMPORT("DescribeImport"),
    LIST_IMPORTS("ListImports"),
    CREATE_GLOBAL_TABLE("CreateGlobalTable", State.UNBUILT),
    DESCRIBE_GLOBAL_TABLE("DescribeGlobalTable", State.UNBUILT),
    LIST_GLOBAL_TABLES("ListGlobalTables", State.UNBUILT),
    UPDATE_GLOBAL_TABLE("UpdateGlobalTable", State.UNBUILT),
    DESCRIBE_GLOBAL_TABLE_SETTINGS("DescribeGlobalTableSettings", State.UNBUILT),
    UPDATE_GLOBAL_TABLE_SETTINGS("UpdateGlobalTableSettings", State.UNBUILT),
    DESCRIBE_TABLE_REPLICA_AUTO_SCALING("DescribeTableReplicaAutoScaling", State.UNBUILT),
    UPDATE_TABLE_REPLICA_AUTO_SCALING("UpdateTableReplicaAutoScaling", State.UNBUILT),
    ENABLE_KINESIS_STREAMING_DESTINATION("EnableKinesisStreamingDestination", State.UNBUILT),
    DISABLE_KINESIS_STREAMING_DESTINATION("DisableKinesisStreamingDestination", State.UNBUILT),
    DESCRIBE_KINESIS_STREAMING_DESTINATION("DescribeKinesisStreamingDestination", State.UNBUILT),
    UPDATE_KINESIS_STREAMING_DESTINATION("UpdateKinesisStreamingDestination", State.UNBUILT),
    DESCRIBE_CONTRIBUTOR_INSIGHTS("DescribeContributorInsights"),
    LIST_CONTRIBUTOR_INSIGHTS("ListContributorInsights"),
    UPDATE_CONTRIBUTOR_INSIGHTS("UpdateContributorInsights"),
    SEARCH_VECTORS("SearchVectors", State.UNBUILT),
    START_BULK_PUT_ITEMS("StartBulkPutItems", State.UNBUILT),
    DESCRIBE_BULK_OPERATION("DescribeBulkOperation", State.UNBUILT),
    LIST_BULK_OPERATIONS("ListBulkOperations", State.UNBUILT),
    CANCEL_BULK_OPERATION("CancelBulkOperation", State.UNBUILT);

    private enum State {
        BUILT,
        /**
         * The feature does not exist here. The operation answers as the service does where a
         * feature is off or nothing of the kind exists, and refuses to switch anything on.
         */
        UNBUILT
    }

    private static final String TARGET_PREFIX = "DynamoDB_20120810.";
    private static final String STREAMS_TARGET_PREFIX = "DynamoDBStreams_20120810.";
    private static final String OPERATORS_TARGET_PREFIX = "StatorAdmin_20261221.";
    private static final Map<String, Operation> BY_TARGET = new HashMap<>();

    static {
        for (Operation operation : values()) {
            BY_TARGET.put(operation.target(), operation);
        }
    }

    private final String wireName;
    private final State state;

    Operation(String wireName) {
        this(wireName, State.BUILT);
    }

    Operation(String wireName, State state) {
        this.wireName = wireName;
        this.state = state;
    }

    /** The value of the X-Amz-Target header that names the operation. */
    public String target() {
        return switch (this) {
            case LIST_STREAMS, DESCRIBE_STREAM, GET_SHARD_ITERATOR, GET_RECORDS ->
                    STREAMS_TARGET_PREFIX + wireName;
            default -> (isForOperators() ? OPERATORS_TARGET_PREFIX : TARGET_PREFIX) + wireName;
        };
    }

    /** Whether it is for operators of the cluster only, and unknown to the service. */
    public boolean isForOperators() {
        return switch (this) {
            case LIST_NODES,
                    LIST_GROUPS,
                    LIST_PARTITIONS,
                    DESCRIBE_HEAT,
                    LIST_SCRUBS,
                    LIST_EVENTS,
                    DESCRIBE_AVAILABILITY,
                    LIST_ALARMS,
                    CONFIGURE_THROTTLING,
                    DESCRIBE_CAPACITY,
                    DESCRIBE_ARCHIVE,
                    ACCEPT_LOSS,
                    RESTORE_CLUSTER,
                    LIST_JOBS,
                    CANCEL_JOB,
                    RESTORE_ARCHIVED_TABLE,
                    DRAIN_NODE,
                    REMOVE_NODE,
                    REPLACE_NODE ->
                    true;
            default -> false;
        };
    }

    /** Whether the operation does what the API says, and not only that there is nothing to do. */
    public boolean isBuilt() {
        return state == State.BUILT;
    }

    /** The name in the API reference. */
    public String wireName() {
        return wireName;
    }

    /** The operation that the value of X-Amz-Target names; empty if there is none. */
    public static Optional<Operation> forTarget(@Nullable String target) {
        return target == null ? Optional.empty() : Optional.ofNullable(BY_TARGET.get(target));
    }
}
