package dev.stator.model.policy;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The likely mistakes in a valid policy.
 *
 * @param mistakes those that do not depend on which users exist
 * @param denied the users and roles that each Deny names
 */
public record PolicyReview(List<PolicyMistake> mistakes, List<Denied> denied) {
    /**
     * Where a policy is in force.
     *
     * @param regions the cluster's and its remote regions; none if clients choose the region
     * @param actions those that the server has beyond AWS's
     */
    public record Scope(List<String> regions, Set<String> actions) {}

    /**
     * @param names ARNs of users and roles, as they are written
     * @param exempts whether the Deny holds for all but them
     */
    public record Denied(
            String location, List<String> names, boolean exempts, boolean ignoresCase) {}

    /** The users and roles of the credentials. */
    public interface KnownPrincipals {
        /**
         * Returns whether a user, a role or a session of a role has that ARN, or a user that name.
         */
        boolean has(String name, boolean ignoresCase);
    }

    /**
     * @param document one that {@link Policy#of} has accepted
     */
    public static PolicyReview of(Object document, Scope scope) {
        return new PolicyReviewer(scope).review(document);
    }

    /** Returns the mistakes, up to a bound. */
    public List<PolicyMistake> mistakesFor(KnownPrincipals known) {
        Stream<PolicyMistake> unknown =
                denied.stream()
                        .flatMap(deny -> mistakesOf(deny, known))
                        .distinct()
                        .sorted(Comparator.comparing(PolicyMistake::widens).reversed())
                        .limit(PolicyReviewer.MISTAKES_MAX);
        return Stream.concat(mistakes.stream(), unknown).toList();
    }

    private static Stream<PolicyMistake> mistakesOf(Denied deny, KnownPrincipals known) {
        List<String> unknown =
                deny.names().stream().filter(name -> !known.has(name, deny.ignoresCase())).toList();
        if (deny.exempts() && unknown.size() < deny.names().size()) {
            return Stream.empty();
        }
        return unknown.stream()
                .map(name ->
                        new PolicyMistake(
                                deny.location(),
                                "it names %s, and the credentials have no such user or role"
                                        .formatted(name),
                                !deny.exempts(),
                                name));
    }
}
