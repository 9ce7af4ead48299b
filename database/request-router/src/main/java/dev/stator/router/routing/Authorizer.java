package dev.stator.router.routing;

import dev.stator.model.policy.Policy;
import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * What a router needs from its process to authorize requests. The functions run on the router's
 * thread, and must not call back.
 *
 * @param onlyLogs whether the requests of an access key proceed although policies deny them;
 *     operators' calls and requests with temporary credentials never do
 * @param reader compiles a resource-based policy from its name and its JSON, or throws an {@code
 *     IllegalArgumentException}
 * @param isAnyRegion whether clients choose the region of their ARNs, since the cluster has none
 */
public record Authorizer(
        Predicate<String> onlyLogs,
        BiFunction<String, String, Policy> reader,
        boolean isAnyRegion,
        PolicyReview review) {
    /**
     * Finds statements of resource-based policies that are valid, but cannot have their intended
     * effect.
     */
    public interface PolicyReview {
        PolicyReview NONE =
                new PolicyReview() {
                    @Override
                    public void onPolicySeen(DescribeAccess resource) {}

                    @Override
                    public Optional<String> refusalOf(String json) {
                        return Optional.empty();
                    }
                };

        /** Reports that the resource has a policy, or may be about to get one. */
        void onPolicySeen(DescribeAccess resource);

        /** Returns why no table or stream may get this valid policy. */
        Optional<String> refusalOf(String json);
    }

    /** For a router that meets no resource-based policy. It refuses requests that need one. */
    public static final Authorizer WITHOUT_READER =
            new Authorizer(
                    _ -> false,
                    (name, _) -> {
                        throw new IllegalArgumentException("cannot read " + name);
                    },
                    false);

    public Authorizer(
            Predicate<String> onlyLogs,
            BiFunction<String, String, Policy> reader,
            boolean isAnyRegion) {
        this(onlyLogs, reader, isAnyRegion, PolicyReview.NONE);
    }

    public static String nameOf(DescribeAccess resource) {
        return "policy of %stable %s of account %s"
                .formatted(
                        resource.streamLabel().map(label -> "stream " + label + " of ").orElse(""),
                        resource.tableName(),
                        resource.accountId());
    }
}
