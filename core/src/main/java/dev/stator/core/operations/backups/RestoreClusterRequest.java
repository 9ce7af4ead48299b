package dev.stator.core.operations.backups;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.wire.AdminMessage.AdminRequest;

/** An operator's request for the plan of an old archive, which may begin some of its entries. */
public record RestoreClusterRequest(AdminRequest.RestoreCluster call) implements ApiRequest {
    @Override
    public Operation operation() {
        return Operation.RESTORE_CLUSTER;
    }

    @Override
    public void start(OperationContext context) {
        RestoreOperations.restore(this, context);
    }
}
