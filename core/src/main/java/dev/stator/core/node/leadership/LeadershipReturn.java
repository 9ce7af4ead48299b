package dev.stator.core.node.leadership;

import dev.stator.core.node.replica.HostedReplica;
import dev.stator.replication.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Brings leaderships back to the first members of their groups, where placement wants them: after
 * nodes were restarted one after the other, one of them would lead everything. Owned by the thread
 * that owns the groups.
 */
public final class LeadershipReturn {
    /** A group has no leader for a moment, so few of them at a time. */
    static final int RETURNS_MAX = 4;

    /** After which it is tried again, where the first member did not want to lead. */
    static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Map<GroupId, Long> returned = new HashMap<>();

    /** A group that this node leads. */
    public interface Led {
        GroupId id();

        /** Whether the first member could lead as well. */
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
                return replica.group().leadsForFirst(nowNanos);
            }

            @Override
            public void handOver(long nowNanos) {
                replica.handOver(nowNanos);
            }
        };
    }

    /** Looks at some of the groups; to be called every second with others. */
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
