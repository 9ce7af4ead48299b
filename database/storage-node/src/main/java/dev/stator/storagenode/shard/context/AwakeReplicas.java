package dev.stator.storagenode.shard.context;

import dev.stator.replication.GroupId;
import dev.stator.replication.ReplicationGroup;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the ticks of a shard's replicas. A replica is awake while it has work under way, and
 * otherwise sleeps until its alarm or its next event. A sleeping replica costs memory only.
 *
 * <p>Only a few replicas campaign at a time; the others wait in order and cost nothing meanwhile.
 * After a start all groups of a node need a leader. If all campaigned at once, requests would be
 * repeated before they are answered, and each round would take longer than the one before.
 */
public final class AwakeReplicas {
    /**
     * The most replicas that campaign at once. Each has two requests to each other member under
     * way.
     */
    static final int CAMPAIGNS_MAX = 128;

    /**
     * The most replicas that get one tick; the others come first in the next one. All replicas wake
     * when a node is heard again, and ticking thousands can take longer than a lease on a busy
     * machine. Then no node would be heard in time, and all would wake again.
     */
    static final int TICKED_MAX = 512;

    /** The replicas that a sweep wakes per tick, however many are awake. */
    private static final int SWEPT_MIN = 64;

    /** A replica, as the schedule sees it. */
    public interface Sleeper {
        /** See {@link ReplicationGroup#onTick}. */
        long onTick(boolean mayCampaign);

        boolean campaigns();

        /** Returns the replica's place in the queue, which is always the same object. */
        WakeQueue.Link link();
    }

    /** The awake replicas, in the order of their next ticks. */
    private final WakeQueue awake = new WakeQueue();

    /** The replicas that were campaigning at their last tick. */
    private final SequencedSet<Sleeper> campaigning = new LinkedHashSet<>();

    /** The replicas that wait for their turn to campaign, oldest first. */
    private final SequencedSet<Sleeper> candidates = new LinkedHashSet<>();

    /** The sleeping replicas, by the time of their alarms. */
    private final NavigableMap<Long, List<Sleeper>> alarms = new TreeMap<>();

    /** What the present sweep has yet to wake, and the sweep that follows it. */
    private @Nullable NavigableMap<GroupId, ? extends Sleeper> unswept;

    private @Nullable NavigableMap<GroupId, ? extends Sleeper> nextSweep;

    /** Wakes a replica. */
    void add(Sleeper replica) {
        awake.add(replica);
    }

    /**
     * Wakes all replicas over the next ticks, so that those with work do not queue behind them. The
     * first one, the system group, never waits for an earlier sweep.
     *
     * @param replicas a live view
     */
    public void addAll(NavigableMap<GroupId, ? extends Sleeper> replicas) {
        if (!replicas.isEmpty()) {
            awake.add(replicas.firstEntry().getValue());
            nextSweep = replicas;
        }
    }

    /**
     * Wakes the next replicas for {@link #addAll}. Each leader among them writes to its followers.
     * If heartbeats waited behind all that, the lease would break and the next sweep begin.
     */
    public void sweep(boolean isCongested) {
        if (unswept == null) {
            unswept = nextSweep;
            nextSweep = null;
        }
        if (unswept == null) {
            return;
        }
        int left = isCongested ? SWEPT_MIN : Math.max(SWEPT_MIN, TICKED_MAX - awake.size());
        for (var next : unswept.entrySet()) {
            if (left-- == 0) {
                unswept = unswept.tailMap(next.getKey(), true);
                return;
            }
            awake.add(next.getValue());
        }
        unswept = null;
    }

    private boolean sweeps() {
        return unswept != null || nextSweep != null;
    }

    /** Removes a dropped replica from the schedule. */
    public void remove(Sleeper replica) {
        awake.remove(replica);
        candidates.remove(replica);
        campaigning.remove(replica);
        replica.link().hasAlarm = false;
    }

    /**
     * Ticks the replicas that are due.
     *
     * @param mayCampaign whether the shard lets its replicas campaign
     */
    public void onTick(long nowNanos, boolean mayCampaign) {
        wakeUntil(nowNanos);
        campaigning.removeIf(replica -> !replica.campaigns());
        int present = Math.min(awake.size(), TICKED_MAX);
        for (int i = 0; i < TICKED_MAX && !candidates.isEmpty() && isATurn(mayCampaign); i++) {
            tick(candidates.removeFirst(), true, nowNanos);
        }
        for (int i = 0; i < present && !awake.isEmpty(); i++) {
            tick(awake.removeFirst(), isATurn(mayCampaign), nowNanos);
        }
    }

    /** Returns whether a replica may have to wait for others beyond the next tick. */
    public boolean hasBacklog() {
        return !candidates.isEmpty() || awake.size() > TICKED_MAX || sweeps();
    }

    /**
     * Ticks one replica at once, for a campaign that must not wait. Those that wait in order leave
     * it as many turns as they take.
     */
    public void tickNow(Sleeper replica, long nowNanos) {
        campaigning.removeIf(other -> !other.campaigns());
        tick(replica, campaigning.size() < 2 * CAMPAIGNS_MAX, nowNanos);
    }

    private boolean isATurn(boolean mayCampaign) {
        return mayCampaign && campaigning.size() < CAMPAIGNS_MAX;
    }

    private void tick(Sleeper replica, boolean mayCampaign, long nowNanos) {
        long idleNanos = replica.onTick(mayCampaign);
        if (replica.campaigns()) {
            campaigning.add(replica);
        }
        if (idleNanos == ReplicationGroup.AWAITS_TURN) {
            candidates.add(replica);
        } else if (!candidates.isEmpty()) {
            candidates.remove(replica);
        }
        if (idleNanos <= 0) {
            awake.add(replica);
        } else {
            awake.remove(replica);
            if (idleNanos < ReplicationGroup.AWAITS_TURN) {
                setAlarm(replica, nowNanos + idleNanos);
            }
        }
    }

    private void wakeUntil(long nowNanos) {
        while (!alarms.isEmpty() && alarms.firstKey() <= nowNanos) {
            Map.Entry<Long, List<Sleeper>> due = alarms.pollFirstEntry();
            for (Sleeper replica : due.getValue()) {
                WakeQueue.Link link = replica.link();
                if (link.hasAlarm && link.alarmNanos == due.getKey()) {
                    link.hasAlarm = false;
                    awake.add(replica);
                }
            }
        }
    }

    /**
     * Sets an alarm. An earlier alarm stays: a needless tick costs less than the search for its
     * entry.
     */
    private void setAlarm(Sleeper replica, long atNanos) {
        WakeQueue.Link link = replica.link();
        if (!link.hasAlarm || link.alarmNanos > atNanos) {
            link.hasAlarm = true;
            link.alarmNanos = atNanos;
            alarms.computeIfAbsent(atNanos, _ -> new ArrayList<>()).add(replica);
        }
    }

    /** Returns the time until the next tick is needed, or zero if a replica is awake. */
    public long idleNanos(long nowNanos) {
        if (!awake.isEmpty() || sweeps()) {
            return 0;
        }
        return alarms.isEmpty() ? ReplicationGroup.IDLE : Math.max(0, alarms.firstKey() - nowNanos);
    }
}
