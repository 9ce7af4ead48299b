package dev.stator.api.catalogue;

import static dev.stator.api.catalogue.Audience.CLIENTS;
import static dev.stator.api.catalogue.Audience.KMS_CLIENTS;
import static dev.stator.api.catalogue.Audience.LAMBDA_CLIENTS;
import static dev.stator.api.catalogue.Audience.OPERATORS;
import static dev.stator.api.catalogue.Audience.REPLICATORS;
import static dev.stator.api.catalogue.Audience.STREAM_CLIENTS;
import static dev.stator.api.catalogue.Audience.STS_CLIENTS;
import static dev.stator.api.catalogue.IamAction.OF_MEMBERS;
import static dev.stator.api.catalogue.IamAction.dynamodb;
import static dev.stator.api.catalogue.IamAction.kms;
import static dev.stator.api.catalogue.IamAction.lambda;
import static dev.stator.api.catalogue.IamAction.stator;
import static dev.stator.api.catalogue.IamAction.sts;
import static dev.stator.api.catalogue.Metering.BATCH;
import static dev.stator.api.catalogue.Metering.ITEMS;
import static dev.stator.api.catalogue.Metering.NONE;
import static dev.stator.api.catalogue.Metering.RECORDS;
import static dev.stator.api.catalogue.Trait.ENCLOSING;
import static dev.stator.api.catalogue.Trait.FOR_TESTS;
import static dev.stator.api.catalogue.Trait.NAMES_NEW_TABLE;
import static dev.stator.api.catalogue.Trait.POLLED;
import static dev.stator.api.catalogue.Trait.QUEUED_BY_TABLE;
import static dev.stator.api.catalogue.Trait.READS_STREAM_SHARD;
import static dev.stator.api.catalogue.Trait.SINGLE_ITEM;
import static dev.stator.api.catalogue.Trait.SLOW_TO_PARSE;
import static dev.stator.api.catalogue.Trait.STARTS_SESSION;
import static dev.stator.api.catalogue.Trait.TWO_PHASE_WRITE;
import static dev.stator.api.catalogue.Trait.UNBUILT;
import static dev.stator.api.catalogue.Trait.UNLOCKS_RESOURCE;
import static dev.stator.model.error.ThrottlingReason.Access.READ;
import static dev.stator.model.error.ThrottlingReason.Access.WRITE;

import dev.stator.model.error.ThrottlingReason.Access;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue of all that a client or an operator may ask for. A row states the name, the
 * audience, the IAM action, whether the operation reads or writes, how it is metered, and any
 * {@link RestRoute} and {@link Trait}s. The actions of DynamoDB are those of the Service
 * Authorization Reference.
 */
public enum Operation {
    PUT_ITEM("PutItem", CLIENTS, dynamodb("PutItem"), WRITE, ITEMS, SINGLE_ITEM),
    GET_ITEM("GetItem", CLIENTS, dynamodb("GetItem"), READ, ITEMS, SINGLE_ITEM),
    UPDATE_ITEM("UpdateItem", CLIENTS, dynamodb("UpdateItem"), WRITE, ITEMS, SINGLE_ITEM),
    DELETE_ITEM("DeleteItem", CLIENTS, dynamodb("DeleteItem"), WRITE, ITEMS, SINGLE_ITEM),
    QUERY("Query", CLIENTS, dynamodb("Query"), READ, ITEMS, QUEUED_BY_TABLE),
    SCAN("Scan", CLIENTS, dynamodb("Scan"), READ, ITEMS, QUEUED_BY_TABLE),
    BATCH_GET_ITEM("BatchGetItem", CLIENTS, dynamodb("BatchGetItem"), READ, BATCH),
    BATCH_WRITE_ITEM(
            "BatchWriteItem",
            CLIENTS,
            dynamodb("BatchWriteItem"),
            WRITE,
            BATCH,
            QUEUED_BY_TABLE,
            SLOW_TO_PARSE),
    TRANSACT_GET_ITEMS("TransactGetItems", CLIENTS, OF_MEMBERS, READ, ITEMS, ENCLOSING),
    TRANSACT_WRITE_ITEMS(
            "TransactWriteItems",
            CLIENTS,
            OF_MEMBERS,
            WRITE,
            ITEMS,
            TWO_PHASE_WRITE,
            SLOW_TO_PARSE,
            ENCLOSING),
    EXECUTE_STATEMENT("ExecuteStatement", CLIENTS, OF_MEMBERS, WRITE, ITEMS, QUEUED_BY_TABLE),
    BATCH_EXECUTE_STATEMENT("BatchExecuteStatement", CLIENTS, OF_MEMBERS, WRITE, BATCH, ENCLOSING),
    EXECUTE_TRANSACTION(
            "ExecuteTransaction", CLIENTS, OF_MEMBERS, WRITE, ITEMS, TWO_PHASE_WRITE, ENCLOSING),

