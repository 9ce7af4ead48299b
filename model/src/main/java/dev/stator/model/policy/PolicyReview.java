package dev.stator.model.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The statements of a valid policy that cannot mean what they say.
 *
 * @param mistakes those that are so whoever the users are
 * @param denied the users and roles that each Deny names
 */
public record PolicyReview(List<Mistake> mistakes, List<Denied> denied) {
    /**
     * Where a policy is in force.
     *
     * @param regions the cluster's and those of its peers; none if clients choose the region
     * @param actions those that the server has beyond AWS's
     */
    public record Scope(List<String> regions, Set<String> actions) {}

    /**
     * @param names ARNs of users and roles, as they are written
     * @param exempts whether the Deny holds for all but them
     */
    public record Denied(String place, List<String> names, boolean exempts) {}

    /**
     * @param document one that {@link Policy#of} has accepted
     */
    public static PolicyReview of(Object document, Scope scope) {
        return new Reviewer(scope).review(document);
    }

    /**
     * Returns all mistakes.
     *
     * @param isKnown tells whether a user, a role or a session of a role has that ARN, or a user
     *     that name
     */
    public List<Mistake> among(Predicate<String> isKnown) {
        List<Mistake> all = new ArrayList<>(mistakes);
        for (Denied deny : denied) {
            if (!deny.exempts() || deny.names().stream().noneMatch(isKnown)) {
                deny.names().stream()
                        .filter(isKnown.negate())
                        .forEach(name ->
                                all.add(
                                        new Mistake(
                                                deny.place(),
                                                "the Deny names %s, and the credentials have no such user or role"
                                                        .formatted(name),
                                                !deny.exempts(),
                                                name)));
            }
        }
        return all;
    }
}
