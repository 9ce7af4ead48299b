package dev.stator.core.operations.api;

import java.util.List;

/**
 * A request of the API, parsed and checked against the constraints of the service model: required
 * members are present, enumerations known, lengths and ranges right, attribute values well formed.
 * Everything else (expressions, keys, what the table is) is left to the operation.
 *
 * <p>Members that the request left out and that have a default hold the default. Where the rules
 * tell an absent member from an empty one it is an {@code Optional}.
 */
public sealed interface ApiRequest
        permits BatchExecuteStatementRequest,
                BatchGetItemRequest,
                BatchWriteItemRequest,
                CreateTableRequest,
                CancelJobRequest,
                ListJobsRequest,
                ExportTableToPointInTimeRequest,
                ImportTableRequest,
                BackupRequest,
                DescribeTransferRequest,
                ListTransfersRequest,
                RestoreArchivedTableRequest,
                RestoreClusterRequest,
                RestoreTableToPointInTimeRequest,
                UpdateContinuousBackupsRequest,
                DeleteItemRequest,
                DeleteTableRequest,
                DescribeContinuousBackupsRequest,
                DescribeEndpointsRequest,
                DescribeLimitsRequest,
                DescribeTableRequest,
                DescribeTimeToLiveRequest,
                ExecuteStatementRequest,
                ExecuteTransactionRequest,
                GetItemRequest,
                StreamsRequest,
                ListNodesRequest,
                ListGroupsRequest,
                ListPartitionsRequest,
                DescribeHeatRequest,
                ListScrubsRequest,
                ListEventsRequest,
                DescribeAvailabilityRequest,
                ListAlarmsRequest,
                DescribeArchiveRequest,
                AcceptLossRequest,
                ConfigureThrottlingRequest,
                DescribeCapacityRequest,
                InsightsRequest,
                DrainNodeRequest,
                RemoveNodeRequest,
                ReplaceNodeRequest,
                ListTablesRequest,
                PutItemRequest,
                QueryRequest,
                ScanRequest,
                ResourceRequest,
                TransactGetItemsRequest,
                TransactWriteItemsRequest,
                UnbuiltRequest,
                UpdateItemRequest,
                UpdateTableRequest,
                UpdateTimeToLiveRequest {
    /**
     * The tables that the request names, each as given: a name or an ARN. Empty if it names none.
     */
    List<String> tableNames();

    /** The name of the operation in the API reference. */
    default String operationName() {
        String name = getClass().getSimpleName();
        return name.substring(0, name.length() - "Request".length());
    }
}
