package dev.stator.storagenode.shard.leadership;

import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Returns leaderships to the groups' preferred leaders, where placement wants them. Otherwise one
 * node would lead everything after a rolling restart. A cold node takes them back in steps, by its
 * {@link NodeSpeeds}. Only the shard's thread uses this class.
 */
final class LeadershipReturn {
    static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The pause before another attempt, if the preferred leader has declined or failed again. */
    static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);

    static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** A leader that is unfit resigns sooner than this after it has got a leadership. */
    static final long SETTLED_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int RETRY_GROWTH = 4;
    private static final int CHECKED_MAX = 1_024;

    /** A group that this node leads in place of its preferred leader. */
    interface LedGroup {
        GroupId id();

        NodeId preferredLeader();

        boolean isPreferredLeaderReady(long nowNanos);

        void transferLeadership(long nowNanos);
    }

    private record Attempt(long atNanos, long pauseNanos) {}

    /** The groups in the order in which they are checked. */
    private final SequencedMap<GroupId, LedGroup> displaced = new LinkedHashMap<>();

    /** The order of this map has no effect. */
    private final Map<GroupId, Attempt> attempts = new HashMap<>();

    private long checkedAtNanos;

    LeadershipReturn(long nowNanos) {
        checkedAtNanos = nowNanos;
    }

    static LedGroup led(HostedReplica replica) {
        return new LedGroup() {
            @Override
            public GroupId id() {
                return replica.id();
            }

            @Override
            public NodeId preferredLeader() {
                return replica.group().members().getFirst().node();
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

    void add(LedGroup group) {
        displaced.put(group.id(), group);
    }

    void remove(GroupId group) {
        displaced.remove(group);
    }

    /**
     * The preferred leader has resigned. If it has led for a while, the last attempt has not
     * failed.
     */
    void onResigned(GroupId group, long nowNanos) {
        attempts.computeIfPresent(
                group, (_, last) -> nowNanos - last.atNanos() >= SETTLED_NANOS ? null : last);
    }

    void onTick(NodeSpeeds speeds, long nowNanos) {
        if (nowNanos - checkedAtNanos < CHECK_NANOS) {
            return;
        }
        checkedAtNanos = nowNanos;
        attempts.values()
                .removeIf(last -> nowNanos - last.atNanos() >= last.pauseNanos() + RETRY_NANOS_MAX);
        List<LedGroup> due = new ArrayList<>();
        for (int left = Math.min(displaced.size(), CHECKED_MAX);
                left > 0 && due.size() < ShardLeadership.GROUPS_MAX;
                left--) {
            LedGroup group = displaced.firstEntry().getValue();
            displaced.putLast(group.id(), group);
            if (isDue(group, speeds, nowNanos)) {
                due.add(group);
            }
        }
        for (LedGroup group : due) {
            Attempt last = attempts.get(group.id());
            long pauseNanos = last == null ? RETRY_NANOS_MIN : RETRY_GROWTH * last.pauseNanos();
            attempts.put(group.id(), new Attempt(nowNanos, Math.min(pauseNanos, RETRY_NANOS_MAX)));
            group.transferLeadership(nowNanos);
        }
    }

    private boolean isDue(LedGroup group, NodeSpeeds speeds, long nowNanos) {
        Attempt last = attempts.get(group.id());
        return (last == null || nowNanos - last.atNanos() >= last.pauseNanos())
                && speeds.takesBack(group.preferredLeader(), group.id())
                && group.isPreferredLeaderReady(nowNanos);
    }
}
