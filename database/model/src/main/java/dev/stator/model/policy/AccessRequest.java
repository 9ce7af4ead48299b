package dev.stator.model.policy;

import dev.stator.model.policy.Decision.Effect;
import dev.stator.model.policy.Policy.Kind;
import dev.stator.model.policy.PolicyStatement.PrincipalMatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One action on one resource.
 *
 * @param action such as {@code dynamodb:GetItem}
 * @param resource its ARN, or an asterisk
 * @param context is not asked for the keys of the principal
 */
public record AccessRequest(Principal principal, String action, String resource, Context context) {
    static final String OPERATORS_PREFIX = "stator:";

    private static final Decision WITHOUT_POLICIES =
            new Decision(Effect.ALLOWED, Kind.IDENTITY, "");
    private static final Decision NO_ALLOW = new Decision(Effect.IMPLICIT_DENY, Kind.IDENTITY, "");
    private static final Decision NO_ALLOW_OF_SESSION =
            new Decision(Effect.IMPLICIT_DENY, Kind.SESSION, "");

    /** The values of condition keys. Only those that a policy names are asked for. */
    public interface Context {
        /**
         * Returns null or no values if the request has no such key.
         *
         * @param tag what follows the slash of the key's name, in the policy's case; else empty
         */
        @Nullable List<String> valuesOf(ConditionKey key, String tag);

        /** Returns the policy of the resource that the request is decided with, to explain it. */
        default @Nullable Policy resourcePolicy() {
            return null;
        }

        /** Whether the resource has an ARN in each region, of which the client has chosen one. */
        default boolean isAnyRegion() {
            return false;
        }

        /**
         * Counts the work of comparisons, in steps of a few nanoseconds. It may throw to abort
         * them.
         */
        default void spend(int steps) {}

        /** Returns the values of a name in any case, as the names of condition keys ignore it. */
        static List<String> valuesIn(Map<String, String> byName, String name) {
            List<String> values = new ArrayList<>(1);
            for (Map.Entry<String, String> entry : byName.entrySet()) {
                if (entry.getKey().equalsIgnoreCase(name)) {
                    values.add(entry.getValue());
                }
            }
            return values;
        }
    }

    /**
     * Evaluates the principal's policies, and that of the resource if it has one (IAM user guide,
     * "Policy evaluation logic"). The resource is taken to be of the principal's account.
     */
    public Decision decide(@Nullable Policy ofResource) {
        if (principal.isOperator() && isOperatorAction()) {
            return WITHOUT_POLICIES;
        }
        List<Policy> policies = principal.policies();
        Decision own = policies == null && !isOperatorAction() ? WITHOUT_POLICIES : NO_ALLOW;
        for (int i = 0; policies != null && i < policies.size(); i++) {
            own = apply(policies.get(i), PrincipalMatch.ITSELF, own);
        }
        Policy ofSession = sessionPolicy();
        Decision session =
                ofSession == null
                        ? WITHOUT_POLICIES
                        : apply(ofSession, PrincipalMatch.ITSELF, NO_ALLOW_OF_SESSION);
        if (own.effect() == Effect.EXPLICIT_DENY) {
            return own;
        }
        if (session.effect() == Effect.EXPLICIT_DENY) {
            return session;
        }
        Decision narrowed = own.allows() && !session.allows() ? session : own;
        return ofResource == null || isOperatorAction()
                ? narrowed
                : apply(
                        ofResource,
                        session.allows() ? PrincipalMatch.AMONG_OTHERS : PrincipalMatch.ITSELF,
                        narrowed);
    }

    /**
     * Returns the decision after one more policy.
     *
     * @param needed how closely an Allow has to name the principal
     */
    private Decision apply(Policy policy, PrincipalMatch needed, Decision before) {
        Decision decision = before;
        List<PolicyStatement> statements = policy.statements();
        for (int i = 0; i < statements.size() && decision.effect() != Effect.EXPLICIT_DENY; i++) {
            PolicyStatement statement = statements.get(i);
            boolean allows = statement.decision().allows();
            if (!(allows && decision.allows())
                    && statement.coversAction(this)
                    && statement.coversResource(this)
                    && statement
                                    .principalMatch(principal)
                                    .compareTo(allows ? needed : PrincipalMatch.ACCOUNT)
                            >= 0
                    && statement.unmetCondition(this) == null) {
                decision = statement.decision();
            }
        }
        return decision;
    }

    @Nullable Policy sessionPolicy() {
        Principal.Session session = principal.session();
        return session == null ? null : session.policy();
    }

    /** Whether the resource stands for all objects with a prefix, followed by an asterisk. */
    boolean readsObjects() {
        return action.equals("s3:GetObject") && resource.endsWith("*");
    }

    boolean isOperatorAction() {
        return action.startsWith(OPERATORS_PREFIX);
    }
}