    CREATE_TABLE("CreateTable", CLIENTS, dynamodb("CreateTable"), WRITE, NONE, NAMES_NEW_TABLE),
    DESCRIBE_TABLE("DescribeTable", CLIENTS, dynamodb("DescribeTable"), READ, NONE),
    LIST_TABLES("ListTables", CLIENTS, dynamodb("ListTables"), READ, NONE),
    DELETE_TABLE("DeleteTable", CLIENTS, dynamodb("DeleteTable"), WRITE, NONE),
    UPDATE_TABLE("UpdateTable", CLIENTS, dynamodb("UpdateTable"), WRITE, NONE),
    DESCRIBE_LIMITS("DescribeLimits", CLIENTS, dynamodb("DescribeLimits"), READ, NONE),
    DESCRIBE_ENDPOINTS("DescribeEndpoints", CLIENTS, dynamodb("DescribeEndpoints"), READ, NONE),
    DESCRIBE_TIME_TO_LIVE(
            "DescribeTimeToLive", CLIENTS, dynamodb("DescribeTimeToLive"), READ, NONE),
    LIST_TAGS_OF_RESOURCE(
            "ListTagsOfResource", CLIENTS, dynamodb("ListTagsOfResource"), READ, NONE),
    TAG_RESOURCE("TagResource", CLIENTS, dynamodb("TagResource"), WRITE, NONE),
    UNTAG_RESOURCE("UntagResource", CLIENTS, dynamodb("UntagResource"), WRITE, NONE),
    PUT_RESOURCE_POLICY("PutResourcePolicy", CLIENTS, dynamodb("PutResourcePolicy"), WRITE, NONE),
    GET_RESOURCE_POLICY("GetResourcePolicy", CLIENTS, dynamodb("GetResourcePolicy"), READ, NONE),
    DELETE_RESOURCE_POLICY(
            "DeleteResourcePolicy",
            CLIENTS,
            dynamodb("DeleteResourcePolicy"),
            WRITE,
            NONE,
            UNLOCKS_RESOURCE),
    UPDATE_TIME_TO_LIVE("UpdateTimeToLive", CLIENTS, dynamodb("UpdateTimeToLive"), WRITE, NONE),
    DESCRIBE_CONTRIBUTOR_INSIGHTS(
            "DescribeContributorInsights",
            CLIENTS,
            dynamodb("DescribeContributorInsights"),
            READ,
            NONE),
    LIST_CONTRIBUTOR_INSIGHTS(
            "ListContributorInsights", CLIENTS, dynamodb("ListContributorInsights"), READ, NONE),
    UPDATE_CONTRIBUTOR_INSIGHTS(
            "UpdateContributorInsights",
            CLIENTS,
            dynamodb("UpdateContributorInsights"),
            WRITE,
            NONE),

