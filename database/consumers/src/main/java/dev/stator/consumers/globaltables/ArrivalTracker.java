package dev.stator.consumers.globaltables;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Up to when a peer's writes have arrived here, without a look at its clock. If a poll has shown so
 * many saves, a {@link StreamWatermark} after a later save was set after the poll began.
 */
final class ArrivalTracker {
    private static final int POLLS_MAX = 64;

    /** A larger difference between the two clocks here means that the wall clock was set back. */
    private static final long DRIFT_MILLIS_MAX = 500;

    private record Poll(long saves, long beganNanos) {}

    private final ReplicatorContext context;

    /** For each number of saves that no mark has passed, the last poll that has shown it. */
    private final List<Poll> polls = new ArrayList<>();

    private OptionalLong upToNanos = OptionalLong.empty();
    private long upToMillis;
    private OptionalLong failedNanos = OptionalLong.empty();

    /**
     * @param upToMillis what an earlier term has found
     */
    ArrivalTracker(ReplicatorContext context, Optional<Long> upToMillis, boolean isRecovering) {
        this.context = context;
        long nowNanos = context.port.nowNanos();
        this.upToMillis = upToMillis.orElse(0L);
        upToMillis
                .map(millis -> context.port.wallMillis() - millis)
                .filter(age -> age >= 0)
                .ifPresent(age ->
                        upToNanos =
                                OptionalLong.of(
                                        nowNanos
                                                - TimeUnit.MILLISECONDS.toNanos(
                                                        Math.min(
                                                                age, Integer.MAX_VALUE * 1_000L))));
        if (isRecovering) {
            failed();
        }
    }

    void polled(long saves, long beganNanos) {
        polls.removeIf(poll -> poll.saves() >= saves);
        if (polls.size() == POLLS_MAX) {
            for (int i = POLLS_MAX - 1; i > 0; i -= 2) {
                polls.remove(i);
            }
        }
        polls.add(new Poll(saves, beganNanos));
    }

    /** The peer's cursors have passed a mark that followed so many saves. */
    void passed(long saves) {
        while (!polls.isEmpty() && polls.getFirst().saves() < saves) {
            advanceTo(polls.removeFirst().beganNanos());
        }
    }

    /** All writes that the peer acknowledged before this time are here. */
    void advanceTo(long nanos) {
        if (upToNanos.isEmpty() || nanos - upToNanos.getAsLong() > 0) {
            upToNanos = OptionalLong.of(nanos);
            upToMillis = wallMillisOf(nanos);
        }
    }

    /** The peer counts its saves anew. */
    void forgetPolls() {
        polls.clear();
    }

    /** The link has failed, or a region has lost writes. */
    void failed() {
        failedNanos = OptionalLong.of(context.port.nowNanos());
    }

    boolean isRecovering() {
        return upToNanos.isEmpty()
                || (failedNanos.isPresent() && upToNanos.getAsLong() - failedNanos.getAsLong() < 0);
    }

    /** The time stays the same between two arrivals, so that an idle table saves nothing. */
    Optional<Long> upToMillis() {
        if (upToNanos.isEmpty()) {
            return Optional.empty();
        }
        long millis = wallMillisOf(upToNanos.getAsLong());
        if (upToMillis - millis > DRIFT_MILLIS_MAX) {
            upToMillis = millis;
        }
        return Optional.of(upToMillis);
    }

    private long wallMillisOf(long nanos) {
        return context.port.wallMillis() - context.millisSince(nanos) - 1;
    }
}
