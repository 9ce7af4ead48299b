package dev.stator.server.monitoring.slow;

import dev.stator.model.admin.MonitorCall.SlowCall;
import dev.stator.model.admin.MonitorCall.StageTime;
import dev.stator.protocol.items.CallTimes;
import dev.stator.router.routing.TimedCall;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Divides the time of one request among its {@link Stage}s, so that they add up to the whole. Calls
 * may run side by side. Each then counts for the time by which it has outlasted those before it, in
 * the proportions of its own stages. What no call covers is the router's. The request's event loop
 * owns this object. Times are those of System.nanoTime.
 */
@SuppressWarnings("EnumOrdinal") // An EnumMap would box the times of every request.
public final class RequestTimes {
    private static final List<Stage> STAGES = List.of(Stage.values());
    private static final double NANOS_PER_MILLI = 1e6;
    private static final long NANOS_PER_MICRO = 1_000;

    /** Shorter stages are not listed. */
    private static final long LISTED_NANOS_MIN = 50_000;

    private final long[] nanos = new long[STAGES.size()];
    private long countedUntilNanos;

    /** The pauses of the called nodes, which overlap other stages. */
    private long nodePauseNanos;

    private @Nullable TimedCall slowest;

    public RequestTimes(long receivedAtNanos) {
        countedUntilNanos = receivedAtNanos;
    }

    /** The request leaves the router's queue. */
    public void onAdmitted(long nowNanos) {
        nanos[Stage.ROUTER_QUEUE.ordinal()] += nowNanos - countedUntilNanos;
        countedUntilNanos = nowNanos;
    }

    public void onCall(TimedCall call, long nowNanos) {
        long spanNanos = Math.min(nanosOf(call), nowNanos - countedUntilNanos);
        if (spanNanos <= 0) {
            return;
        }
        countedUntilNanos = nowNanos;
        if (slowest == null || nanosOf(call) > nanosOf(slowest)) {
            slowest = call;
        }
        double part = (double) spanNanos / nanosOf(call);
        add(Stage.RETRY, part * call.retryNanos());
        CallTimes times = call.times();
        long nodeNanos = times == null ? 0 : times.totalMicros() * NANOS_PER_MICRO;
        add(
                call.isAnswered() ? Stage.NETWORK : Stage.NO_ANSWER,
                part * Math.max(0, call.attemptNanos() - nodeNanos));
        if (times != null) {
            long pauseNanos = Math.min(call.attemptNanos(), times.pauseMicros() * NANOS_PER_MICRO);
            nodePauseNanos += Math.round(part * pauseNanos);
            // The clocks of a process that runs several nodes leave pauses out.
            double perMicro =
                    NANOS_PER_MICRO
                            * part
                            * Math.min(1, (double) call.attemptNanos() / Math.max(1, nodeNanos));
            add(Stage.NODE_QUEUE, perMicro * times.queueMicros());
            add(Stage.LOCK, perMicro * times.lockMicros());
            add(Stage.DISK, perMicro * times.diskMicros());
            add(Stage.FOLLOWERS, perMicro * times.followersMicros());
        }
    }

    private static long nanosOf(TimedCall call) {
        return call.retryNanos() + call.attemptNanos();
    }

    private void add(Stage stage, double more) {
        nanos[stage.ordinal()] += (long) more;
    }

    /**
     * Returns the stages that took time, the longest first. A pause has lengthened whichever stage
     * it fell into, so it is taken out of the longest ones.
     *
     * @param ownPauseNanos how long this process was paused within the total
     */
    public List<StageTime> stages(long totalNanos, long ownPauseNanos) {
        long[] all = nanos.clone();
        all[Stage.ROUTER.ordinal()] = Math.max(0, totalNanos - Arrays.stream(all).sum());
        Comparator<Stage> longestFirst = Comparator.comparingLong(stage -> -all[stage.ordinal()]);
        long leftNanos = Math.max(ownPauseNanos, nodePauseNanos);
        long pauseNanos = 0;
        for (Stage stage : STAGES.stream().sorted(longestFirst).toList()) {
            long taken = Math.min(leftNanos - pauseNanos, all[stage.ordinal()]);
            all[stage.ordinal()] -= taken;
            pauseNanos += taken;
        }
        all[Stage.PAUSE.ordinal()] = pauseNanos;
        return STAGES.stream()
                .filter(stage -> all[stage.ordinal()] >= LISTED_NANOS_MIN)
                .sorted(longestFirst)
                .map(stage -> new StageTime(stage.name(), millis(all[stage.ordinal()])))
                .toList();
    }

    /** Rounds to a tenth of a millisecond. */
    public static double millis(long nanos) {
        return Math.round(10 * nanos / NANOS_PER_MILLI) / 10.0;
    }

    public Optional<SlowCall> slowestCall() {
        return Optional.ofNullable(slowest)
                .map(call ->
                        new SlowCall(Long.toUnsignedString(call.group().value()), call.node()));
    }
}
