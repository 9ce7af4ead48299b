package dev.stator.core.operations.tables;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.operations.context.OperationContext;
import dev.stator.model.error.ApiError;

/** Tells the policy of a table or a stream (API reference, GetResourcePolicy). */
public record GetResourcePolicyRequest(String resourceArn) implements ApiRequest {
    /** The policy of a table. */
    public record Response(String policy, String revisionId) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.GET_RESOURCE_POLICY;
    }

    @Override
    public void start(OperationContext context) {
        ResourceArns.Resource resource = ResourcePolicies.resource(resourceArn, context);
        ResourcePolicies.call(
                context,
                ResourcePolicies.describing(resource),
                policy -> {
                    if (policy.document().isEmpty()) {
                        context.fail(
                                new ApiError.PolicyNotFound(
                                        "Resource-based policy not found for the provided"
                                                + " ResourceArn: "
                                                + resourceArn));
                        return;
                    }
                    context.answer(
                            new Response(
                                    policy.document().get(), policy.revisionId().orElseThrow()));
                });
    }
}
