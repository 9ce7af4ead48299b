package dev.stator.replication;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Decides how far a leader truncates its log. The log takes memory, and disk space on all members.
 *
 * <p>An entry may be dropped once two storage replicas have flushed it, so it survives the loss of
 * a disk. One of the two must be able to lead, because only a leader sends snapshots. A member in
 * the role {@code ABSENT} does not count, because it cannot take over. A lagging member delays
 * truncation until this log, or the sum of the node's logs, is too large. The member then catches
 * up from the backlog in the leader's files, or from a snapshot.
 *
 * <p>The log above a snapshot is retained until the member has caught up. Otherwise the next
 * snapshot would be due when this one arrives. The log is also retained while the leader has the
 * only store. Once such a log reaches half of its bound, writers are slowed down: it may grow by a
 * fraction of the remaining space, so it never fills and writers never stop. A {@linkplain
 * Leases#isDispensable dispensable} member slows no writer, and is no longer waited for at the
 * bound.
 */
final class LogRetention {
    /** The allowed rate of growth would fill the remaining space in this time. */
    private static final long FULL_AFTER_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Unused budget accumulates for at most this time. */
    private static final long BURST_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /** The log is retained this long for an interrupted snapshot. That slows no writer. */
    private static final long RESUME_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private final Acceptor acceptor;
    private final Limits limits;
    private final Leases leases;
    private final Collection<Progress> followers;
    private long truncateLsn;
    private boolean isAnyCatchingUp;

    /**
     * Whether no other reachable member has items. Log replicas still commit entries, but none can
     * be truncated.
     */
    private boolean hasOnlyStore;

    /** Whether a snapshot is in flight to a follower for which no writer is slowed. */
    private boolean hasDispensableReceiver;

    private long updatedAtNanos;

    /** The bytes by which the log may grow; negative after a large entry. */
    private double budgetBytes;

    /**
     * @param followers a live view of the leader's followers
     */
    LogRetention(Acceptor acceptor, Collection<Progress> followers) {
        this.acceptor = acceptor;
        this.limits = acceptor.limits();
        this.leases = acceptor.leases();
        this.followers = followers;
        this.truncateLsn = acceptor.log().baseLsn();
    }

    /** Returns the LSN up to which all members may truncate their logs. */
    long truncateLsn() {
        return truncateLsn;
    }

    /** Whether an entry may be added now, as far as members that catch up are concerned. */
    boolean mayGrow() {
        return retainedBytes() < limits.catchUpBytes() / 2 || budgetBytes > 0;
    }

    /**
     * Returns the time until the budget should be refilled, or {@link ReplicationGroup#IDLE} if the
     * log may grow.
     */
    long idleNanos() {
        return mayGrow() ? ReplicationGroup.IDLE : leases.timing().heartbeatNanos();
    }

    void onAppended(int bytes) {
        budgetBytes -= bytes;
    }

    private void refillBudget(long nowNanos) {
        long elapsedNanos = Math.min(nowNanos - updatedAtNanos, BURST_NANOS_MAX);
        updatedAtNanos = nowNanos;
        double perNano =
                Math.max(0, limits.catchUpBytes() - retainedBytes()) / (double) FULL_AFTER_NANOS;
        budgetBytes =
                retainedBytes() < limits.catchUpBytes() / 2
                        ? 0
                        : Math.min(budgetBytes + perNano * elapsedNanos, perNano * BURST_NANOS_MAX);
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

    /** Truncates the entries that no member needs, and those beyond the log's bound. */
    void update(long nowNanos) {
        refillBudget(nowNanos);
        truncate(true, nowNanos);
    }

    /** Truncates as far as is safe, even if members lag. */
    void forceTruncation(long nowNanos) {
        truncate(false, nowNanos);
    }

    /**
     * @param hasCapacity whether the node's logs are within their common bound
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
            hasDispensableReceiver |= isDispensable && follower.snapshotInFlight;
            boolean fits = hasCapacity && acceptor.log().sizeBytes() < limits.catchUpBytes();
            boolean holdsLog = catchesUp && (!isDispensable || fits || follower.snapshotInFlight);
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
            return 0; // The next leader's log may end at the current truncation point.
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