    LIST_STREAMS("ListStreams", STREAM_CLIENTS, dynamodb("ListStreams"), READ, NONE),
    DESCRIBE_STREAM("DescribeStream", STREAM_CLIENTS, dynamodb("DescribeStream"), READ, NONE),
    GET_SHARD_ITERATOR(
            "GetShardIterator",
            STREAM_CLIENTS,
            dynamodb("GetShardIterator"),
            READ,
            NONE,
            READS_STREAM_SHARD),
    GET_RECORDS(
            "GetRecords",
            STREAM_CLIENTS,
            dynamodb("GetRecords"),
            READ,
            RECORDS,
            READS_STREAM_SHARD),

    DESCRIBE_CONTINUOUS_BACKUPS(
            "DescribeContinuousBackups",
            CLIENTS,
            dynamodb("DescribeContinuousBackups"),
            READ,
            NONE),
    UPDATE_CONTINUOUS_BACKUPS(
            "UpdateContinuousBackups", CLIENTS, dynamodb("UpdateContinuousBackups"), WRITE, NONE),
    RESTORE_TABLE_TO_POINT_IN_TIME(
            "RestoreTableToPointInTime",
            CLIENTS,
            dynamodb("RestoreTableToPointInTime"),
            WRITE,
            NONE),
    CREATE_BACKUP("CreateBackup", CLIENTS, dynamodb("CreateBackup"), WRITE, NONE),
    DESCRIBE_BACKUP("DescribeBackup", CLIENTS, dynamodb("DescribeBackup"), READ, NONE),
    DELETE_BACKUP("DeleteBackup", CLIENTS, dynamodb("DeleteBackup"), WRITE, NONE),
    LIST_BACKUPS("ListBackups", CLIENTS, dynamodb("ListBackups"), READ, NONE),
    RESTORE_TABLE_FROM_BACKUP(
            "RestoreTableFromBackup", CLIENTS, dynamodb("RestoreTableFromBackup"), WRITE, NONE),
    EXPORT_TABLE_TO_POINT_IN_TIME(
            "ExportTableToPointInTime", CLIENTS, dynamodb("ExportTableToPointInTime"), WRITE, NONE),
    DESCRIBE_EXPORT("DescribeExport", CLIENTS, dynamodb("DescribeExport"), READ, NONE),
    LIST_EXPORTS("ListExports", CLIENTS, dynamodb("ListExports"), READ, NONE),
    IMPORT_TABLE("ImportTable", CLIENTS, dynamodb("ImportTable"), WRITE, NONE, NAMES_NEW_TABLE),
    DESCRIBE_IMPORT("DescribeImport", CLIENTS, dynamodb("DescribeImport"), READ, NONE),
    LIST_IMPORTS("ListImports", CLIENTS, dynamodb("ListImports"), READ, NONE),

