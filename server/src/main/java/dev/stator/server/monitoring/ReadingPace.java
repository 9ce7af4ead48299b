package dev.stator.server.monitoring;

import dev.stator.core.alarms.AlarmKind;
import dev.stator.core.alarms.Condition;
import dev.stator.core.metering.MetricHistory;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides in which steps a process reads the state of all its replicas. A reading takes the time of
 * the shards, so a process with many replicas skips steps. It skips none until a new condition has
 * ended or raised its alarm: the last reading counts as true until the next one.
 */
final class ReadingPace {
    /** After a reading, one step is skipped for each so many replicas. */
    private static final int REPLICAS_PER_STEP = 20_000;

    private record Cause(AlarmKind kind, String subject) {
        /** Returns for how many steps it must last to raise its alarm. */
        long steps() {
            return Math.ceilDiv(kind.holdSeconds(), MetricHistory.FINEST_STEP_SECONDS);
        }
    }

    private Set<Cause> causes = Set.of();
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
    void read(int replicas, List<Condition> conditions) {
        Set<Cause> before = causes;
        causes =
                conditions.stream()
                        .map(each -> new Cause(each.kind(), each.subject()))
                        .collect(Collectors.toSet());
        long stepsOfNew =
                causes.stream()
                        .filter(cause -> !before.contains(cause))
                        .mapToLong(Cause::steps)
                        .max()
                        .orElse(0);
        stepsToConfirm = causes.isEmpty() ? 0 : Math.max(stepsToConfirm, stepsOfNew);
        // Another alarm may have hidden a cause, whose time then begins anew.
        stepsToSkip =
                causes.stream()
                        .mapToLong(cause -> cause.steps() - 1)
                        .filter(steps -> steps >= 0)
                        .reduce(replicas / REPLICAS_PER_STEP, Math::min);
    }
}
