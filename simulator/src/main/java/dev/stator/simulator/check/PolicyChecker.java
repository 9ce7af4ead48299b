package dev.stator.simulator.check;

import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.messages.Envelope;
import dev.stator.simulator.cluster.SignedRequest;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * Checks the guarantees of docs/operate/policies.md, "Resource policies".
 *
 * <ul>
 *   <li>A request is decided by its user's policy, and by the resource's policy that was confirmed
 *       five seconds before the request was sent, or by a later one.
 *   <li>A router that was cut off from the control plane in these five seconds may use an older
 *       policy, but none older than one that it must have used before.
 *   <li>A write that is denied, or is a dry run, gets into no log. The audit log gets each denial.
 *   <li>GetResourcePolicy gives the last policy that was confirmed, or the unconfirmed one.
 * </ul>
 *
 * The five seconds rest on the clocks' rates, as leases do. While those are wrong, a request may be
 * allowed by any earlier policy.
 */
public final class PolicyChecker {
    private static final long CHANGE_HOLDS_NANOS = 5_000_000_000L;

    /** A forbidden write is looked for after this time, and again at the end. */
    private static final long COMMIT_NANOS = 1_000_000_000L;

    /** A request, or a part of one that is denied alone. It needs all these permissions. */
    public record UserCall(
            ReferencePolicy.User user,
            List<Permission> needs,
            SignedRequest signed,
            long sentNanos) {}

    private record ForbiddenWrite(long writeId, UserCall call) {}

    private final Simulation simulation;
    private final Guarantees guarantees;
    private final Violations violations;
    private final LongPredicate isCommitted;
    private final PolicyFetches fetches;

    /** By ARN. The map is never iterated. */
    private final Map<String, PolicyHistory> histories = new HashMap<>();

    private final List<ForbiddenWrite> forbidden = new ArrayList<>();
    private long changes;
    private long decisions;
    private long denials;

    /**
     * @param isCommitted tells by its identifier whether a write is in a log
     */
    PolicyChecker(
            Simulation simulation,
            Guarantees guarantees,
            Violations violations,
            LongPredicate isCommitted) {
        this.simulation = simulation;
        this.guarantees = guarantees;
        this.violations = violations;
        this.isCommitted = isCommitted;
        this.fetches = new PolicyFetches(simulation);
    }

    /** Returns whether any table is monitored. */
    public boolean isOn() {
        return !histories.isEmpty();
    }

    void sent(Envelope envelope) {
        fetches.sent(envelope);
    }

    void routerReceived(Envelope envelope) {
        fetches.received(envelope);
    }

    // ---- Changes

    /** Begins the history of a table or stream that has no policy. */
    public void monitor(String arn, DescribeAccess resource) {
        histories.put(arn, new PolicyHistory(resource));
    }

    private PolicyHistory historyOf(String arn) {
        return Objects.requireNonNull(histories.get(arn), arn);
    }

    /** The owner is about to send a change. All its earlier ones are confirmed. */
    public void changing(String arn, ReferencePolicy policy) {
        historyOf(arn).add(policy);
    }

    /** The owner has learned that its last change is stored. */
    public void confirmed(String arn) {
        changes++;
        historyOf(arn).confirmLast(simulation.nowNanos());
    }

    /** Takes the answer to a GetResourcePolicy. */
    public void checkRead(String arn, Optional<String> document, long sentNanos) {
        PolicyHistory history = historyOf(arn);
        int oldest = guarantees.readsAreCurrent(sentNanos) ? history.confirmedAt(sentNanos) : 0;
        if (history.from(oldest).stream().noneMatch(policy -> policy.json().equals(document))) {
            violated(
                    "GetResourcePolicy must give what was put. For %s it gives %s, and the owner has put %s"
                            .formatted(arn, document.orElse("no policy"), history.from(oldest)));
        }
    }

    /** Takes the answer to a GetResourcePolicy about a table that was just restored. */
    public void restored(String arn, Optional<String> document) {
        simulation.happened(RareEvent.RESTORED_WITHOUT_POLICY);
        document.ifPresent(
                json -> violated("a restored table has no policy, but " + arn + " has " + json));
    }

    // ---- Decisions

