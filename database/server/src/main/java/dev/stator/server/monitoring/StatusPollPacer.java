package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.metering.MetricHistory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides in which steps a process reads the state of all its replicas. A reading takes the time of
 * the shards, so a process with many replicas skips steps. It skips none for the waiting time after
 * a condition has come or gone, since the last reading counts as true until the next one.
 */
final class StatusPollPacer {
    /** After a reading, one step is skipped for each so many replicas. */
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

    /** Begins a step, and returns whether it has a reading. */
    boolean nextStep() {
        if (stepsToConfirm > 0) {
            stepsToConfirm--;
            return true;
        }
        return stepsToSkip-- <= 0;
    }

    /** Takes the result of a reading. */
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
        // Another alarm may have hidden a cause, whose time then begins anew.
        stepsToSkip =
                causes.stream()
                        .mapToLong(cause -> cause.steps() - 1)
                        .filter(steps -> steps >= 0)
                        .reduce(replicas / REPLICAS_PER_STEP, Math::min);
    }
}
