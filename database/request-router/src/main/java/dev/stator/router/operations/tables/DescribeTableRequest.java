package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.TableDescriptions;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.TableDescription;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;

/** Describes a table, as auto-admin knows it (API reference, DescribeTable). */
public record DescribeTableRequest(String tableName) implements ApiRequest {
    /** The answer to a DescribeTable. */
    public record Response(TableDescription table) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DESCRIBE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, tableName);
        ControlPlane.describe(
                context,
                new AdminRequest.DescribeTable(context.accountId(), name),
                (table, contents) ->
                        context.answer(
                                new Response(
                                        TableDescriptions.at(context).describe(table, contents))));
    }
}
