package dev.stator.core.operations.api;

import java.util.List;

/** Asks for the policy of a table. */
public record GetResourcePolicyRequest(String resourceArn) implements ResourceRequest {
    @Override
    public List<String> tableNames() {
        return List.of(resourceArn);
    }
}
