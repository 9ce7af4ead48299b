package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.TableDescription;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;

/** Deletes a table; it is DELETING in the answer (API reference, DeleteTable). */
public record DeleteTableRequest(String tableName) implements ApiRequest {
    /** The answer to a DeleteTable. */
    public record Response(TableDescription tableDescription) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DELETE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, tableName);
        GlobalChanges.delete(
                context,
                name,
                (table, contents) ->
                        context.answer(
                                new Response(
                                        TableDescriptions.at(context)
                                                .describeDeleted(table, contents))));
    }
}
