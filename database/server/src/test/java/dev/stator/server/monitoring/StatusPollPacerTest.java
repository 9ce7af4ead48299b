package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.AlarmRegistry;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.metering.MetricHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatusPollPacerTest {
    private static final Condition NO_LEADER = new Condition(AlarmKind.NO_LEADER, "a", "");

    private final List<Integer> readings = new ArrayList<>();
    private final List<Integer> announcements = new ArrayList<>();

    private void monitor(int replicas, int seconds, IntPredicate lacksLeader) {
        StatusPollPacer pacer = new StatusPollPacer();
        AlarmRegistry book = new AlarmRegistry();
        List<Condition> found = List.of();
        for (int second = 0; second < seconds; second++) {
            if (second % MetricHistory.FINEST_STEP_SECONDS == 0 && pacer.nextStep()) {
                readings.add(second);
                found = lacksLeader.test(second) ? List.of(NO_LEADER) : List.of();
                pacer.onPoll(replicas, found);
            }
            if (!book.update(found, 0, second * 1_000L).isEmpty()) {
                announcements.add(second);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30, 60})
    void aConditionThatEndsInTimeRaisesNoAlarm(int lastsSeconds) {
        monitor(150_000, 300, second -> second < lastsSeconds);
        assertThat(announcements).isEmpty();
    }

    @Test
    void aConditionThatLastsRaisesItsAlarmAndIsReadOnceInItsTime() {
        monitor(150_000, 230, _ -> true);
        assertThat(announcements).startsWith(60);
        assertThat(readings).containsExactly(0, 10, 20, 30, 40, 50, 60, 120, 180);
    }

    @Test
    void stepsAreSkippedOnceAllHasBeenWellForTheWaitingTime() {
        monitor(40_000, 140, second -> second == 0);
        assertThat(readings).containsExactly(0, 10, 20, 30, 40, 50, 60, 70, 100, 130);
    }

    @Test
    void aConditionThatComesAndGoesRaisesItsAlarm() {
        monitor(150_000, 100, second -> second % 70 < 50);
        assertThat(announcements).startsWith(70);
    }

    @Test
    void fewReplicasAreReadInEveryStep() {
        monitor(19_999, 30, _ -> false);
        assertThat(readings).containsExactly(0, 10, 20);
    }
}
