package dev.stator.core.operations.api;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import java.util.List;

/** An operator's request for the plan of an old archive, which may begin some of its entries. */
public record RestoreClusterRequest(AdminRequest.RestoreCluster call) implements ApiRequest {

    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
