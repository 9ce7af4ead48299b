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
 * Infers from a router's messages whether it was cut off from the control plane: it has asked for a
 * policy, and has not got it within a second. A router that does not ask is not cut off. The maps
 * are never iterated.
 */
final class PolicyFetches {
    /** A second by a clock that runs 1 % fast. */
    private static final long ANSWER_NANOS_MAX = 990_000_000;

    /** A router has given up a call by then, and asks again if it still needs the answer. */
    private static final long DEADLINE_NANOS = 5_000_000_000L;

    private record FetchKey(NodeId router, DescribeAccess resource) {}

    private record CallKey(NodeId router, long callId) {}

    private record Fetch(FetchKey key, long callId, long sentNanos) {}

    private record Success(long sentNanos, long answeredNanos) {}

    private final Simulation simulation;
    private final Map<CallKey, Fetch> byCall = new HashMap<>();
    private final Map<FetchKey, Fetch> unanswered = new HashMap<>();
    private final Map<FetchKey, Long> failedNanos = new HashMap<>();

    /** The first fetch that has succeeded after the last one that has failed. */
    private final Map<FetchKey, Success> recoveries = new HashMap<>();

    PolicyFetches(Simulation simulation) {
        this.simulation = simulation;
    }

    void sent(Envelope envelope) {
        if (envelope.message() instanceof AdminCall(long callId, DescribeAccess resource)) {
            FetchKey key = new FetchKey(envelope.from().node(), resource);
            Fetch fetch = new Fetch(key, callId, simulation.nowNanos());
            Fetch abandoned = unanswered.put(key, fetch);
            if (abandoned != null) {
                byCall.remove(new CallKey(key.router(), abandoned.callId()));
                failed(key);
            }
            byCall.put(new CallKey(key.router(), callId), fetch);
        }
    }

    void received(Envelope envelope) {
        if (envelope.message() instanceof AdminAnswer(long callId, AdminResponse response)) {
            Fetch fetch = byCall.remove(new CallKey(envelope.to().node(), callId));
            if (fetch != null) {
                unanswered.remove(fetch.key());
                if (isLate(fetch) || !(response instanceof AdminResponse.Access)) {
                    failed(fetch.key());
                } else {
                    recoveries.putIfAbsent(
                            fetch.key(), new Success(fetch.sentNanos(), simulation.nowNanos()));
                }
            }
        }
    }

    private void failed(FetchKey key) {
        failedNanos.put(key, simulation.nowNanos());
        recoveries.remove(key);
    }

    private boolean isLate(Fetch fetch) {
        return simulation.nowNanos() - fetch.sentNanos() >= ANSWER_NANOS_MAX;
    }

    /**
     * Returns whether one of the router's fetches has failed since the first time, and none has
     * succeeded between the two times.
     */
    boolean wasCutOff(NodeId router, DescribeAccess resource, long sinceNanos, long untilNanos) {
        FetchKey key = new FetchKey(router, resource);
        Success recovery = recoveries.get(key);
        if (recovery != null
                && recovery.sentNanos() >= sinceNanos
                && recovery.answeredNanos() < untilNanos) {
            return false;
        }
        Fetch open = unanswered.get(key);
        return (open != null && isLate(open) && open.sentNanos() + DEADLINE_NANOS >= sinceNanos)
                || failedNanos.getOrDefault(key, Long.MIN_VALUE) >= sinceNanos;
    }
}
