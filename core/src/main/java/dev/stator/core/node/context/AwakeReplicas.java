package dev.stator.core.node.context;

import dev.stator.replication.ReplicationGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * The replicas of a shard to which passing time means something: those that have something under
 * way, and those that wait for a moment. All others cost memory only, however many they are.
 *
 * <p>A few replicas at a time campaign; the others wait in the order in which their time came, and
 * cost nothing meanwhile. After a start all groups of a node want a leader at once: if all asked at
 * once, there would be more questions than are answered before they are repeated, and each round
 * would take longer than the one before.
 */
public final class AwakeReplicas {
    /** Replicas that campaign at once; each has two questions to each other member under way. */
    static final int CAMPAIGNS_MAX = 128;

    /**
     * Replicas that are called in one tick; the others come next. Where all are awake, since a node
     * is heard again, calling thousands of them at once can take longer than a lease on a busy
     * machine: then no node is heard in time, and all are awake again.
     */
    static final int TICKED_MAX = 512;

    /** A replica, as far as time concerns it. */
    public interface Sleeper {
        /** See {@link ReplicationGroup#onTick}. */
        long onTick(boolean mayCampaign);

        boolean campaigns();

        /** Always the same one. */
        WakeQueue.Link link();
    }

    /** In the order in which they are called. */
    private final WakeQueue awake = new WakeQueue();

    /** Those that campaigned when they were called last. */
    private final SequencedSet<Sleeper> campaigning = new LinkedHashSet<>();

    /** Those that will campaign as soon as they may, in the order in which they wanted to. */
    private final SequencedSet<Sleeper> candidates = new LinkedHashSet<>();

    /** Those that sleep, by the time at which they want to be woken. */
    private final NavigableMap<Long, List<Sleeper>> alarms = new TreeMap<>();

    /** One is here no more since the last tick. */
    private boolean removed;

    /** Something happened to the replica. */
    void add(Sleeper replica) {
        awake.add(replica);
    }

    public void addAll(Collection<? extends Sleeper> replicas) {
        replicas.forEach(awake::add);
    }

    /** The replica is here no more. */
    public void remove(Sleeper replica) {
        awake.remove(replica);
        candidates.remove(replica);
        campaigning.remove(replica);
        replica.link().hasAlarm = false;
        removed = true;
    }

    /**
     * @param mayCampaign whether any may
     * @return whether anything has happened to any since the last tick, or happens now
     */
    public boolean onTick(long nowNanos, boolean mayCampaign) {
        wakeUntil(nowNanos);
        boolean isAnyonesTurn = mayCampaign && !candidates.isEmpty();
        if (awake.isEmpty() && !isAnyonesTurn && !removed) {
            return false;
        }
        removed = false;
        campaigning.removeIf(replica -> !replica.campaigns());
        int present = Math.min(awake.size(), TICKED_MAX);
        for (int i = 0; i < TICKED_MAX && !candidates.isEmpty() && isATurn(mayCampaign); i++) {
            tick(candidates.removeFirst(), true, nowNanos);
        }
        for (int i = 0; i < present && !awake.isEmpty(); i++) {
            tick(awake.removeFirst(), isATurn(mayCampaign), nowNanos);
        }
        return true;
    }

    /** Calls one replica between two ticks, for a campaign that is not to wait. */
    public void tickNow(Sleeper replica, long nowNanos) {
        campaigning.removeIf(other -> !other.campaigns());
        tick(replica, isATurn(true), nowNanos);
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

    /** An earlier one stays: to be woken in vain costs less than to look for it. */
    private void setAlarm(Sleeper replica, long atNanos) {
        WakeQueue.Link link = replica.link();
        if (!link.hasAlarm || link.alarmNanos > atNanos) {
            link.hasAlarm = true;
            link.alarmNanos = atNanos;
            alarms.computeIfAbsent(atNanos, _ -> new ArrayList<>()).add(replica);
        }
    }

    /** For how long nothing is to be done, unless something happens; zero is nothing new. */
    public long idleNanos(long nowNanos) {
        if (!awake.isEmpty()) {
            return 0;
        }
        return alarms.isEmpty()
                ? ReplicationGroup.ASLEEP
                : Math.max(0, alarms.firstKey() - nowNanos);
    }
}
