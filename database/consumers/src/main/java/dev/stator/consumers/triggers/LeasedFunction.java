package dev.stator.consumers.triggers;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;

/**
 * What the mappings of one function share in the process that holds its lease: the limit on
 * concurrent calls, its running calls, and the failures that another process might not have.
 */
final class LeasedFunction {
    /** A call that has run for so long counts as stalled. */
    static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A call of the function that has not ended. */
    static final class Call {
        final String mappingUuid;
        final long startNanos;

        /** Whether another call has been answered while this one ran. */
        private boolean isOvertaken;

        Call(String mappingUuid, long startNanos) {
            this.mappingUuid = mappingUuid;
            this.startNanos = startNanos;
        }
    }

    private record FailureStreak(long sinceNanos, long lastingNanos) {}

    final CallLimiter limiter;

    /** The oldest comes first. */
    final SequencedSet<Call> calls = new LinkedHashSet<>();

    /** The key is what fails: this object for all calls of the function, or one delivery. */
    private final Map<Object, FailureStreak> failureStreaks = new LinkedHashMap<>();

    private final Runnable unanswered;

    /** Whether the last call that may have started has ended without an answer. */
    private boolean losesAnswers;

    /**
     * @param unanswered is run for each unanswered call that counts as a failure to reach the
     *     function
     */
    LeasedFunction(CallLimiter limiter, Runnable unanswered) {
        this.limiter = limiter;
        this.unanswered = unanswered;
    }

    /** Returns whether a move would keep mappings waiting for a long call that may yet succeed. */
    boolean mustStay(long nowNanos) {
        return hasStalledCall(nowNanos) && !losesAnswers;
    }

    void answered() {
        losesAnswers = false;
        calls.forEach(call -> call.isOvertaken = true);
        clearFailures(this);
    }

    /** If other calls were answered meanwhile, the cause is in the batch and would move with it. */
    void unanswered(Call call, long nowNanos) {
        if (!call.isOvertaken) {
            losesAnswers = true;
            noteUnreachable(this, call.startNanos, nowNanos);
            unanswered.run();
        }
    }

    boolean hasStalledCall(long nowNanos) {
        return !calls.isEmpty() && nowNanos - calls.getFirst().startNanos >= STALLED_NANOS;
    }

    /** Notes an attempt that has failed, perhaps only because of where this process runs. */
    void noteUnreachable(Object subject, long startNanos, long nowNanos) {
        FailureStreak known = failureStreaks.get(subject);
        long sinceNanos = known == null ? startNanos : known.sinceNanos();
        failureStreaks.put(subject, new FailureStreak(sinceNanos, nowNanos - sinceNanos));
    }

    void clearFailures(Object subject) {
        failureStreaks.remove(subject);
    }

    /**
     * Forgets all failures, which must not count the next time that this process holds the lease.
     */
    void resetFailures() {
        failureStreaks.clear();
        losesAnswers = false;
    }

    boolean isUnreachable() {
        return !failureStreaks.isEmpty();
    }

    /** Returns the longest time over which all attempts of one subject have failed. */
    long unreachableNanos() {
        return failureStreaks.values().stream()
                .mapToLong(FailureStreak::lastingNanos)
                .max()
                .orElse(0);
    }
}
