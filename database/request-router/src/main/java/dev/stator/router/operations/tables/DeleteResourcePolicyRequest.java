package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Deletes the policy of a table or a stream, if it has one (API reference, DeleteResourcePolicy).
 */
public record DeleteResourcePolicyRequest(String resourceArn, Optional<String> expectedRevisionId)
        implements ApiRequest {
    /**
     * The answer to a DeleteResourcePolicy.
     *
     * @param revisionId the revision of the deleted policy, or of its deletion; absent if there
     *     never was a policy
     */
    public record Response(Optional<String> revisionId) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.DELETE_RESOURCE_POLICY;
    }

    @Override
    public void start(OperationContext context) {
        ResourceArns.TableOrStream resource = ResourcePolicies.resource(resourceArn, context);
        ResourcePolicies.call(
                context,
                ResourcePolicies.changing(resource, Optional.empty(), expectedRevisionId),
                policy -> context.answer(new Response(policy.revisionId())));
    }
}
