package dev.stator.server.endpoint.json;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.model.policy.PolicyReview;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A policy with its review.
 *
 * @param locations names the file and the line of a value of the document
 */
public record ReviewedPolicy(
        Policy policy, PolicyReview review, Function<Object, String> locations) {
    /**
     * @param regions see {@link PolicyReview.Scope}
     */
    public static ReviewedPolicy of(
            Policy policy,
            Object document,
            List<String> regions,
            Function<Object, String> locations) {
        PolicyReview.Scope scope =
                new PolicyReview.Scope(
                        regions,
                        Stream.concat(
                                        Stream.of(Operation.values()).map(Operation::action),
                                        IamAction.BEYOND_AWS.stream())
                                .map(IamAction::name)
                                .collect(Collectors.toSet()));
        return new ReviewedPolicy(policy, PolicyReview.of(document, scope), locations);
    }

    /** See {@link PolicyReview#mistakesFor}. */
    public List<PolicyMistake> mistakes(PolicyReview.KnownPrincipals known) {
        return review.mistakesFor(known).stream()
                .map(it -> it.in(locations.apply(it.value())))
                .toList();
    }
}
