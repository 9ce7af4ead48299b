package dev.stator.server.security.explain;

import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.model.admin.PolicyCall.ConsultedKey;
import dev.stator.model.admin.PolicyCall.ExplainedAction;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Explanation;
import dev.stator.model.policy.Principal;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.routing.Router;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects what a router decides in a dry run. */
public final class DryRunDecisions {
    /**
     * Bounds the text of condition keys and unmatched statements. Beyond it, actions are reported
     * without these details.
     */
    private static final int DETAIL_CHARS_MAX = 1 << 20;

    private final Principal principal;

    /** This is a set, because a request that restarts is authorized again. */
    private final Set<ExplainedAction> actions = new LinkedHashSet<>();

    private long detailChars;

    public DryRunDecisions(Principal principal) {
        this.principal = principal;
    }

    public void add(AccessRequest part, Decision decision, boolean isEnforced) {
        List<ConsultedKey> keys = new ArrayList<>();
        List<String> unmatched = List.of("no details: the answer would be too large");
        if (detailChars < DETAIL_CHARS_MAX) {
            Explanation explanation = Explanation.of(part);
            explanation.keys().forEach((name, values) -> keys.add(new ConsultedKey(name, values)));
            unmatched = explanation.unmatched();
            detailChars += explanation.toString().length();
        }
        actions.add(
                new ExplainedAction(
                        part.action(),
                        part.resource(),
                        decision.effect().name(),
                        isEnforced,
                        decision.reason(part),
                        keys,
                        unmatched));
    }

    /** Returns the explanation, or empty if the dry run failed for a reason outside the request. */
    public Optional<AccessExplanation> explanationAfter(ApiError end) {
        boolean hasPassed = end.equals(Router.DRY_RUN_ENDED);
        return !hasPassed && RequestOutcome.of(end) != RequestOutcome.REFUSED
                ? Optional.empty()
                : Optional.of(
                        new AccessExplanation(
                                principal.arn(),
                                List.copyOf(actions),
                                hasPassed ? Optional.empty() : Optional.of(end.message())));
    }
}
