package dev.stator.storagenode.shard.leadership;

import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Returns leaderships to the groups' preferred leaders, where placement wants them. Otherwise one
 * node would lead everything after a rolling restart. Only the shard's thread uses this class.
 */
public final class LeadershipReturn {
    /**
     * The most leadership transfers per call. Each leaves its group without a leader for a moment.
     */
    static final int RETURNS_MAX = 4;

    /** The pause before another attempt, if the preferred leader has declined or failed again. */
    static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final Map<GroupId, Long> returned = new HashMap<>();

    /** A group that this node leads. */
    public interface LedGroup {
        GroupId id();

        boolean isPreferredLeaderReady(long nowNanos);

        void transferLeadership(long nowNanos);
    }

    public static LedGroup led(HostedReplica replica) {
        return new LedGroup() {
            @Override
            public GroupId id() {
                return replica.id();
            }

            @Override
            public boolean isPreferredLeaderReady(long nowNanos) {
                return replica.group().isPreferredLeaderReady(nowNanos);
            }

            @Override
            public void transferLeadership(long nowNanos) {
                replica.transferLeadership(nowNanos);
            }
        };
    }

    /**
     * Transfers the leadership of some of the groups. It is called every second with another page
     * of them.
     */
    public void check(List<? extends LedGroup> groups, long nowNanos) {
        returned.values().removeIf(atNanos -> nowNanos - atNanos >= RETRY_NANOS);
        int left = RETURNS_MAX;
        for (LedGroup led : groups) {
            boolean isTried = returned.containsKey(led.id());
            if (left > 0 && !isTried && led.isPreferredLeaderReady(nowNanos)) {
                returned.put(led.id(), nowNanos);
                led.transferLeadership(nowNanos);
                left--;
            }
        }
    }
}
