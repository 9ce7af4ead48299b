package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Takes the policy of a table or a stream away, if it has one (API reference,
 * DeleteResourcePolicy).
 */
public record DeleteResourcePolicyRequest(String resourceArn, Optional<String> expectedRevisionId)
        implements ApiRequest {
    /**
     * The table has no policy.
     *
     * @param revisionId of the policy that was there, or of its deletion; absent where there never
     *     was one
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
