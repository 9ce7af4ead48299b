package dev.stator.simulator.check;

import dev.stator.protocol.admin.AdminRequest.DescribeAccess;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.replication.NodeId;
import dev.stator.simulator.engine.Simulation;
import java.util.HashMap;
import java.util.Map;

/**
 * Tells from a router's messages whether it was cut off from the control plane: it has asked for a
 * policy, and has not got it within a second. A router that does not ask is not cut off. The maps
 * are never iterated.
 */
final class PolicyFetches {
    /** A second by a clock that runs 1 % fast. */
    private static final long ANSWER_NANOS_MAX = 990_000_000;

    /** A router has given up a call by then, and asks again if it still needs the answer. */
    private static final long DEADLINE_NANOS = 5_000_000_000L;

    private record Subject(NodeId router, DescribeAccess resource) {}

    private record CallName(NodeId router, long callId) {}

    private record Fetch(Subject subject, long callId, long sentNanos) {}

    private record Success(long sentNanos, long answeredNanos) {}

    private final Simulation simulation;
    private final Map<CallName, Fetch> byCall = new HashMap<>();
    private final Map<Subject, Fetch> unanswered = new HashMap<>();
    private final Map<Subject, Long> failedNanos = new HashMap<>();

    /** The first fetch that has succeeded after the last one that has failed. */
    private final Map<Subject, Success> recoveries = new HashMap<>();

    PolicyFetches(Simulation simulation) {
        this.simulation = simulation;
    }

    void sent(Envelope envelope) {
        if (envelope.message() instanceof AdminCall(long callId, DescribeAccess resource)) {
            Subject subject = new Subject(envelope.from().node(), resource);
            Fetch fetch = new Fetch(subject, callId, simulation.nowNanos());
            Fetch givenUp = unanswered.put(subject, fetch);
            if (givenUp != null) {
                byCall.remove(new CallName(subject.router(), givenUp.callId()));
                failed(subject);
            }
            byCall.put(new CallName(subject.router(), callId), fetch);
        }
    }

    void received(Envelope envelope) {
        if (envelope.message() instanceof AdminAnswer(long callId, AdminResponse response)) {
            Fetch fetch = byCall.remove(new CallName(envelope.to().node(), callId));
            if (fetch != null) {
                unanswered.remove(fetch.subject());
                if (isLate(fetch) || !(response instanceof AdminResponse.Access)) {
                    failed(fetch.subject());
                } else {
                    recoveries.putIfAbsent(
                            fetch.subject(), new Success(fetch.sentNanos(), simulation.nowNanos()));
                }
            }
        }
    }

    private void failed(Subject subject) {
        failedNanos.put(subject, simulation.nowNanos());
        recoveries.remove(subject);
    }

    private boolean isLate(Fetch fetch) {
        return simulation.nowNanos() - fetch.sentNanos() >= ANSWER_NANOS_MAX;
    }

    /**
     * Returns whether the router has asked in vain at any time from the first given one until now,
     * and has not got the policy between the two.
     */
    boolean wasCutOff(NodeId router, DescribeAccess resource, long sinceNanos, long untilNanos) {
        Subject subject = new Subject(router, resource);
        Success recovery = recoveries.get(subject);
        if (recovery != null
                && recovery.sentNanos() >= sinceNanos
                && recovery.answeredNanos() < untilNanos) {
            return false;
        }
        Fetch open = unanswered.get(subject);
        return (open != null && isLate(open) && open.sentNanos() + DEADLINE_NANOS >= sinceNanos)
                || failedNanos.getOrDefault(subject, Long.MIN_VALUE) >= sinceNanos;
    }
}
