package dev.stator.router.routing;

import dev.stator.protocol.items.CallTimes;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import org.jspecify.annotations.Nullable;

/** Times the attempts of one call to a partition, for the request that owns the call. */
final class CallStopwatch {
    private final CallOwner owner;
    private @Nullable NodeId node;
    private long firstSentNanos;
    private long sentNanos;
    private @Nullable CallTimes times;

    CallStopwatch(CallOwner owner) {
        this.owner = owner;
    }

    void onSent(NodeId to, long nowNanos) {
        firstSentNanos = node == null ? nowNanos : firstSentNanos;
        node = to;
        sentNanos = nowNanos;
        times = null;
    }

    long sentNanos() {
        return sentNanos;
    }

    void onTimes(@Nullable CallTimes reported) {
        times = reported;
    }

    /** How the last attempt of a call has ended. */
    enum End {
        ANSWERED,
        UNANSWERED,
        /** It was of no use, and the call was waiting for another. */
        REFUSED
    }

    /** Reports the call, unless nothing was sent. */
    void stop(GroupId group, End end, RouterCore core) {
        if (node != null) {
            long lastNanos = end == End.REFUSED ? core.nowNanos() : sentNanos;
            owner.called(
                    new TimedCall(
                            group,
                            core.nameOf(node),
                            lastNanos - firstSentNanos,
                            core.nowNanos() - lastNanos,
                            end == End.ANSWERED,
                            times));
        }
    }
}