    /** Takes the router's decision on a call that has just ended. */
    public void decided(UserCall call, boolean isAllowed) {
        if (!isAllowed) {
            denials++;
            simulation.happened(RareEvent.REQUEST_DENIED);
            if (!call.signed().isDenialAudited()) {
                violated("the audit log must get each denial, and lacks that of " + call.needs());
            }
        }
        if (!isAllowed && !guarantees.tablesAreKnown(call.sentNanos())) {
            return; // A table that seems to be missing has no partition keys to allow.
        }
        long dueNanos =
                guarantees.leasesHold(call.sentNanos())
                        ? call.sentNanos() - CHANGE_HOLDS_NANOS
                        : Long.MIN_VALUE;
        decisions++;
        OldestVersion due = history -> history.confirmedAt(dueNanos);
        OldestVersion tolerated =
                history ->
                        wasCutOff(call, history)
                                ? history.knownAt(call.signed().router(), call.sentNanos())
                                : due.of(history);
        if (isPossible(call, isAllowed, due)) {
            count(call, isAllowed, due);
        } else if (isPossible(call, isAllowed, tolerated)) {
            simulation.happened(RareEvent.POLICY_KEPT_WHILE_CUT_OFF);
        } else {
            violated(describe(call, isAllowed, tolerated));
        }
        // The first denial ends a request, so the router may not have looked at further tables.
        if (isAllowed || call.needs().size() == 1) {
            for (Permission permission : call.needs()) {
                PolicyHistory history = historyOf(permission.policyHolder());
                history.noteKnown(
                        call.signed().router(), tolerated.of(history), simulation.nowNanos());
            }
        }
    }

    /** Gives the oldest version that may decide. */
    private interface OldestVersion {
        int of(PolicyHistory history);
    }

    private boolean wasCutOff(UserCall call, PolicyHistory history) {
        return fetches.wasCutOff(
                call.signed().router().node(),
                history.resource(),
                call.sentNanos() - CHANGE_HOLDS_NANOS,
                call.sentNanos());
    }

    private boolean isPossible(UserCall call, boolean isAllowed, OldestVersion oldest) {
        Predicate<Permission> canBeDecidedSo =
                permission -> {
                    PolicyHistory history = historyOf(permission.policyHolder());
                    return history.from(oldest.of(history)).stream()
                            .anyMatch(policy ->
                                    call.user().isAllowed(permission, policy) == isAllowed);
                };
        return isAllowed
                ? call.needs().stream().allMatch(canBeDecidedSo)
                : call.needs().stream().anyMatch(canBeDecidedSo);
    }

    private void count(UserCall call, boolean isAllowed, OldestVersion due) {
        boolean isAllowedByUser =
                call.needs().stream()
                        .allMatch(permission ->
                                call.user().isAllowed(permission, ReferencePolicy.NONE));
        if (isAllowed != isAllowedByUser) {
            simulation.happened(RareEvent.RESOURCE_POLICY_DECIDED);
        }
        if (!isPossible(call, isAllowed, history -> history.confirmedAt(call.sentNanos()))) {
            simulation.happened(RareEvent.REPLACED_POLICY_DECIDED);
        }
        if (!isPossible(call, !isAllowed, due)
                && isPossible(call, !isAllowed, history -> Math.max(0, due.of(history) - 1))) {
            simulation.happened(RareEvent.POLICY_CHANGE_HELD);
        }
    }

    private String describe(UserCall call, boolean isAllowed, OldestVersion oldest) {
        List<String> lines = new ArrayList<>();
        lines.add(
                String.format(
                        Locale.ROOT,
                        "a change of a policy holds within 5 s, but node %s has %s a request that %s sent at %.3f s, and no policy that may decide does that",
                        call.signed().router().nodeName(),
                        isAllowed ? "allowed" : "denied",
                        call.user().name(),
                        call.sentNanos() / 1e9));
        lines.add(
                "the user has " + call.user().policy().map(Object::toString).orElse("all rights"));
        for (Permission permission : call.needs()) {
            PolicyHistory history = historyOf(permission.policyHolder());
            lines.add("the request needs " + permission);
            if (wasCutOff(call, history)) {
                lines.add("  the router was cut off, and must keep the policy that it has known");
            }
            history.from(oldest.of(history))
                    .forEach(policy -> lines.add("  the resource may have " + policy));
        }
        return String.join("\n      ", lines);
    }

    // ---- Writes that must not happen

    /** The call was denied or was a dry run, and this write was part of it. */
    public void forbid(long writeId, UserCall call) {
        ForbiddenWrite write = new ForbiddenWrite(writeId, call);
        forbidden.add(write);
        simulation.after(COMMIT_NANOS, () -> check(write));
    }

    /** Checks all forbidden writes again. Call it at the end of the history. */
    public void checkForbiddenWrites() {
        forbidden.forEach(this::check);
    }

    private void check(ForbiddenWrite write) {
        if (isCommitted.test(write.writeId())) {
            UserCall call = write.call();
            violated(
                    "a request that is %s writes nothing, but write %d of %s is committed: %s"
                            .formatted(
                                    call.signed().isDryRun() ? "a dry run" : "denied",
                                    write.writeId(),
                                    call.user().name(),
                                    call.needs()));
        }
    }

    public void violated(String what) {
        violations.add(Property.POLICIES, what);
    }

    public String summary() {
        return "policies   %d changes, %d decisions judged, %d denials, %d writes kept out"
                .formatted(changes, decisions, denials, forbidden.size());
    }
}
