package dev.stator.core.operations.api;

import java.util.List;
import java.util.Optional;

/**
 * Gives a table a policy.
 *
 * @param expectedRevisionId of the policy that it is to replace; NO_POLICY if there is to be none
 */
public record PutResourcePolicyRequest(
        String resourceArn, PolicyDocument policy, Optional<String> expectedRevisionId)
        implements ResourceRequest {
    @Override
    public List<String> tableNames() {
        return List.of(resourceArn);
    }
}
