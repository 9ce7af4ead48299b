package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/** Takes the policy of a table away. */
public record DeleteResourcePolicyRequest(String resourceArn, Optional<String> expectedRevisionId)
        implements ResourceRequest {
    @Override
    public List<String> tableNames() {
        return List.of(resourceArn);
    }
}
