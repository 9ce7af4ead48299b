package dev.stator.server.endpoint.heap;

import dev.stator.api.shapes.ReplicaUpdate;
import dev.stator.api.shapes.StatementText;
import dev.stator.api.shapes.TransactWriteItem;
import dev.stator.api.shapes.TransactedChange;
import dev.stator.api.shapes.WriteRequest;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.items.PutItemRequest;
import dev.stator.router.operations.items.UpdateItemRequest;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteStatementRequest;
import dev.stator.router.operations.statements.ExecuteTransactionRequest;
import dev.stator.router.operations.tables.UpdateTableRequest;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import java.util.List;
import java.util.stream.Stream;

/** Tells the requests that add data from those that read or delete. */
final class Growth {
    private Growth() {}

    static boolean addsTable(ApiRequest request) {
        return switch (request.operation()) {
            case CREATE_TABLE,
                    IMPORT_TABLE,
                    RESTORE_TABLE_FROM_BACKUP,
                    RESTORE_TABLE_TO_POINT_IN_TIME,
                    CREATE_BACKUP ->
                    true;
            default -> request instanceof UpdateTableRequest update && addsCopy(update);
        };
    }

    private static boolean addsCopy(UpdateTableRequest update) {
        return update.globalSecondaryIndexUpdates().orElse(List.of()).stream()
                        .anyMatch(change -> change.create().isPresent())
                || update.vectorIndexUpdates().orElse(List.of()).stream()
                        .anyMatch(change -> change.create().isPresent())
                || update.replicaUpdates().stream()
                        .anyMatch(change -> change.kind() == ReplicaUpdate.Kind.CREATE);
    }

    static boolean addsItems(ApiRequest request) {
        return switch (request) {
            case PutItemRequest _, UpdateItemRequest _ -> true;
            case BatchWriteItemRequest batch ->
                    batch.requestItems().values().stream()
                            .flatMap(List::stream)
                            .anyMatch(WriteRequest.Put.class::isInstance);
            case TransactWriteItemsRequest transaction ->
                    transaction.transactItems().stream()
                            .map(TransactWriteItem::change)
                            .anyMatch(change ->
                                    change instanceof TransactedChange.Put
                                            || change instanceof TransactedChange.Update);
            case ExecuteStatementRequest one -> addsItems(one.statement());
            case BatchExecuteStatementRequest batch ->
                    batch.statements().stream().anyMatch(Growth::addsItems);
            case ExecuteTransactionRequest transaction ->
                    transaction.transactStatements().stream().anyMatch(Growth::addsItems);
            default -> false;
        };
    }

    private static boolean addsItems(StatementText text) {
        String statement = text.statement().stripLeading();
        return Stream.of("SELECT", "DELETE", "EXISTS")
                .noneMatch(verb -> statement.regionMatches(true, 0, verb, 0, verb.length()));
    }
}
