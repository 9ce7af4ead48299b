package dev.stator.core.operations.api;

import java.util.List;

/**
 * Asks for the nodes of the cluster. No operation of the service: operators' own.
 *
 * @param withoutControlPlane asks only whom the node hears, which needs no quorum
 */
public record ListNodesRequest(boolean withoutControlPlane) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
