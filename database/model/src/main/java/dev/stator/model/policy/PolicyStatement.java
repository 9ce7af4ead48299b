package dev.stator.model.policy;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A statement of a policy.
 *
 * @param decision what holds if this statement decides
 * @param principals asterisks and ARNs; null unless the policy is a resource's
 * @param resourcesAnywhere the resources, whatever partition and region they name
 */
record PolicyStatement(
        Decision decision,
        @Nullable Element<String> principals,
        Element<Template> actions,
        Element<Template> resources,
        Element<Template> resourcesAnywhere,
        List<PolicyCondition> conditions) {
    /** The values of Principal, Action or Resource, or of its negation. */
    record Element<T>(List<T> values, boolean isNegated) {}

    /** How a statement names a principal, from the widest way to the closest. */
    enum PrincipalMatch {
        NONE,
        /**
         * The statement names the account. That delegates an Allow to the policies of the account's
         * users.
         */
        ACCOUNT,
        /**
         * The statement names the principal's role or an asterisk. A session policy narrows such an
         * Allow.
         */
        AMONG_OTHERS,
        ITSELF
    }

    PrincipalMatch principalMatch(Principal principal) {
        if (principals == null) {
            return PrincipalMatch.ITSELF;
        }
        List<String> names = principals.values();
        PrincipalMatch principalMatch = PrincipalMatch.NONE;
        boolean namesAll = names.contains("*");
        if (names.contains(principal.arn())) {
            principalMatch = PrincipalMatch.ITSELF;
        } else if (namesAll || names.contains(principal.iamArn())) {
            principalMatch = PrincipalMatch.AMONG_OTHERS;
        } else if (names.contains(Principal.rootArn(principal.accountId()))) {
            principalMatch = PrincipalMatch.ACCOUNT;
        }
        if (!principals.isNegated()) {
            return principalMatch;
        }
        // To name the account or the role does not exempt their users and sessions from a Deny.
        boolean isExempt =
                decision.allows()
                        ? principalMatch != PrincipalMatch.NONE
                        : principalMatch == PrincipalMatch.ITSELF || namesAll;
        return isExempt ? PrincipalMatch.NONE : PrincipalMatch.AMONG_OTHERS;
    }

    /** An Allow covers an operator's call only by an action that begins with its prefix. */
    boolean coversAction(AccessRequest request) {
        if (decision.allows() && request.isOperatorAction()) {
            return !actions.isNegated()
                    && actions.values().stream()
                            .filter(action -> action.startsWith(AccessRequest.OPERATORS_PREFIX))
                            .anyMatch(action -> action.matches(request.action(), request));
        }
        return matches(actions, request.action(), request);
    }

    /**
     * A client must not get past a restriction by its choice of a region, or of a shorter prefix.
     */
    boolean coversResource(AccessRequest request) {
        boolean restricts = decision.allows() == resources.isNegated();
        Element<Template> named = restricts ? restricted(request) : resources;
        String arn = request.resource();
        if (restricts
                && request.readsObjects()
                && named.values().stream()
                        .anyMatch(it ->
                                it.matchesAnyFrom(arn.substring(0, arn.length() - 1), request))) {
            return !named.isNegated();
        }
        return matches(named, arn, request);
    }

    private Element<Template> restricted(AccessRequest request) {
        return request.context().isAnyRegion() ? resourcesAnywhere : resources;
    }

    /**
     * Returns whether this is a Deny that names neither the request's resource nor an index of it.
     */
    boolean deniesElsewhere(AccessRequest request) {
        return !decision.allows()
                && !resources.isNegated()
                && restricted(request).values().stream()
                        .noneMatch(it ->
                                it.hasVariables()
                                        || it.matches(request.resource(), request)
                                        || it.matchesAnyFrom(
                                                request.resource() + "/index/", request));
    }

    /**
     * Returns whether this is a Deny on DynamoDB's resources, none of which is of the principal's
     * account.
     */
    boolean deniesOtherAccounts(Principal principal) {
        String ofAccount = "arn:aws:dynamodb:region:" + principal.accountId() + ":";
        AccessRequest any = new AccessRequest(principal, "", ofAccount, (_, _) -> null);
        return !decision.allows()
                && !resources.isNegated()
                && resources.values().stream()
                        .allMatch(it -> it.startsWith("arn:aws:dynamodb:") && !it.hasVariables())
                && resourcesAnywhere.values().stream()
                        .noneMatch(it -> it.matchesAnyFrom(ofAccount, any));
    }

    /** Returns the first condition that does not hold. */
    @Nullable PolicyCondition unmetCondition(AccessRequest request) {
        for (int i = 0; i < conditions.size(); i++) {
            if (!conditions.get(i).holds(request, !decision.allows())) {
                return conditions.get(i);
            }
        }
        return null;
    }

    private static boolean matches(Element<Template> element, String text, AccessRequest request) {
        for (int i = 0; i < element.values().size(); i++) {
            if (element.values().get(i).matches(text, request)) {
                return !element.isNegated();
            }
        }
        return element.isNegated();
    }
}
