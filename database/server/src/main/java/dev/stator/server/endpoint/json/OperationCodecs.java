package dev.stator.server.endpoint.json;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.catalogue.Trait;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.BatchGetItemResponse;
import dev.stator.api.shapes.BatchWriteItemResponse;
import dev.stator.api.shapes.ContributorInsightsResponse;
import dev.stator.api.shapes.CreateBackupResponse;
import dev.stator.api.shapes.CreateTableResponse;
import dev.stator.api.shapes.DeleteItemResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.DescribeStreamResponse;
import dev.stator.api.shapes.ExecuteStatementResponse;
import dev.stator.api.shapes.ExecuteTransactionResponse;
import dev.stator.api.shapes.GetItemResponse;
import dev.stator.api.shapes.GetRecordsResponse;
import dev.stator.api.shapes.GetShardIteratorResponse;
import dev.stator.api.shapes.ImportExportResponse;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.ListContributorInsightsResponse;
import dev.stator.api.shapes.ListImportExportsResponse;
import dev.stator.api.shapes.ListStreamsResponse;
import dev.stator.api.shapes.PutItemResponse;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.RestoreTableResponse;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.api.shapes.TransactGetItemsResponse;
import dev.stator.api.shapes.TransactWriteItemsResponse;
import dev.stator.api.shapes.UnbuiltResponse;
import dev.stator.api.shapes.UpdateItemResponse;
import dev.stator.api.shapes.UpdateTableResponse;
import dev.stator.protocol.importexport.ImportExportSpec.Kind;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.router.operations.tables.DeleteResourcePolicyRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeEndpointsRequest;
import dev.stator.router.operations.tables.DescribeKeyRequest;
import dev.stator.router.operations.tables.DescribeLimitsRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.DescribeTimeToLiveRequest;
import dev.stator.router.operations.tables.GetResourcePolicyRequest;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.operations.tables.ListTagsOfResourceRequest;
import dev.stator.router.operations.tables.PutResourcePolicyRequest;
import dev.stator.router.operations.tables.TagResourceRequest;
import dev.stator.router.operations.tables.UntagResourceRequest;
import dev.stator.router.operations.tables.UpdateTimeToLiveRequest;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/**
 * Maps each operation of the catalogue to the reader of its request and the writer of its response.
 */
final class OperationCodecs {
    /** Writes a response whose body is empty, and not an empty object. */
    static final BiConsumer<ApiResponse, JsonGenerator> NO_BODY = (response, out) -> {};

    private final Map<Operation, Function<RequestReader, ? extends ApiRequest>> readers =
            new EnumMap<>(Operation.class);
    private final Map<Class<?>, BiConsumer<ApiResponse, JsonGenerator>> writers = new HashMap<>();

    OperationCodecs() {
        addItems();
        addStatements();
        addTables();
        addRecovery();
        addBackups();
        addImportExports();
        addTagsAndPolicies();
        addStreams();
        addInsights();
        addMappings();
        addWriter(UnbuiltResponse.class, UnbuiltCodec::write);
        writers.put(
                OperatorResponse.class,
                (response, out) -> OperatorCodec.write((OperatorResponse<?>) response, out));
        for (Operation operation : Operation.values()) {
            if (operation.isForReplicators() || operation.isOfSts()) {
                continue;
            }
            if (operation.has(Trait.UNBUILT)) {
                readers.put(operation, in -> UnbuiltCodec.read(operation, in));
            } else if (operation.isOfLambda()) {
                readers.put(operation, in -> MappingReader.read(operation, in, List.of()));
            } else if (operation.isForOperators()) {
                readers.put(operation, in -> OperatorCodec.read(operation, in));
            }
            Objects.requireNonNull(readers.get(operation), () -> operation + " has no codec");
        }
    }

    private void addItems() {
        add(Operation.PUT_ITEM, PutItemCodec::read, PutItemResponse.class, PutItemCodec::write);
        add(Operation.GET_ITEM, GetItemCodec::read, GetItemResponse.class, GetItemCodec::write);
        add(
                Operation.UPDATE_ITEM,
                UpdateItemCodec::read,
                UpdateItemResponse.class,
                UpdateItemCodec::write);
        add(
                Operation.DELETE_ITEM,
                DeleteItemCodec::read,
                DeleteItemResponse.class,
                DeleteItemCodec::write);
        add(Operation.QUERY, QueryCodec::read, QueryResponse.class, QueryCodec::write);
        add(Operation.SCAN, ScanCodec::read, ScanResponse.class, ScanCodec::write);
        add(
                Operation.SEARCH_VECTORS,
                SearchVectorsCodec::read,
                SearchVectorsResponse.class,
                SearchVectorsCodec::write);
        add(
                Operation.BATCH_GET_ITEM,
                BatchGetItemCodec::read,
                BatchGetItemResponse.class,
                BatchGetItemCodec::write);
        add(
                Operation.BATCH_WRITE_ITEM,
                BatchWriteItemCodec::read,
                BatchWriteItemResponse.class,
                BatchWriteItemCodec::write);
        add(
                Operation.TRANSACT_GET_ITEMS,
                TransactGetItemsCodec::read,
                TransactGetItemsResponse.class,
                TransactGetItemsCodec::write);
        add(
                Operation.TRANSACT_WRITE_ITEMS,
                TransactWriteItemsCodec::read,
                TransactWriteItemsResponse.class,
                TransactWriteItemsCodec::write);
    }

