package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.TableDescription;
import dev.stator.core.operations.context.ControlPlane;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminRequest;

/** Tells of a table, as auto-admin knows it (API reference, DescribeTable). */
public record DescribeTableRequest(String tableName) implements ApiRequest {
    /** The answer to a DescribeTable. */
    public record Response(TableDescription table) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.bindTable(context, tableName);
        ControlPlane.describe(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                (table, contents) ->
                        context.answer(
                                new Response(
                                        TableDescriptions.at(context).describe(table, contents))));
    }
}
