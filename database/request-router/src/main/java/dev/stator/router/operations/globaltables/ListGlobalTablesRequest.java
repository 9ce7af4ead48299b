package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.globaltables.GlobalTableState;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import java.util.List;

/**
 * Lists the global tables of all accounts, in the order of their ids. No client can send it.
 *
 * @param afterTableId zero for the first page
 */
public record ListGlobalTablesRequest(long afterTableId) implements ApiRequest {
    public record Response(List<GlobalTableState> tables, boolean hasMore) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.LIST_TABLES;
    }

    @Override
    public void start(OperationContext context) {
        context.authorize(IamResource.Wildcard.ALL);
        ControlPlane.forward(
                context,
                new AdminRequest.ListGlobalTables(afterTableId),
                AdminResponse.GlobalTables.class,
                page -> context.answer(new Response(page.tables(), page.more())));
    }
}
