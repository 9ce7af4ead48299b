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
 * Schedules the ticks of a shard's replicas. A replica is awake while it has work, and otherwise
 * idle until its timer or its next event. An idle replica costs memory only.
 *
 * <p>Only a few replicas hold elections at a time; the others wait in order and cost nothing
 * meanwhile. After a start all groups of a node need a leader. If all held elections at once,
 * requests would be retried before they are answered, and each round would take longer than the one
 * before.
 */
public final class TickScheduler {
    /** The most elections at a time. Each has two requests in flight to each other member. */
    static final int ELECTIONS_MAX = 128;

    /**
     * The most replicas that get one tick; the others come first in the next one. All replicas wake
     * when a node is reachable again, and ticking thousands can take longer than a lease on a busy
     * machine. Then no node would answer in time, and all would wake again.
     */
    static final int TICKED_MAX = 512;

    /**
     * The fewest replicas that a pass of {@link #wakeAll} wakes per tick, however many are awake.
     */
    private static final int WOKEN_MIN = 64;

    /** A replica, as the schedule sees it. */
    public interface Tickable {
        /** See {@link ReplicationGroup#onTick}. */
        long onTick(boolean mayStartElection);

        boolean isCandidate();

        /** Returns the replica's place in the queue, which is always the same object. */
        WakeQueue.Link link();
    }

    /** The awake replicas, in the order of their next ticks. */
    private final WakeQueue awake = new WakeQueue();

    /** The replicas that were candidates at their last tick. */
    private final SequencedSet<Tickable> candidates = new LinkedHashSet<>();

    /** The replicas that wait for a permit to start an election, oldest first. */
    private final SequencedSet<Tickable> awaitingPermit = new LinkedHashSet<>();

    /** The idle replicas, by the time of their timers. */
    private final NavigableMap<Long, List<Tickable>> timers = new TreeMap<>();

    /** The replicas that the current pass of {@link #wakeAll} has yet to wake. */
    private @Nullable NavigableMap<GroupId, ? extends Tickable> currentPass;

    private @Nullable NavigableMap<GroupId, ? extends Tickable> nextPass;

    void wake(Tickable replica) {
        awake.add(replica);
    }

    /**
     * Wakes all replicas over the next ticks, so that those with work do not queue behind them. The
     * first one, the system group, never waits for an earlier pass.
     *
     * @param replicas a live view
     */
    public void wakeAll(NavigableMap<GroupId, ? extends Tickable> replicas) {
        if (!replicas.isEmpty()) {
            awake.add(replicas.firstEntry().getValue());
            nextPass = replicas;
        }
    }

    /**
     * Wakes the next replicas for {@link #wakeAll}. Each leader among them writes to its followers.
     * If heartbeats waited behind all that, the lease would break and the next pass begin.
     */
    public void wakeNext(boolean isCongested) {
        if (currentPass == null) {
            currentPass = nextPass;
            nextPass = null;
        }
        if (currentPass == null) {
            return;
        }
        int left = isCongested ? WOKEN_MIN : Math.max(WOKEN_MIN, TICKED_MAX - awake.size());
        for (var next : currentPass.entrySet()) {
            if (left-- == 0) {
                currentPass = currentPass.tailMap(next.getKey(), true);
                return;
            }
            awake.add(next.getValue());
        }
        currentPass = null;
    }

    private boolean isWakingAll() {
        return currentPass != null || nextPass != null;
    }

    /** Removes a dropped replica from the schedule. */
    public void remove(Tickable replica) {
        awake.remove(replica);
        awaitingPermit.remove(replica);
        candidates.remove(replica);
        replica.link().hasTimer = false;
    }

    /**
     * Ticks the replicas that are due.
     *
     * @param mayStartElection whether the shard lets its replicas start elections
     */
    public void onTick(long nowNanos, boolean mayStartElection) {
        wakeUntil(nowNanos);
        candidates.removeIf(replica -> !replica.isCandidate());
        int present = Math.min(awake.size(), TICKED_MAX);
        for (int i = 0;
                i < TICKED_MAX && !awaitingPermit.isEmpty() && hasPermit(mayStartElection);
                i++) {
            tick(awaitingPermit.removeFirst(), true, nowNanos);
        }
        for (int i = 0; i < present && !awake.isEmpty(); i++) {
            tick(awake.removeFirst(), hasPermit(mayStartElection), nowNanos);
        }
    }

    /** Returns whether a replica may have to wait for others beyond the next tick. */
    public boolean hasBacklog() {
        return !awaitingPermit.isEmpty() || awake.size() > TICKED_MAX || isWakingAll();
    }

    /**
     * Ticks one replica at once, for an election that must not wait. Such elections may double
     * {@link #ELECTIONS_MAX}.
     */
    public void tickNow(Tickable replica, long nowNanos) {
        candidates.removeIf(other -> !other.isCandidate());
        tick(replica, candidates.size() < 2 * ELECTIONS_MAX, nowNanos);
    }

    private boolean hasPermit(boolean mayStartElection) {
        return mayStartElection && candidates.size() < ELECTIONS_MAX;
    }

    private void tick(Tickable replica, boolean mayStartElection, long nowNanos) {
        long idleNanos = replica.onTick(mayStartElection);
        if (replica.isCandidate()) {
            candidates.add(replica);
        }
        if (idleNanos == ReplicationGroup.AWAITS_TURN) {
            awaitingPermit.add(replica);
        } else if (!awaitingPermit.isEmpty()) {
            awaitingPermit.remove(replica);
        }
        if (idleNanos <= 0) {
            awake.add(replica);
        } else {
            awake.remove(replica);
            if (idleNanos < ReplicationGroup.AWAITS_TURN) {
                setTimer(replica, nowNanos + idleNanos);
            }
        }
    }

    private void wakeUntil(long nowNanos) {
        while (!timers.isEmpty() && timers.firstKey() <= nowNanos) {
            Map.Entry<Long, List<Tickable>> due = timers.pollFirstEntry();
            for (Tickable replica : due.getValue()) {
                WakeQueue.Link link = replica.link();
                if (link.hasTimer && link.timerNanos == due.getKey()) {
                    link.hasTimer = false;
                    awake.add(replica);
                }
            }
        }
    }

    /**
     * Sets a timer. An earlier timer stays: a needless tick costs less than the search for its
     * entry.
     */
    private void setTimer(Tickable replica, long atNanos) {
        WakeQueue.Link link = replica.link();
        if (!link.hasTimer || link.timerNanos > atNanos) {
            link.hasTimer = true;
            link.timerNanos = atNanos;
            timers.computeIfAbsent(atNanos, _ -> new ArrayList<>()).add(replica);
        }
    }

    /** Returns the time until the next tick is needed, or zero if a replica is awake. */
    public long idleNanos(long nowNanos) {
        if (!awake.isEmpty() || isWakingAll()) {
            return 0;
        }
        return timers.isEmpty() ? ReplicationGroup.IDLE : Math.max(0, timers.firstKey() - nowNanos);
    }
}
