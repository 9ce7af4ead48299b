package dev.stator.router.operations.tables;

import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.PolicyDocument;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.tables.ResourceArns.TableOrStream;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The shared steps of the operations on resource-based policies. These policies never grant access
 * across accounts.
 */
final class ResourcePolicies {
    private ResourcePolicies() {}

    /**
     * Authorizes and returns the table or stream that a request is about. Only its owner may know
     * of the policy.
     */
    static TableOrStream resource(String resourceArn, OperationContext context) {
        TableOrStream resource = ResourceArns.parse(resourceArn);
        resource.authorize(context, RequestKeys.NONE);
        TableReference reference = resource.table();
        if (!reference.isOfRegion(context) || !reference.hasPartitionOfRegion()) {
            throw Refusal.invalid("Invalid resource Arn: " + resourceArn);
        }
        if (!reference.accountId().equals(context.accountId())) {
            throw ApiException.validation(
                    "This action is only supported by accounts that match the resource owner\u2019s"
                            + " account.");
        }
        return resource;
    }

    static AdminRequest describing(TableOrStream resource) {
        String account = resource.table().accountId();
        return resource.stream()
                .<AdminRequest>map(stream -> new AdminRequest.DescribeStreamPolicy(account, stream))
                .orElseGet(() -> new AdminRequest.DescribePolicy(account, resource.table().name()));
    }

    /** Returns the request that sets a policy, or deletes the present one where none is given. */
    static AdminRequest changing(
            TableOrStream resource, Optional<String> policy, Optional<String> expectedRevisionId) {
        String account = resource.table().accountId();
        return resource.stream()
                .<AdminRequest>map(stream ->
                        new AdminRequest.ChangeStreamPolicy(
                                account, stream, policy, expectedRevisionId))
                .orElseGet(() ->
                        new AdminRequest.ChangePolicy(
                                account, resource.table().name(), policy, expectedRevisionId));
    }

    /**
     * Returns the text to store. A Deny is refused below the feature level that enforces policies.
     */
    static String checked(PolicyDocument policy, OperationContext context) {
        if (policy.denies() && context.featureLevel() < FeatureLevel.POLICIES) {
            throw new ApiException(FeatureLevel.notYet(FeatureLevel.POLICIES));
        }
        return policy.text();
    }

    static void call(
            OperationContext context, AdminRequest request, Consumer<AdminResponse.Policy> then) {
        context.callAdmin(
                request,
                response -> {
                    switch (response) {
                        case AdminResponse.Policy policy -> then.accept(policy);
                        case AdminResponse.Failed(var error) -> context.fail(error);
                        default -> ControlPlane.unexpected(context, response);
                    }
                });
    }
}
