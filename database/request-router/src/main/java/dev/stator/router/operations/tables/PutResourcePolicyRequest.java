package dev.stator.router.operations.tables;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.Refusal;
import dev.stator.api.rules.RestoredPolicies;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.PolicyDocument;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import java.util.Optional;

/**
 * Gives a table or a stream a policy (API reference, PutResourcePolicy).
 *
 * @param expectedRevisionId of the policy that it is to replace; NO_POLICY if there is to be none
 * @param mayRemoveSelfAccess whether the policy may keep its caller from putting another one
 * @param restoredFrom the lost table or stream that had the policy, whose ARN it may name
 */
public record PutResourcePolicyRequest(
        String resourceArn,
        PolicyDocument policy,
        Optional<String> expectedRevisionId,
        boolean mayRemoveSelfAccess,
        Optional<RestoredPolicies.Name> restoredFrom)
        implements ApiRequest {
    private static final ApiError LOCKED_OUT =
            new ApiError.AccessDenied(
                    "The new resource policy will not allow you to update the resource policy in the future. To put it all the same, set ConfirmRemoveSelfResourceAccess.");

    /** Rewriting its ARNs may grow a policy to this length, which every router can compile. */
    private static final int GROWN_LENGTH_MAX = 40_960;

    /** A request with DynamoDB's members only. */
    public PutResourcePolicyRequest(
            String resourceArn,
            PolicyDocument policy,
            Optional<String> expectedRevisionId,
            boolean mayRemoveSelfAccess) {
        this(resourceArn, policy, expectedRevisionId, mayRemoveSelfAccess, Optional.empty());
    }

    /** The answer to a PutResourcePolicy. */
    public record Response(String revisionId) implements ApiResponse {}

    @Override
    public Operation operation() {
        return Operation.PUT_RESOURCE_POLICY;
    }

    @Override
    public void start(OperationContext context) {
        ResourceArns.TableOrStream resource = ResourcePolicies.resource(resourceArn, context);
        String document = ResourcePolicies.checked(wanted(resource, context), context);
        if (document.length() > Math.max(GROWN_LENGTH_MAX, policy.text().length())) {
            throw Refusal.invalid(
                    "With its new ARNs, the policy has more than "
                            + GROWN_LENGTH_MAX
                            + " characters");
        }
        context.tryPolicy(
                document,
                restoredFrom.isEmpty(),
                keepsAccess -> {
                    if (keepsAccess || mayRemoveSelfAccess) {
                        put(resource, document, context);
                    } else {
                        context.fail(LOCKED_OUT);
                    }
                });
    }

    private PolicyDocument wanted(ResourceArns.TableOrStream resource, OperationContext context) {
        if (restoredFrom.isPresent()) {
            var to =
                    new RestoredPolicies.Name(
                            resource.table().name(), resource.stream().map(StreamName::label));
            return new PolicyDocument(
                    RestoredPolicies.moved(
                            policy.text(), restoredFrom.get(), to, context.fixedRegion()),
                    policy.denies());
        }
        return policy;
    }

    private void put(
            ResourceArns.TableOrStream resource, String document, OperationContext context) {
        ResourcePolicies.call(
                context,
                ResourcePolicies.changing(resource, Optional.of(document), expectedRevisionId),
                kept -> context.answer(new Response(kept.revisionId().orElseThrow())));
    }
}