    CREATE_GLOBAL_TABLE(
            "CreateGlobalTable", CLIENTS, dynamodb("CreateGlobalTable"), WRITE, NONE, UNBUILT),
    DESCRIBE_GLOBAL_TABLE(
            "DescribeGlobalTable", CLIENTS, dynamodb("DescribeGlobalTable"), READ, NONE, UNBUILT),
    LIST_GLOBAL_TABLES(
            "ListGlobalTables", CLIENTS, dynamodb("ListGlobalTables"), READ, NONE, UNBUILT),
    UPDATE_GLOBAL_TABLE(
            "UpdateGlobalTable", CLIENTS, dynamodb("UpdateGlobalTable"), WRITE, NONE, UNBUILT),
    DESCRIBE_GLOBAL_TABLE_SETTINGS(
            "DescribeGlobalTableSettings",
            CLIENTS,
            dynamodb("DescribeGlobalTableSettings"),
            READ,
            NONE,
            UNBUILT),
    UPDATE_GLOBAL_TABLE_SETTINGS(
            "UpdateGlobalTableSettings",
            CLIENTS,
            dynamodb("UpdateGlobalTableSettings"),
            WRITE,
            NONE,
            UNBUILT),
    DESCRIBE_TABLE_REPLICA_AUTO_SCALING(
            "DescribeTableReplicaAutoScaling",
            CLIENTS,
            dynamodb("DescribeTableReplicaAutoScaling"),
            READ,
            NONE,
            UNBUILT),
    UPDATE_TABLE_REPLICA_AUTO_SCALING(
            "UpdateTableReplicaAutoScaling",
            CLIENTS,
            dynamodb("UpdateTableReplicaAutoScaling"),
            WRITE,
            NONE,
            UNBUILT),
    ENABLE_KINESIS_STREAMING_DESTINATION(
            "EnableKinesisStreamingDestination",
            CLIENTS,
            dynamodb("EnableKinesisStreamingDestination"),
            WRITE,
            NONE,
            UNBUILT),
    DISABLE_KINESIS_STREAMING_DESTINATION(
            "DisableKinesisStreamingDestination",
            CLIENTS,
            dynamodb("DisableKinesisStreamingDestination"),
            WRITE,
            NONE,
            UNBUILT),
    DESCRIBE_KINESIS_STREAMING_DESTINATION(
            "DescribeKinesisStreamingDestination",
            CLIENTS,
            dynamodb("DescribeKinesisStreamingDestination"),
            READ,
            NONE,
            UNBUILT),
    UPDATE_KINESIS_STREAMING_DESTINATION(
            "UpdateKinesisStreamingDestination",
            CLIENTS,
            dynamodb("UpdateKinesisStreamingDestination"),
            WRITE,
            NONE,
            UNBUILT),
    SEARCH_VECTORS(
            "SearchVectors",
            CLIENTS,
            dynamodb("SearchVectors"),
            READ,
            ITEMS,
            QUEUED_BY_TABLE,
            SLOW_TO_PARSE),
    START_BULK_PUT_ITEMS(
            "StartBulkPutItems", CLIENTS, dynamodb("BulkPutItems"), WRITE, NONE, UNBUILT),
    DESCRIBE_BULK_OPERATION(
            "DescribeBulkOperation",
            CLIENTS,
            dynamodb("DescribeBulkOperation"),
            READ,
            NONE,
            UNBUILT),
    LIST_BULK_OPERATIONS(
            "ListBulkOperations", CLIENTS, dynamodb("ListBulkOperations"), READ, NONE, UNBUILT),
    CANCEL_BULK_OPERATION(
            "CancelBulkOperation", CLIENTS, dynamodb("CancelBulkOperation"), WRITE, NONE, UNBUILT),

    CREATE_EVENT_SOURCE_MAPPING(
            "CreateEventSourceMapping",
            LAMBDA_CLIENTS,
            lambda("CreateEventSourceMapping"),
            WRITE,
            NONE,
            new RestRoute("POST", "/2015-03-31/event-source-mappings", 202)),
    GET_EVENT_SOURCE_MAPPING(
            "GetEventSourceMapping",
            LAMBDA_CLIENTS,
            lambda("GetEventSourceMapping"),
            READ,
            NONE,
            new RestRoute("GET", "/2015-03-31/event-source-mappings/{UUID}", 200)),
    LIST_EVENT_SOURCE_MAPPINGS(
            "ListEventSourceMappings",
            LAMBDA_CLIENTS,
            lambda("ListEventSourceMappings"),
            READ,
            NONE,
            new RestRoute("GET", "/2015-03-31/event-source-mappings", 200)),
    UPDATE_EVENT_SOURCE_MAPPING(
            "UpdateEventSourceMapping",
            LAMBDA_CLIENTS,
            lambda("UpdateEventSourceMapping"),
            WRITE,
            NONE,
            new RestRoute("PUT", "/2015-03-31/event-source-mappings/{UUID}", 202)),
    DELETE_EVENT_SOURCE_MAPPING(
            "DeleteEventSourceMapping",
            LAMBDA_CLIENTS,
            lambda("DeleteEventSourceMapping"),
            WRITE,
            NONE,
            new RestRoute("DELETE", "/2015-03-31/event-source-mappings/{UUID}", 202)),
    // The prefix keeps these apart from DynamoDB's in metrics.
    LAMBDA_LIST_TAGS(
            "LambdaListTags",
            LAMBDA_CLIENTS,
            lambda("ListTags"),
            READ,
            NONE,
            new RestRoute("GET", "/2017-03-31/tags/{Resource}", 200)),
    LAMBDA_TAG_RESOURCE(
            "LambdaTagResource",
            LAMBDA_CLIENTS,
            lambda("TagResource"),
            WRITE,
            NONE,
            new RestRoute("POST", "/2017-03-31/tags/{Resource}", 204)),
    LAMBDA_UNTAG_RESOURCE(
            "LambdaUntagResource",
            LAMBDA_CLIENTS,
            lambda("UntagResource"),
            WRITE,
            NONE,
            new RestRoute("DELETE", "/2017-03-31/tags/{Resource}", 204)),

