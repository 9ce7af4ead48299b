package dev.stator.core.routing;

import dev.stator.core.metering.Meter;
import dev.stator.core.metering.RequestCounts;
import dev.stator.core.metering.RequestOutcome;
import dev.stator.core.metering.TableOperation;
import dev.stator.core.operations.api.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.BatchExecuteStatementRequest;
import dev.stator.core.operations.api.BatchGetItemRequest;
import dev.stator.core.operations.api.BatchWriteItemRequest;
import dev.stator.core.operations.api.DeleteItemRequest;
import dev.stator.core.operations.api.ExecuteStatementRequest;
import dev.stator.core.operations.api.ExecuteStatementResponse;
import dev.stator.core.operations.api.ExecuteTransactionRequest;
import dev.stator.core.operations.api.GetItemRequest;
import dev.stator.core.operations.api.GetRecordsRequest;
import dev.stator.core.operations.api.GetRecordsResponse;
import dev.stator.core.operations.api.PutItemRequest;
import dev.stator.core.operations.api.QueryRequest;
import dev.stator.core.operations.api.QueryResponse;
import dev.stator.core.operations.api.ScanRequest;
import dev.stator.core.operations.api.ScanResponse;
import dev.stator.core.operations.api.TransactGetItemsRequest;
import dev.stator.core.operations.api.TransactWriteItemsRequest;
import dev.stator.core.operations.api.UpdateItemRequest;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import org.jspecify.annotations.Nullable;

/** Counts a request that has ended for the tables that it has used. */
final class RequestMetering {
    private RequestMetering() {}

    static void answered(
            Meter meter,
            TableDescriptor table,
            ApiRequest request,
            ApiResponse response,
            long nanos) {
        TableOperation operation = operationOf(request);
        if (operation == null) {
            return;
        }
        RequestCounts counts = meter.requests(table, operation);
        counts.count(RequestOutcome.SUCCESS, nanos);
        if (response instanceof QueryResponse query) {
            counts.countReturned(query.count(), 0);
        } else if (response instanceof ScanResponse scan) {
            counts.countReturned(scan.count(), 0);
        } else if (response instanceof ExecuteStatementResponse statement) {
            counts.countReturned(statement.items().size(), 0);
        } else if (response instanceof GetRecordsResponse page) {
            long bytes = page.records().stream().mapToLong(each -> each.change().sizeBytes()).sum();
            counts.countReturned(page.records().size(), bytes);
        }
    }

    static void failed(Meter meter, TableDescriptor table, ApiRequest request, ApiError error) {
        TableOperation operation = operationOf(request);
        if (operation != null) {
            meter.requests(table, operation).count(RequestOutcome.of(error), 0);
        }
    }

    private static @Nullable TableOperation operationOf(ApiRequest request) {
        return switch (request) {
            case GetItemRequest _ -> TableOperation.GET_ITEM;
            case PutItemRequest _ -> TableOperation.PUT_ITEM;
            case UpdateItemRequest _ -> TableOperation.UPDATE_ITEM;
            case DeleteItemRequest _ -> TableOperation.DELETE_ITEM;
            case QueryRequest _ -> TableOperation.QUERY;
            case ScanRequest _ -> TableOperation.SCAN;
            case BatchGetItemRequest _ -> TableOperation.BATCH_GET_ITEM;
            case BatchWriteItemRequest _ -> TableOperation.BATCH_WRITE_ITEM;
            case TransactGetItemsRequest _ -> TableOperation.TRANSACT_GET_ITEMS;
            case TransactWriteItemsRequest _ -> TableOperation.TRANSACT_WRITE_ITEMS;
            case ExecuteStatementRequest _ -> TableOperation.EXECUTE_STATEMENT;
            case BatchExecuteStatementRequest _ -> TableOperation.BATCH_EXECUTE_STATEMENT;
            case ExecuteTransactionRequest _ -> TableOperation.EXECUTE_TRANSACTION;
            case GetRecordsRequest _ -> TableOperation.GET_RECORDS;
            default -> null;
        };
    }
}
