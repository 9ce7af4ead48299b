package dev.stator.replication;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * How much of its log a leader keeps, in memory and so on the disks of all members.
 *
 * <p>What two storage replicas have flushed may go: then it can be lost with one more disk and
 * nothing is missing. One of them must be able to lead, since only a leader sends snapshots. An
 * absent member does not count: it could not take over. A member that lags holds it back until the
 * log is too large, or the node has no room for so many logs. Then the member is left behind, and
 * needs a snapshot.
 *
 * <p>While it gets one, and until it has caught up from there, the log above the snapshot stays: or
 * the next snapshot would be due when this one arrives. Nor is anything cut while this leader's is
 * the only store. Where such a log has half of its own bound, writers are slowed down: it grows by
 * a part of what is left, so it never gets there, and they never stand still. A member that the
 * group {@linkplain Leases#isDispensable can spare} slows nobody, and is left behind at the bound.
 */
final class LogRetention {
    /** In which time a log would reach its bound if it went on growing as fast as it may. */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** What is not used for so long is lost. */
    private static final long SAVED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** For how long the log is kept for a snapshot that was broken off; that slows nobody down. */
    private static final long RESUME_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Acceptor acceptor;
    private final Limits limits;
    private final Leases leases;
    private final Collection<Progress> followers;
    private long truncateLsn;
    private boolean isAnyCatchingUp;

    /** Nobody else is there who has items: log replicas commit, and nobody may cut. */
    private boolean hasOnlyStore;

    /** Whether a snapshot is under way to a follower for which no writer is slowed. */
    private boolean hasDispensableReceiver;

    private long updatedAtNanos;

    /** What the log may grow by; below zero after a large entry. */
    private double budgetBytes;

    /**
     * @param followers all that the leader sends its log to, as they come and go
     */
    LogRetention(Acceptor acceptor, Collection<Progress> followers) {
        this.acceptor = acceptor;
        this.limits = acceptor.limits();
        this.leases = acceptor.leases();
        this.followers = followers;
        this.truncateLsn = acceptor.log().baseLsn();
    }

    /** Up to where all members may cut their logs. */
    long truncateLsn() {
        return truncateLsn;
    }

    /** Whether an entry may be added now, as far as members that catch up are concerned. */
    boolean mayGrow() {
        return retainedBytes() < limits.catchUpBytes() / 2 || budgetBytes > 0;
    }

    /** Until it may grow by more; {@link ReplicationGroup#IDLE} where nobody waits for that. */
    long idleNanos() {
        return mayGrow() ? ReplicationGroup.IDLE : leases.timing().heartbeatNanos();
    }

    /** An entry was added. */
    void onAppended(int bytes) {
        budgetBytes -= bytes;
    }

    private void refillBudget(long nowNanos) {
        long elapsedNanos = Math.min(nowNanos - updatedAtNanos, SAVED_NANOS_MAX);
        updatedAtNanos = nowNanos;
        double perNano =
                Math.max(0, limits.catchUpBytes() - retainedBytes()) / (double) FULL_AFTER_NANOS;
        budgetBytes =
                retainedBytes() < limits.catchUpBytes() / 2
                        ? 0
                        : Math.min(budgetBytes + perNano * elapsedNanos, perNano * SAVED_NANOS_MAX);
    }

    RetainedLog retainedLog() {
        long bytes = retainedBytes();
        long forSnapshots =
                isAnyCatchingUp || hasDispensableReceiver ? acceptor.log().sizeBytes() : 0;
        return bytes + forSnapshots == 0 ? RetainedLog.NONE : new RetainedLog(bytes, forSnapshots);
    }

    private long retainedBytes() {
        return hasOnlyStore || isAnyCatchingUp ? acceptor.log().sizeBytes() : 0;
    }

    /** Cuts what nobody needs, and what the log has no room for. */
    void update(long nowNanos) {
        refillBudget(nowNanos);
        truncate(true, nowNanos);
    }

    /** Cuts all that may go, whoever lags. */
    void forceTruncation(long nowNanos) {
        truncate(false, nowNanos);
    }

    /**
     * @param hasCapacity whether the node has room for its logs
     */
    private void truncate(boolean hasCapacity, long nowNanos) {
        boolean ignoresLagging =
                !hasCapacity || acceptor.log().sizeBytes() > limits.retainedBytes();
        long wanted = Math.min(flushedByTwo(), acceptor.committedLsn());
        long safe = wanted;
        isAnyCatchingUp = false;
        hasDispensableReceiver = false;
        hasOnlyStore = !followers.isEmpty();
        for (Progress follower : followers) {
            hasOnlyStore &=
                    !follower.hasStore()
                            || isAbsent(follower)
                            || !leases.isReachable(follower.node, nowNanos);
            follower.endCatchUp(safe);
            boolean catchesUp = follower.catchesUp(leases.timing().stallNanos(), nowNanos);
            boolean isDispensable =
                    catchesUp
                            && leases.isDispensable(
                                    follower.node, acceptor.log().configuration(), nowNanos);
            isAnyCatchingUp |= catchesUp && !isDispensable;
            hasDispensableReceiver |= isDispensable && follower.snapshotUnderWay;
            boolean fits = hasCapacity && acceptor.log().sizeBytes() < limits.catchUpBytes();
            boolean holdsLog = catchesUp && (!isDispensable || fits || follower.snapshotUnderWay);
            if (holdsLog || !ignoresLagging) {
                wanted = Math.min(wanted, follower.neededAboveLsn());
            }
            long resumedAboveLsn = follower.resumedAboveLsn(RESUME_NANOS_MAX, nowNanos);
            if (fits) {
                wanted = Math.min(wanted, resumedAboveLsn);
            }
        }
        if (wanted > truncateLsn) {
            truncateLsn = wanted;
            for (Progress follower : followers) {
                follower.onTruncated(truncateLsn);
            }
            acceptor.truncateTo(truncateLsn);
        }
    }

    private long flushedByTwo() {
        if (!acceptor.log().configuration().mayLead(leases.self())) {
            return 0; // The next leader may hold no more than what is cut already.
        }
        long highest = acceptor.flushedLsn();
        long second = 0;
        int storing = 1;
        long byElectable = highest;
        for (Progress follower : followers) {
            if (follower.storesItems) {
                storing++;
                long flushed = isAbsent(follower) ? 0 : follower.flushedLsn;
                second = Math.max(second, Math.min(highest, flushed));
                highest = Math.max(highest, flushed);
                if (acceptor.log().configuration().mayLead(follower.node)) {
                    byElectable = Math.max(byElectable, flushed);
                }
            }
        }
        return storing == 1 ? highest : Math.min(second, byElectable);
    }

    private boolean isAbsent(Progress follower) {
        return acceptor.log().configuration().has(follower.node, Member.Role.ABSENT);
    }
}