    ASSUME_ROLE("AssumeRole", STS_CLIENTS, sts("AssumeRole"), READ, NONE, STARTS_SESSION),
    ASSUME_ROLE_WITH_WEB_IDENTITY(
            "AssumeRoleWithWebIdentity",
            STS_CLIENTS,
            sts("AssumeRoleWithWebIdentity"),
            READ,
            NONE,
            STARTS_SESSION),
    GET_CALLER_IDENTITY(
            "GetCallerIdentity", STS_CLIENTS, sts("GetCallerIdentity"), READ, NONE, POLLED),

    DESCRIBE_KEY("DescribeKey", KMS_CLIENTS, kms("DescribeKey"), READ, NONE),

    DESCRIBE_REPLICA("DescribeReplica", REPLICATORS, stator("DescribeReplica"), READ, NONE),
    CONTROL_REPLICA("ControlReplica", REPLICATORS, stator("ControlReplica"), WRITE, NONE),
    APPLY_WRITES("ApplyWrites", REPLICATORS, stator("ApplyWrites"), WRITE, NONE),
    LIST_VERSIONS("ListVersions", REPLICATORS, stator("ListVersions"), READ, NONE),
    READ_ITEMS("ReadItems", REPLICATORS, stator("ReadItems"), READ, NONE),
    FIND_SHARD_END("FindShardEnd", REPLICATORS, stator("FindShardEnd"), READ, NONE),
    PURGE_TOMBSTONES("PurgeTombstones", REPLICATORS, stator("PurgeTombstones"), WRITE, NONE),