    private void addStatements() {
        add(
                Operation.EXECUTE_STATEMENT,
                ExecuteStatementCodec::read,
                ExecuteStatementResponse.class,
                ExecuteStatementCodec::write);
        add(
                Operation.BATCH_EXECUTE_STATEMENT,
                BatchExecuteStatementCodec::read,
                BatchExecuteStatementResponse.class,
                BatchExecuteStatementCodec::write);
        add(
                Operation.EXECUTE_TRANSACTION,
                ExecuteTransactionCodec::read,
                ExecuteTransactionResponse.class,
                ExecuteTransactionCodec::write);
    }

    private void addTables() {
        add(
                Operation.CREATE_TABLE,
                CreateTableCodec::read,
                CreateTableResponse.class,
                CreateTableCodec::write);
        add(
                Operation.DESCRIBE_TABLE,
                DescribeTableCodec::read,
                DescribeTableRequest.Response.class,
                DescribeTableCodec::write);
        add(
                Operation.LIST_TABLES,
                ListTablesCodec::read,
                ListTablesRequest.Response.class,
                ListTablesCodec::write);
        add(
                Operation.DELETE_TABLE,
                DeleteTableCodec::read,
                DeleteTableRequest.Response.class,
                DeleteTableCodec::write);
        add(
                Operation.UPDATE_TABLE,
                UpdateTableCodec::read,
                UpdateTableResponse.class,
                UpdateTableCodec::write);
        add(
                Operation.DESCRIBE_LIMITS,
                DescribeLimitsCodec::read,
                DescribeLimitsRequest.Response.class,
                DescribeLimitsCodec::write);
        add(
                Operation.DESCRIBE_ENDPOINTS,
                DescribeEndpointsCodec::read,
                DescribeEndpointsRequest.Response.class,
                DescribeEndpointsCodec::write);
        add(
                Operation.DESCRIBE_KEY,
                DescribeKeyCodec::read,
                DescribeKeyRequest.Response.class,
                DescribeKeyCodec::write);
        add(
                Operation.DESCRIBE_TIME_TO_LIVE,
                DescribeTimeToLiveCodec::read,
                DescribeTimeToLiveRequest.Response.class,
                DescribeTimeToLiveCodec::write);
        add(
                Operation.UPDATE_TIME_TO_LIVE,
                UpdateTimeToLiveCodec::read,
                UpdateTimeToLiveRequest.Response.class,
                UpdateTimeToLiveCodec::write);
    }

    private void addRecovery() {
        add(
                Operation.DESCRIBE_CONTINUOUS_BACKUPS,
                DescribeContinuousBackupsCodec::read,
                DescribeContinuousBackupsResponse.class,
                DescribeContinuousBackupsCodec::write);
        add(
                Operation.UPDATE_CONTINUOUS_BACKUPS,
                UpdateContinuousBackupsCodec::read,
                DescribeContinuousBackupsResponse.class,
                DescribeContinuousBackupsCodec::write);
        add(
                Operation.RESTORE_TABLE_TO_POINT_IN_TIME,
                RestoreCodec::read,
                RestoreTableResponse.class,
                RestoreCodec::write);
    }

    private void addBackups() {
        add(
                Operation.CREATE_BACKUP,
                BackupsCodec::readCreate,
                CreateBackupResponse.class,
                BackupsCodec::writeCreated);
        add(
                Operation.DESCRIBE_BACKUP,
                in -> new BackupRequest.Describe(BackupsCodec.readArn(in)),
                BackupResponse.class,
                BackupsCodec::writeDescription);
        add(
                Operation.DELETE_BACKUP,
                in -> new BackupRequest.Delete(BackupsCodec.readArn(in)),
                BackupResponse.class,
                BackupsCodec::writeDescription);
        add(
                Operation.LIST_BACKUPS,
                BackupsCodec::readList,
                ListBackupsResponse.class,
                BackupsCodec::writeList);
        add(
                Operation.RESTORE_TABLE_FROM_BACKUP,
                RestoreCodec::readFromBackup,
                RestoreTableResponse.class,
                RestoreCodec::write);
    }

