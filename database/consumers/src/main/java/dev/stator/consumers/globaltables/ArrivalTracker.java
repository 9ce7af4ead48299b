package dev.stator.consumers.globaltables;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the time up to which a remote region's writes have arrived here, without relying on that
 * region's clock.
 *
 * <p>The remote region counts the saves of its progress, and each {@link StreamWatermark} carries
 * that count. If a poll has returned the count n, a watermark with a higher count was set after the
 * poll began. Once the remote cursors have passed that watermark, all writes from before the poll
 * are here.
 */
final class ArrivalTracker {
    private static final int POLLS_MAX = 64;

    /** If the wall clock falls further than this behind the monotonic clock, it was set back. */
    private static final long DRIFT_MILLIS_MAX = 500;

    private record Poll(long saves, long beganNanos) {}

    private final ReplicatorContext context;

    /** The last poll that returned each save count, until a watermark passes that count. */
    private final List<Poll> polls = new ArrayList<>();

    private OptionalLong upToNanos = OptionalLong.empty();
    private long upToMillis;
    private OptionalLong failedNanos = OptionalLong.empty();

    /**
     * @param upToMillis the time that an earlier term has saved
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

    /** Records that the remote cursors have passed a watermark with this save count. */
    void passed(long saves) {
        while (!polls.isEmpty() && polls.getFirst().saves() < saves) {
            advanceTo(polls.removeFirst().beganNanos());
        }
    }

    /** Records that all writes that the remote region acknowledged before this time are here. */
    void advanceTo(long nanos) {
        if (upToNanos.isEmpty() || nanos - upToNanos.getAsLong() > 0) {
            upToNanos = OptionalLong.of(nanos);
            upToMillis = wallMillisOf(nanos);
        }
    }

    /** Discards the polls, because the remote region's save count has restarted. */
    void forgetPolls() {
        polls.clear();
    }

    /** Records that the link has failed, or that a region has lost writes. */
    void failed() {
        failedNanos = OptionalLong.of(context.port.nowNanos());
    }

    boolean isRecovering() {
        return upToNanos.isEmpty()
                || (failedNanos.isPresent() && upToNanos.getAsLong() - failedNanos.getAsLong() < 0);
    }

    /**
     * Returns the time up to which all writes have arrived. It stays the same between two arrivals,
     * so that an idle table saves nothing.
     */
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