    LIST_NODES("ListNodes", OPERATORS, stator("ListNodes"), READ, NONE),
    LIST_GROUPS("ListGroups", OPERATORS, stator("ListGroups"), READ, NONE),
    LIST_PARTITIONS("ListPartitions", OPERATORS, stator("ListPartitions"), READ, NONE),
    DESCRIBE_HEAT("DescribeHeat", OPERATORS, stator("DescribeHeat"), READ, NONE),
    LIST_SCRUBS("ListScrubs", OPERATORS, stator("ListScrubs"), READ, NONE),
    LIST_REPLICATION("ListReplication", OPERATORS, stator("ListReplication"), READ, NONE),
    VERIFY_REPLICATION("VerifyReplication", OPERATORS, stator("VerifyReplication"), WRITE, NONE),
    LIST_EVENTS("ListEvents", OPERATORS, stator("ListEvents"), READ, NONE),
    LIST_REMARKS("ListRemarks", OPERATORS, stator("ListRemarks"), READ, NONE),
    DESCRIBE_AVAILABILITY(
            "DescribeAvailability", OPERATORS, stator("DescribeAvailability"), READ, NONE),
    DESCRIBE_DIAGNOSTICS(
            "DescribeDiagnostics", OPERATORS, stator("DescribeDiagnostics"), READ, NONE),
    LIST_ALARMS("ListAlarms", OPERATORS, stator("ListAlarms"), READ, NONE),
    LIST_SLOW_REQUESTS("ListSlowRequests", OPERATORS, stator("ListSlowRequests"), READ, NONE),
    DESCRIBE_NODE_METRICS(
            "DescribeNodeMetrics", OPERATORS, stator("DescribeNodeMetrics"), READ, NONE),
    DESCRIBE_TABLE_METRICS(
            "DescribeTableMetrics", OPERATORS, stator("DescribeTableMetrics"), READ, NONE),
    CONFIGURE_THROTTLING(
            "ConfigureThrottling", OPERATORS, stator("ConfigureThrottling"), WRITE, NONE),
    DESCRIBE_CAPACITY("DescribeCapacity", OPERATORS, stator("DescribeCapacity"), READ, NONE),
    DESCRIBE_ARCHIVE("DescribeArchive", OPERATORS, stator("DescribeArchive"), READ, NONE),
    LIST_WORKERS("ListWorkers", OPERATORS, stator("ListWorkers"), READ, NONE),
    CHECK_ARCHIVE("CheckArchive", OPERATORS, stator("CheckArchive"), READ, NONE),
    LIST_LOSSES("ListLosses", OPERATORS, stator("ListLosses"), READ, NONE),

    ACCEPT_LOSS("AcceptLoss", OPERATORS, stator("AcceptLoss"), WRITE, NONE),
    DRAIN_NODE("DrainNode", OPERATORS, stator("DrainNode"), WRITE, NONE),
    REMOVE_NODE("RemoveNode", OPERATORS, stator("RemoveNode"), WRITE, NONE),
    REPLACE_NODE("ReplaceNode", OPERATORS, stator("ReplaceNode"), WRITE, NONE),
    REMOVE_REGION("RemoveRegion", OPERATORS, stator("RemoveRegion"), WRITE, NONE),
    ACCEPT_REMOVAL("AcceptRemoval", OPERATORS, stator("AcceptRemoval"), WRITE, NONE),
    RECONCILE_REGION("ReconcileRegion", OPERATORS, stator("ReconcileRegion"), WRITE, NONE),
    RESTORE_CLUSTER("RestoreCluster", OPERATORS, stator("RestoreCluster"), WRITE, NONE),
    EXPLAIN_ACCESS("ExplainAccess", OPERATORS, stator("ExplainAccess"), READ, NONE),
    PAUSE_REPLICATION("PauseReplication", OPERATORS, stator("PauseReplication"), WRITE, NONE),
    LIST_JOBS("ListJobs", OPERATORS, stator("ListJobs"), READ, NONE),
    CANCEL_JOB("CancelJob", OPERATORS, stator("CancelJob"), WRITE, NONE),
    RESTORE_ARCHIVED_TABLE(
            "RestoreArchivedTable", OPERATORS, stator("RestoreArchivedTable"), WRITE, NONE),

    RESET_ACCOUNT("ResetAccount", OPERATORS, stator("ResetAccount"), WRITE, NONE, FOR_TESTS),
    DROP_ACCOUNT("DropAccount", OPERATORS, stator("DropAccount"), WRITE, NONE, FOR_TESTS),
    SAVE_STATE("SaveState", OPERATORS, stator("SaveState"), WRITE, NONE, FOR_TESTS),
    RESTORE_STATE("RestoreState", OPERATORS, stator("RestoreState"), WRITE, NONE, FOR_TESTS),
    DELETE_STATE("DeleteState", OPERATORS, stator("DeleteState"), WRITE, NONE, FOR_TESTS),
    EMPTY_TABLE("EmptyTable", OPERATORS, stator("EmptyTable"), WRITE, NONE, FOR_TESTS),
    SET_TIME("SetTime", OPERATORS, stator("SetTime"), WRITE, NONE, FOR_TESTS),
    GET_REQUESTS("GetRequests", OPERATORS, stator("GetRequests"), READ, NONE, FOR_TESTS),
    SET_FAULTS("SetFaults", OPERATORS, stator("SetFaults"), WRITE, NONE, FOR_TESTS),
    INJECT_FAULT("InjectFault", OPERATORS, stator("InjectFault"), WRITE, NONE, FOR_TESTS),
    PAUSE_INDEX("PauseIndex", OPERATORS, stator("PauseIndex"), WRITE, NONE, FOR_TESTS),
    RESUME_INDEX("ResumeIndex", OPERATORS, stator("ResumeIndex"), WRITE, NONE, FOR_TESTS),
    GET_FAULT_REPORT("GetFaultReport", OPERATORS, stator("GetFaultReport"), READ, NONE, FOR_TESTS);