    private void addImportExports() {
        add(
                Operation.EXPORT_TABLE_TO_POINT_IN_TIME,
                ExportCodec::read,
                ImportExportResponse.class,
                ImportExportCodec::write);
        add(
                Operation.LIST_EXPORTS,
                in -> ImportExportCodec.readList(Kind.EXPORT, in),
                ListImportExportsResponse.class,
                ImportExportCodec::write);
        readers.put(Operation.IMPORT_TABLE, ImportCodec::read);
        readers.put(Operation.LIST_IMPORTS, in -> ImportExportCodec.readList(Kind.IMPORT, in));
        readers.put(
                Operation.DESCRIBE_EXPORT, in -> ImportExportMembers.readDescribe(Kind.EXPORT, in));
        readers.put(
                Operation.DESCRIBE_IMPORT, in -> ImportExportMembers.readDescribe(Kind.IMPORT, in));
    }

    private void addTagsAndPolicies() {
        add(
                Operation.LIST_TAGS_OF_RESOURCE,
                ListTagsOfResourceCodec::read,
                ListTagsOfResourceRequest.Response.class,
                ListTagsOfResourceCodec::write);
        add(
                Operation.TAG_RESOURCE,
                TagResourceCodec::read,
                TagResourceRequest.Response.class,
                NO_BODY);
        add(
                Operation.UNTAG_RESOURCE,
                UntagResourceCodec::read,
                UntagResourceRequest.Response.class,
                NO_BODY);
        add(
                Operation.PUT_RESOURCE_POLICY,
                ResourcePolicyCodec::readPut,
                PutResourcePolicyRequest.Response.class,
                ResourcePolicyCodec::write);
        add(
                Operation.GET_RESOURCE_POLICY,
                ResourcePolicyCodec::readGet,
                GetResourcePolicyRequest.Response.class,
                ResourcePolicyCodec::write);
        add(
                Operation.DELETE_RESOURCE_POLICY,
                ResourcePolicyCodec::readDelete,
                DeleteResourcePolicyRequest.Response.class,
                ResourcePolicyCodec::write);
    }

    private void addInsights() {
        add(
                Operation.DESCRIBE_CONTRIBUTOR_INSIGHTS,
                InsightsCodec::readDescribe,
                ContributorInsightsResponse.class,
                InsightsCodec::write);
        add(
                Operation.UPDATE_CONTRIBUTOR_INSIGHTS,
                InsightsCodec::readUpdate,
                ContributorInsightsResponse.class,
                InsightsCodec::write);
        add(
                Operation.LIST_CONTRIBUTOR_INSIGHTS,
                InsightsCodec::readList,
                ListContributorInsightsResponse.class,
                InsightsCodec::write);
    }

    private void addMappings() {
        addWriter(MappingRequest.Described.class, MappingWriter::write);
        addWriter(MappingRequest.Listed.class, MappingWriter::writeListed);
        addWriter(MappingRequest.Tags.class, MappingWriter::writeTags);
        addWriter(MappingRequest.Tagged.class, NO_BODY);
    }

    private void addStreams() {
        add(
                Operation.LIST_STREAMS,
                ListStreamsCodec::read,
                ListStreamsResponse.class,
                ListStreamsCodec::write);
        add(
                Operation.DESCRIBE_STREAM,
                DescribeStreamCodec::read,
                DescribeStreamResponse.class,
                DescribeStreamCodec::write);
        add(
                Operation.GET_SHARD_ITERATOR,
                GetShardIteratorCodec::read,
                GetShardIteratorResponse.class,
                GetShardIteratorCodec::write);
        add(
                Operation.GET_RECORDS,
                GetRecordsCodec::read,
                GetRecordsResponse.class,
                GetRecordsCodec::write);
    }

    private <R extends ApiResponse> void add(
            Operation operation,
            Function<RequestReader, ? extends ApiRequest> reader,
            Class<R> response,
            BiConsumer<? super R, JsonGenerator> writer) {
        readers.put(operation, reader);
        addWriter(response, writer);
    }

    // A writer is looked up by the class of the response that it gets.
    @SuppressWarnings("unchecked")
    private <R extends ApiResponse> void addWriter(
            Class<R> response, BiConsumer<? super R, JsonGenerator> writer) {
        writers.put(response, (BiConsumer<ApiResponse, JsonGenerator>) writer);
    }

    ApiRequest read(Operation operation, RequestReader in) {
        return Objects.requireNonNull(readers.get(operation)).apply(in);
    }

    /** Returns the writer of the members of a response, or {@link #NO_BODY}. */
    BiConsumer<ApiResponse, JsonGenerator> writer(ApiResponse response) {
        return Objects.requireNonNull(writers.get(response.getClass()));
    }
}
