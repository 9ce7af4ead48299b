package dev.stator.router.routing;

import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks sent messages of one kind until they are answered. All have the same timeout, so they
 * expire in the order in which they were sent.
 */
final class CallAttempts {
    /** The sender of a message. */
    interface Owner {
        /**
         * Reports that no answer will come.
         *
         * @param certainlyLost whether the message is known not to have arrived
         */
        void unanswered(NodeId node, boolean certainlyLost);
    }

    private record Attempt(NodeId node, long deadlineNanos, Owner owner) {}

    private final CallIds ids;
    private final long timeoutNanos;
    private final Map<Long, Attempt> waiting = new LinkedHashMap<>();

    CallAttempts(CallIds ids, long timeoutNanos) {
        this.ids = ids;
        this.timeoutNanos = timeoutNanos;
    }

    int size() {
        return waiting.size();
    }

    /** Returns the call identifier under which to send. */
    long begin(NodeId node, Owner owner, long nowNanos) {
        long id = ids.next();
        resume(id, node, owner, nowNanos);
        return id;
    }

    /** Waits for the answer to a message that has its identifier already. */
    void resume(long id, NodeId node, Owner owner, long nowNanos) {
        waiting.put(id, new Attempt(node, nowNanos + timeoutNanos, owner));
    }

    /**
     * Stops waiting for an answer. Returns the message's owner, or null if it is no longer tracked.
     */
    @Nullable Owner end(long id) {
        Attempt attempt = waiting.remove(id);
        return attempt == null ? null : attempt.owner;
    }

    /** Returns the owner of a message that waits for its answer, or null. */
    @Nullable Owner find(long id) {
        Attempt attempt = waiting.get(id);
        return attempt == null ? null : attempt.owner;
    }

    /** Fails a message that was never delivered. Returns false if it is not tracked here. */
    boolean lost(long id) {
        Attempt attempt = waiting.remove(id);
        if (attempt == null) {
            return false;
        }
        attempt.owner.unanswered(attempt.node, true);
        return true;
    }

    /** Fails all unanswered messages that were sent to the node up to the given time. */
    void giveUp(NodeId node, long sentUntilNanos) {
        List<Long> lost = new ArrayList<>();
        for (Map.Entry<Long, Attempt> entry : waiting.entrySet()) {
            long sentNanos = entry.getValue().deadlineNanos - timeoutNanos;
            if (entry.getValue().node.equals(node) && sentNanos - sentUntilNanos <= 0) {
                lost.add(entry.getKey());
            }
        }
        lost.forEach(this::giveUp);
    }

    /** Returns the time until the oldest message times out. */
    long idleNanos(long nowNanos) {
        return waiting.isEmpty()
                ? Long.MAX_VALUE
                : Math.max(0, waiting.values().iterator().next().deadlineNanos - nowNanos);
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    void expire(long nowNanos) {
        while (!waiting.isEmpty()) {
            Map.Entry<Long, Attempt> oldest = waiting.entrySet().iterator().next();
            if (oldest.getValue().deadlineNanos - nowNanos > 0) {
                return;
            }
            giveUp(oldest.getKey());
        }
    }

    private void giveUp(long id) {
        Attempt attempt = waiting.remove(id);
        if (attempt != null) {
            attempt.owner.unanswered(attempt.node, false);
        }
    }
}