    private static final Map<String, Operation> BY_TARGET = new HashMap<>();

    static {
        for (Operation operation : values()) {
            if (!operation.isOfLambda() && !operation.isForReplicators() && !operation.isOfSts()) {
                BY_TARGET.put(operation.target(), operation);
            }
        }
    }

    private final String wireName;
    private final Audience audience;

    @SuppressWarnings("ImmutableEnumChecker") // IamAction is an immutable record.
    private final IamAction action;

    private final Access access;
    private final Metering metering;

    @SuppressWarnings("ImmutableEnumChecker") // RestRoute is an immutable record.
    private final @Nullable RestRoute route;

    @SuppressWarnings("ImmutableEnumChecker") // Only the constructor changes it.
    private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    Operation(
            String wireName,
            Audience audience,
            IamAction action,
            Access access,
            Metering metering,
            Trait... traits) {
        this(wireName, audience, action, access, metering, null, traits);
    }

    Operation(
            String wireName,
            Audience audience,
            IamAction action,
            Access access,
            Metering metering,
            @Nullable RestRoute route,
            Trait... traits) {
        this.wireName = wireName;
        this.audience = audience;
        this.action = action;
        this.access = access;
        this.metering = metering;
        this.route = route;
        Collections.addAll(this.traits, traits);
    }

    /** The operation that the value of X-Amz-Target names; empty if there is none. */
    public static Optional<Operation> forTarget(@Nullable String target) {
        return target == null ? Optional.empty() : Optional.ofNullable(BY_TARGET.get(target));
    }

    /** Whether the value of X-Amz-Target names a call of KMS, even one that is not listed here. */
    public static boolean isTargetOfKms(@Nullable String target) {
        return target != null && target.startsWith(KMS_CLIENTS.targetPrefix());
    }

    /** The name in the API reference. */
    public String wireName() {
        return wireName;
    }

    /** The value of the X-Amz-Target header that names the operation. */
    public String target() {
        return audience.targetPrefix() + wireName;
    }

    /** Returns the method and the path that name the operation, if it belongs to a REST API. */
    public Optional<RestRoute> route() {
        return Optional.ofNullable(route);
    }

    public Audience audience() {
        return audience;
    }

    public boolean isForOperators() {
        return audience == OPERATORS;
    }

    /** Returns whether it belongs to Lambda's API, where an HTTP route replaces X-Amz-Target. */
    public boolean isOfLambda() {
        return audience == LAMBDA_CLIENTS;
    }

    /** Returns whether only the replicators of global tables call it. It then has no JSON form. */
    public boolean isForReplicators() {
        return audience == REPLICATORS;
    }

    /** Returns whether it belongs to STS's API, which uses no JSON and reaches no router. */
    public boolean isOfSts() {
        return audience == STS_CLIENTS;
    }

    public IamAction action() {
        return action;
    }

    /** Returns whether the operation never changes anything. PartiQL operations count as writes. */
    public boolean isReadOnly() {
        return access == READ;
    }

    public Metering metering() {
        return metering;
    }

    public boolean has(Trait trait) {
        return traits.contains(trait);
    }
}
