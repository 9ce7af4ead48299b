package dev.stator.server.monitoring.availability;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.alarms.Alarm;
import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.availability.QueryOutcome;
import dev.stator.protocol.availability.Subject;
import dev.stator.router.operations.admin.AlarmListing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AlarmsTest {
    private final Measurements measures = new Measurements();
    private final Alarms alarms = new Alarms(measures);
    private final List<Condition> conditions = new ArrayList<>();
    private long millis = 1_800_000_000_000L;

    AlarmsTest() {
        alarms.add(() -> conditions);
    }

    private void pass(int seconds, int failedEach) {
        for (int i = 0; i < seconds; i++) {
            measures.report(Subject.SERVICE, Access.WRITE, 100, failedEach, 1);
            millis += 1_000;
            alarms.check(millis, millis);
        }
    }

    @Test
    void aFailoverIsOneWarningAndFailuresThatGoOnAreCritical() {
        pass(10, 0);
        pass(2, 30);
        conditions.add(new Condition(AlarmKind.NODE_UNREACHABLE, "gamma", ""));
        alarms.onFailover();
        pass(3, 30);
        pass(40, 0);
        assertThat(alarms.all()).extracting(Alarm::name).containsExactly("NodeUnheard");

        pass(5, 30);
        assertThat(alarms.all()).extracting(Alarm::name).contains("AvailabilityBurnsFast");
    }

    @Test
    void aDroppedAccountIsForgottenWithTheCountsThatComeLate() {
        List.of("1", "2").forEach(this::failRequestsOf);
        alarms.onAccountDropped("1");
        pass(1, 0);
        failRequestsOf("1");
        pass(60, 0);

        assertThat(alarms.all())
                .filteredOn(Alarm::fires)
                .extracting(Alarm::subject)
                .containsExactly("table music of account 2, writes");
    }

    private void failRequestsOf(String account) {
        measures.report(Subject.table(account, "music"), Access.WRITE, 100, 100, 1);
    }

    private void failOver() {
        pass(2, 30);
        alarms.onFailover();
        pass(1, 30);
        alarms.onFailover();
        pass(12, 0);
    }

    @Test
    void eachZoneMayFailOverInTurnButANodeThatKeepsFailingIsCritical() {
        for (int round = 0; round < 2; round++) {
            pass(180, 0);
            failOver();
            failOver();
            failOver();
            assertThat(alarms.all()).isEmpty();
        }
        failOver();
        assertThat(alarms.all()).extracting(Alarm::name).contains("AvailabilityBurnsFast");
    }

    @Test
    void whatHasWaitedForAFrozenNodeIsOneWarning() {
        pass(10, 0);
        pass(2, 100);
        conditions.add(new Condition(AlarmKind.NODE_HAD_OUTAGE, "", "frozen"));
        pass(2, 100);
        pass(20, 0);
        assertThat(alarms.all()).extracting(Alarm::name).containsExactly("NodeWasSilent");

        pass(5, 30);
        assertThat(alarms.all()).extracting(Alarm::name).contains("AvailabilityBurnsFast");
    }

    @Test
    void canariesHaveTimeToPassAfterALostQuorum() {
        conditions.add(new Condition(AlarmKind.NO_QUORUM, "", ""));
        conditions.add(new Condition(AlarmKind.CANARY_FAILS, "a", ""));
        pass(100, 0);
        conditions.removeFirst();
        pass(8, 0);
        assertThat(alarms.all()).extracting(Alarm::name).containsExactly("NoQuorum");

        pass(8, 0);
        assertThat(alarms.all()).extracting(Alarm::name).contains("CanaryFails");
    }

    @Test
    void aLostQuorumStandsForItsLostLeaders() {
        conditions.add(new Condition(AlarmKind.NO_QUORUM, "", ""));
        conditions.add(new Condition(AlarmKind.NO_LEADER, "", ""));
        pass(100, 0);
        assertThat(alarms.all()).extracting(Alarm::name).containsExactly("NoQuorum");
    }

    @Test
    void theSameAlarmOfSeveralNodesIsOneRowUnlessItIsAboutEachOfThem() {
        conditions.add(new Condition(AlarmKind.NODE_UNREACHABLE, "c", ""));
        conditions.add(new Condition(AlarmKind.NODE_HAD_OUTAGE, "", ""));
        pass(40, 0);
        AlarmListing listing = new AlarmListing();
        List.of("a", "b").forEach(name -> listing.add(name, QueryOutcome.ANSWERED, alarms.all()));
        assertThat(listing.toAnswer().alarms())
                .map(row -> row.name() + row.nodes())
                .containsExactly("NodeUnheard[a, b]", "NodeWasSilent[a]", "NodeWasSilent[b]");
    }
}
