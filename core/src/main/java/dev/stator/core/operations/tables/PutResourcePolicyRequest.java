package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.api.PolicyDocument;
import dev.stator.core.operations.context.OperationContext;
import java.util.Optional;

/**
 * Gives a table or a stream a policy (API reference, PutResourcePolicy).
 *
 * @param expectedRevisionId of the policy that it is to replace; NO_POLICY if there is to be none
 */
public record PutResourcePolicyRequest(
        String resourceArn, PolicyDocument policy, Optional<String> expectedRevisionId)
        implements ApiRequest {
    /** The policy is kept. */
    public record Response(String revisionId) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.PUT_RESOURCE_POLICY;
    }

    @Override
    public void start(OperationContext context) {
        ResourceArns.Resource resource = ResourcePolicies.resource(resourceArn, context);
        String document = ResourcePolicies.checked(policy).text();
        ResourcePolicies.call(
                context,
                ResourcePolicies.changing(resource, Optional.of(document), expectedRevisionId),
                kept -> context.answer(new Response(kept.revisionId().orElseThrow())));
    }
}
