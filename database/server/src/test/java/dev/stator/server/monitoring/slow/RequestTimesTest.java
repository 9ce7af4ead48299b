package dev.stator.server.monitoring.slow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.MonitorCall.SlowCall;
import dev.stator.model.admin.MonitorCall.StageTime;
import dev.stator.protocol.items.CallTimes;
import dev.stator.replication.GroupId;
import dev.stator.router.routing.TimedCall;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RequestTimesTest {
    private static final long MILLI = 1_000_000;

    private final RequestTimes times = new RequestTimes(0);

    private static TimedCall call(
            long group, long retryMillis, long attemptMillis, CallTimes atNode) {
        return new TimedCall(
                new GroupId(group),
                "node" + group,
                retryMillis * MILLI,
                attemptMillis * MILLI,
                true,
                atNode);
    }

    /** Each stage takes a millisecond, and the slow one a hundred. */
    @ParameterizedTest
    @EnumSource(
            names = {"NO_ANSWER", "PAUSE"},
            mode = EnumSource.Mode.EXCLUDE)
    void theSlowStageComesFirst(Stage slow) {
        ToLongFunction<Stage> millis = stage -> stage == slow ? 100 : 1;
        var atNode =
                new CallTimes(
                        1_000 * millis.applyAsLong(Stage.NODE_QUEUE),
                        1_000 * millis.applyAsLong(Stage.LOCK),
                        1_000 * millis.applyAsLong(Stage.DISK),
                        1_000 * millis.applyAsLong(Stage.FOLLOWERS),
                        0);
        times.onAdmitted(millis.applyAsLong(Stage.ROUTER_QUEUE) * MILLI);
        times.onCall(
                call(
                        1,
                        millis.applyAsLong(Stage.RETRY),
                        millis.applyAsLong(Stage.NETWORK) + atNode.totalMicros() / 1_000,
                        atNode),
                107 * MILLI);

        List<StageTime> stages = times.stages(107 * MILLI, 0);

        assertThat(stages).hasSize(8).first().isEqualTo(new StageTime(slow.name(), 100));
        assertThat(stages.stream().mapToDouble(StageTime::millis).sum()).isEqualTo(107);
    }

    @Test
    void aCallWithoutAnAnswerBlamesNoStageOfTheNode() {
        times.onCall(
                new TimedCall(new GroupId(1), "one", 0, 5_000 * MILLI, false, null), 5_000 * MILLI);

        assertThat(times.stages(5_000 * MILLI, 0))
                .containsExactly(new StageTime("NO_ANSWER", 5_000));
    }

    @Test
    void aPauseOfTheNodeIsTakenOutOfTheStageThatItFellInto() {
        times.onCall(call(1, 0, 100, new CallTimes(0, 0, 99_000, 0, 90_000)), 100 * MILLI);

        assertThat(times.stages(100 * MILLI, 0))
                .containsExactly(
                        new StageTime("PAUSE", 90),
                        new StageTime("DISK", 9),
                        new StageTime("NETWORK", 1));
    }

    @Test
    void callsSideBySideCountOnce() {
        times.onCall(call(1, 0, 10, new CallTimes(0, 0, 0, 10_000, 0)), 10 * MILLI);
        times.onCall(call(2, 0, 80, new CallTimes(0, 0, 80_000, 0, 0)), 80 * MILLI);

        assertThat(times.stages(80 * MILLI, 0))
                .containsExactly(new StageTime("DISK", 70), new StageTime("FOLLOWERS", 10));
        assertThat(times.slowestCall()).contains(new SlowCall("2", "node2"));
    }
}
