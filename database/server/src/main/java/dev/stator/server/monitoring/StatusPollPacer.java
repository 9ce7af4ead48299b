package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.metering.MetricHistory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides in which steps of the metric history a process polls the status of all its replicas.
 *
 * <p>A poll costs the shards time, so a process with many replicas skips steps. But the last result
 * counts as true until the next poll, so a brief condition could seem to last long enough for an
 * alarm. After a condition appears or disappears, no step is therefore skipped for the hold time of
 * its alarm.
 */
final class StatusPollPacer {
    /** After a poll, one step is skipped for every this many replicas. */
    private static final int REPLICAS_PER_STEP = 20_000;

    private record AlarmCause(AlarmKind kind, String subject) {
        /** Returns for how many steps it must last to raise its alarm. */
        long steps() {
            return Math.ceilDiv(kind.holdSeconds(), MetricHistory.FINEST_STEP_SECONDS);
        }
    }

    private Set<AlarmCause> causes = Set.of();
    private long stepsToConfirm;
    private long stepsToSkip;

    /** Begins a step, and returns whether to poll in it. */
    boolean nextStep() {
        if (stepsToConfirm > 0) {
            stepsToConfirm--;
            return true;
        }
        return stepsToSkip-- <= 0;
    }

    /** Records the result of a poll. */
    void onPoll(int replicas, List<Condition> conditions) {
        Set<AlarmCause> before = causes;
        causes =
                conditions.stream()
                        .filter(each -> !each.isCovered())
                        .map(each -> new AlarmCause(each.kind(), each.subject()))
                        .collect(Collectors.toSet());
        stepsToConfirm =
                Stream.concat(before.stream(), causes.stream())
                        .filter(cause -> before.contains(cause) != causes.contains(cause))
                        .mapToLong(AlarmCause::steps)
                        .reduce(stepsToConfirm, Math::max);
        // Another alarm may have suppressed a cause, whose hold time then restarts.
        stepsToSkip =
                causes.stream()
                        .mapToLong(cause -> cause.steps() - 1)
                        .filter(steps -> steps >= 0)
                        .reduce(replicas / REPLICAS_PER_STEP, Math::min);
    }
}
