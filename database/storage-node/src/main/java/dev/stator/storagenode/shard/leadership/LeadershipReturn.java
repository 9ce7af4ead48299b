package dev.stator.storagenode.shard.leadership;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Returns leaderships to the first members of their groups, where placement wants them. Otherwise
 * one node would lead everything after a rolling restart. Only the shard's thread uses this class.
 */
public final class LeadershipReturn {
    /** The most hand-overs per call. Each leaves its group without a leader for a moment. */
    static final int RETURNS_MAX = 4;

    /** The pause before another attempt, if the first member has declined or failed again. */
    static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Map<GroupId, Long> returned = new HashMap<>();

    /** A group that this node leads. */
    public interface Led {
        GroupId id();

        /** Returns whether the first member could lead as well. */
        boolean leadsForFirst(long nowNanos);

        void handOver(long nowNanos);
    }

    public static Led led(HostedReplica replica) {
        return new Led() {
            @Override
            public GroupId id() {
                return replica.id();
            }

            @Override
            public boolean leadsForFirst(long nowNanos) {
                return replica.group().isPreferredLeaderReady(nowNanos);
            }

            @Override
            public void handOver(long nowNanos) {
                replica.handOver(nowNanos);
            }
        };
    }

    /** Hands over some of the given groups. It is called every second with another slice. */
    public void look(List<? extends Led> some, long nowNanos) {
        returned.values().removeIf(atNanos -> nowNanos - atNanos >= AGAIN_NANOS);
        int left = RETURNS_MAX;
        for (Led led : some) {
            boolean isTried = returned.containsKey(led.id());
            if (left > 0 && !isTried && led.leadsForFirst(nowNanos)) {
                returned.put(led.id(), nowNanos);
                led.handOver(nowNanos);
                left--;
            }
        }
    }
}
