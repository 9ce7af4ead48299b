package dev.stator.core.operations;

import dev.stator.core.operations.api.AcceptLossRequest;
import dev.stator.core.operations.api.ApiRequest;
import dev.stator.core.operations.api.BackupRequest;
import dev.stator.core.operations.api.BatchExecuteStatementRequest;
import dev.stator.core.operations.api.BatchGetItemRequest;
import dev.stator.core.operations.api.BatchWriteItemRequest;
import dev.stator.core.operations.api.CancelJobRequest;
import dev.stator.core.operations.api.ConfigureThrottlingRequest;
import dev.stator.core.operations.api.CreateTableRequest;
import dev.stator.core.operations.api.DeleteItemRequest;
import dev.stator.core.operations.api.DeleteResourcePolicyRequest;
import dev.stator.core.operations.api.DeleteTableRequest;
import dev.stator.core.operations.api.DescribeArchiveRequest;
import dev.stator.core.operations.api.DescribeAvailabilityRequest;
import dev.stator.core.operations.api.DescribeCapacityRequest;
import dev.stator.core.operations.api.DescribeContinuousBackupsRequest;
import dev.stator.core.operations.api.DescribeContributorInsightsRequest;
import dev.stator.core.operations.api.DescribeEndpointsRequest;
import dev.stator.core.operations.api.DescribeHeatRequest;
import dev.stator.core.operations.api.DescribeLimitsRequest;
import dev.stator.core.operations.api.DescribeStreamRequest;
import dev.stator.core.operations.api.DescribeTableRequest;
import dev.stator.core.operations.api.DescribeTimeToLiveRequest;
import dev.stator.core.operations.api.DescribeTransferRequest;
import dev.stator.core.operations.api.DrainNodeRequest;
import dev.stator.core.operations.api.ExecuteStatementRequest;
import dev.stator.core.operations.api.ExecuteTransactionRequest;
import dev.stator.core.operations.api.ExportTableToPointInTimeRequest;
import dev.stator.core.operations.api.GetItemRequest;
import dev.stator.core.operations.api.GetRecordsRequest;
import dev.stator.core.operations.api.GetResourcePolicyRequest;
import dev.stator.core.operations.api.GetShardIteratorRequest;
import dev.stator.core.operations.api.ImportTableRequest;
import dev.stator.core.operations.api.InsightsRequest;
import dev.stator.core.operations.api.ListAlarmsRequest;
import dev.stator.core.operations.api.ListContributorInsightsRequest;
import dev.stator.core.operations.api.ListEventsRequest;
import dev.stator.core.operations.api.ListGroupsRequest;
import dev.stator.core.operations.api.ListJobsRequest;
import dev.stator.core.operations.api.ListNodesRequest;
import dev.stator.core.operations.api.ListPartitionsRequest;
import dev.stator.core.operations.api.ListScrubsRequest;
import dev.stator.core.operations.api.ListStreamsRequest;
import dev.stator.core.operations.api.ListTablesRequest;
import dev.stator.core.operations.api.ListTagsOfResourceRequest;
import dev.stator.core.operations.api.ListTransfersRequest;
import dev.stator.core.operations.api.PutItemRequest;
import dev.stator.core.operations.api.PutResourcePolicyRequest;
import dev.stator.core.operations.api.QueryRequest;
import dev.stator.core.operations.api.RemoveNodeRequest;
import dev.stator.core.operations.api.ReplaceNodeRequest;
import dev.stator.core.operations.api.ResourceRequest;
import dev.stator.core.operations.api.RestoreArchivedTableRequest;
import dev.stator.core.operations.api.RestoreClusterRequest;
import dev.stator.core.operations.api.RestoreTableToPointInTimeRequest;
import dev.stator.core.operations.api.ScanRequest;
import dev.stator.core.operations.api.StreamsRequest;
import dev.stator.core.operations.api.TagResourceRequest;
import dev.stator.core.operations.api.TransactGetItemsRequest;
import dev.stator.core.operations.api.TransactWriteItemsRequest;
import dev.stator.core.operations.api.UnbuiltRequest;
import dev.stator.core.operations.api.UntagResourceRequest;
import dev.stator.core.operations.api.UpdateContinuousBackupsRequest;
import dev.stator.core.operations.api.UpdateContributorInsightsRequest;
import dev.stator.core.operations.api.UpdateItemRequest;
import dev.stator.core.operations.api.UpdateTableRequest;
import dev.stator.core.operations.api.UpdateTimeToLiveRequest;
import dev.stator.core.operations.backups.ArchiveOperations;
import dev.stator.core.operations.backups.BackupOperations;
import dev.stator.core.operations.backups.ContinuousBackups;
import dev.stator.core.operations.backups.JobOperations;
import dev.stator.core.operations.backups.RestoreOperations;
import dev.stator.core.operations.backups.TransferOperations;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.items.BatchGetItemOperation;
import dev.stator.core.operations.items.BatchWriteItemOperation;
import dev.stator.core.operations.items.DeleteItemOperation;
import dev.stator.core.operations.items.GetItemOperation;
import dev.stator.core.operations.items.PutItemOperation;
import dev.stator.core.operations.items.UpdateItemOperation;
import dev.stator.core.operations.nodes.ConfigureThrottlingOperation;
import dev.stator.core.operations.nodes.DescribeCapacityOperation;
import dev.stator.core.operations.nodes.NodeOperations;
import dev.stator.core.operations.nodes.WatchOperations;
import dev.stator.core.operations.queries.QueryOperation;
import dev.stator.core.operations.queries.ScanOperation;
import dev.stator.core.operations.statements.BatchExecuteStatementOperation;
import dev.stator.core.operations.statements.ExecuteStatementOperation;
import dev.stator.core.operations.statements.ExecuteTransactionOperation;
import dev.stator.core.operations.streams.DescribeStreamOperation;
import dev.stator.core.operations.streams.GetRecordsOperation;
import dev.stator.core.operations.streams.GetShardIteratorOperation;
import dev.stator.core.operations.streams.ListStreamsOperation;
import dev.stator.core.operations.tables.CreateTableOperation;
import dev.stator.core.operations.tables.DeleteResourcePolicyOperation;
import dev.stator.core.operations.tables.DeleteTableOperation;
import dev.stator.core.operations.tables.DescribeEndpointsOperation;
import dev.stator.core.operations.tables.DescribeLimitsOperation;
import dev.stator.core.operations.tables.DescribeTableOperation;
import dev.stator.core.operations.tables.DescribeTimeToLiveOperation;
import dev.stator.core.operations.tables.GetResourcePolicyOperation;
import dev.stator.core.operations.tables.InsightsOperations;
import dev.stator.core.operations.tables.ListTablesOperation;
import dev.stator.core.operations.tables.ListTagsOfResourceOperation;
import dev.stator.core.operations.tables.PutResourcePolicyOperation;
import dev.stator.core.operations.tables.TagResourceOperation;
import dev.stator.core.operations.tables.UntagResourceOperation;
import dev.stator.core.operations.tables.UpdateTableOperation;
import dev.stator.core.operations.tables.UpdateTimeToLiveOperation;
import dev.stator.core.operations.transactions.TransactGetItemsOperation;
import dev.stator.core.operations.transactions.TransactWriteItemsOperation;
import dev.stator.model.error.ApiException;

