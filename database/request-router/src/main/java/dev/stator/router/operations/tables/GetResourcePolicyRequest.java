package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;

/** Returns the policy of a table or a stream (API reference, GetResourcePolicy). */
public record GetResourcePolicyRequest(String resourceArn) implements ApiRequest {
    /** The policy of a table. */
    public record Response(String policy, String revisionId) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.GET_RESOURCE_POLICY;
    }

    @Override
    public void start(OperationContext context) {
        ResourceArns.TableOrStream resource = ResourcePolicies.resource(resourceArn, context);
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
