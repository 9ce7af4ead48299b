package dev.stator.router.operations.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.globaltables.ReplicaChange;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;

/**
 * Changes a global table's record in this region. No client can send it.
 *
 * @param replicaId that of the table, which is not found otherwise
 */
public record ChangeReplicasRequest(String tableName, String replicaId, ReplicaChange change)
        implements ApiRequest {
    public record Response(TableDescriptor table) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.UPDATE_TABLE;
    }

    @Override
    public void start(OperationContext context) {
        String name = ControlPlane.authorizeTable(context, tableName);
        ControlPlane.call(
                context,
                new AdminRequest.ChangeReplicas(context.accountId(), name, replicaId, change),
                table -> context.answer(new Response(table)));
    }
}