/**
 * Begins the operation that a request asks for. What can be refused without knowing the table is
 * refused at once, in the order of the service; what depends on the table after it was found.
 */
public final class Operations {
    private Operations() {}

    /**
     * Runs a request; the answer is given to the context, at once or later. All calls are made by
     * the context's owner thread.
     *
     * @throws ApiException if the request is refused at once
     */
    public static void start(ApiRequest request, OperationContext context) {
        switch (request) {
            case GetItemRequest get -> GetItemOperation.start(get, context);
            case PutItemRequest put -> PutItemOperation.start(put, context);
            case UpdateItemRequest update -> UpdateItemOperation.start(update, context);
            case DeleteItemRequest delete -> DeleteItemOperation.start(delete, context);
            case QueryRequest query -> QueryOperation.start(query, context);
            case ScanRequest scan -> ScanOperation.start(scan, context);
            case BatchGetItemRequest batch -> BatchGetItemOperation.start(batch, context);
            case BatchWriteItemRequest batch -> BatchWriteItemOperation.start(batch, context);
            case TransactGetItemsRequest get -> TransactGetItemsOperation.start(get, context);
            case TransactWriteItemsRequest write ->
                    TransactWriteItemsOperation.start(write, context);
            case ExecuteStatementRequest execute ->
                    ExecuteStatementOperation.start(execute, context);
            case ExecuteTransactionRequest execute ->
                    ExecuteTransactionOperation.start(execute, context);
            case BatchExecuteStatementRequest batch ->
                    BatchExecuteStatementOperation.start(batch, context);
            case CreateTableRequest create -> CreateTableOperation.start(create, context);
            case DescribeTableRequest describe -> DescribeTableOperation.start(describe, context);
            case UpdateTableRequest update -> UpdateTableOperation.start(update, context);
            case DeleteTableRequest delete -> DeleteTableOperation.start(delete, context);
            case ListNodesRequest list -> NodeOperations.list(list, context);
            case DescribeHeatRequest heat -> NodeOperations.describe(heat, context);
            case ListPartitionsRequest list -> NodeOperations.list(list, context);
            case ListScrubsRequest list -> NodeOperations.list(list, context);
            case ListGroupsRequest list -> NodeOperations.list(list, context);
            case ConfigureThrottlingRequest configure ->
                    ConfigureThrottlingOperation.start(configure, context);
            case DescribeArchiveRequest(var checks) -> ArchiveOperations.describe(checks, context);
            case AcceptLossRequest(var id) -> ArchiveOperations.accept(id, context);
            case DescribeAvailabilityRequest asked -> WatchOperations.describe(asked, context);
            case ListAlarmsRequest _ -> WatchOperations.listAlarms(context);
            case ListEventsRequest _ -> NodeOperations.listEvents(context);
            case DrainNodeRequest drain -> NodeOperations.drain(drain, context);
            case ReplaceNodeRequest replace -> NodeOperations.replace(replace, context);
            case RemoveNodeRequest remove -> NodeOperations.remove(remove, context);
            case ListTablesRequest list -> ListTablesOperation.start(list, context);
            case ResourceRequest about -> startResource(about, context);
            case DescribeLimitsRequest describe -> DescribeLimitsOperation.start(context);
            case DescribeEndpointsRequest describe ->
                    DescribeEndpointsOperation.start(describe, context);
            case DescribeCapacityRequest describe ->
                    DescribeCapacityOperation.start(describe, context);
            case InsightsRequest about -> startInsights(about, context);
            case DescribeTimeToLiveRequest describe ->
                    DescribeTimeToLiveOperation.start(describe, context);
            case UpdateTimeToLiveRequest update -> UpdateTimeToLiveOperation.start(update, context);
            case StreamsRequest about -> startStreams(about, context);
            case UnbuiltRequest unbuilt -> UnbuiltOperations.start(unbuilt, context);
            case DescribeContinuousBackupsRequest describe ->
                    ContinuousBackups.describe(describe, context);
            case UpdateContinuousBackupsRequest update -> ContinuousBackups.update(update, context);
            case RestoreTableToPointInTimeRequest restore ->
                    RestoreOperations.restore(restore, context);
            case RestoreClusterRequest restore -> RestoreOperations.restore(restore, context);
            case RestoreArchivedTableRequest restore -> RestoreOperations.restore(restore, context);
            case ExportTableToPointInTimeRequest export ->
                    TransferOperations.export(export, context);
            case ImportTableRequest load -> TransferOperations.importTable(load, context);
            case DescribeTransferRequest describe -> TransferOperations.describe(describe, context);
            case ListTransfersRequest list -> TransferOperations.list(list, context);
            case BackupRequest about -> BackupOperations.start(about, context);
            case ListJobsRequest _ -> JobOperations.list(context);
            case CancelJobRequest cancel -> JobOperations.cancel(cancel, context);
        }
    }

    private static void startInsights(InsightsRequest request, OperationContext context) {
        switch (request) {
            case DescribeContributorInsightsRequest describe ->
                    InsightsOperations.describe(describe, context);
            case ListContributorInsightsRequest list -> InsightsOperations.list(list, context);
            case UpdateContributorInsightsRequest update ->
                    InsightsOperations.update(update, context);
        }
    }

    private static void startStreams(StreamsRequest request, OperationContext context) {
        switch (request) {
            case ListStreamsRequest list -> ListStreamsOperation.start(list, context);
            case DescribeStreamRequest describe -> DescribeStreamOperation.start(describe, context);
            case GetShardIteratorRequest get -> GetShardIteratorOperation.start(get, context);
            case GetRecordsRequest get -> GetRecordsOperation.start(get, context);
        }
    }

    private static void startResource(ResourceRequest request, OperationContext context) {
        switch (request) {
            case TagResourceRequest tag -> TagResourceOperation.start(tag, context);
            case UntagResourceRequest untag -> UntagResourceOperation.start(untag, context);
            case ListTagsOfResourceRequest list -> ListTagsOfResourceOperation.start(list, context);
            case PutResourcePolicyRequest put -> PutResourcePolicyOperation.start(put, context);
            case GetResourcePolicyRequest get -> GetResourcePolicyOperation.start(get, context);
            case DeleteResourcePolicyRequest delete ->
                    DeleteResourcePolicyOperation.start(delete, context);
        }
    }
}
