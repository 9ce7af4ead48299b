package dev.stator.protocol.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.availability.RequestCounts;
import dev.stator.protocol.availability.Subject;
import java.util.List;
import org.junit.jupiter.api.Test;

class BurnRatesTest {
    private static final Subject MUSIC = Subject.table("1", "music");

    private final BurnRates rates = new BurnRates();
    private long second = 1_800_000_000;

    private void add(Subject subject, Access access, long requests, long failed) {
        RequestCounts counts = new RequestCounts();
        counts.of(access).add(requests, failed, 0, 1);
        rates.add(subject, counts, second);
    }

    /** Adds 100,000 writes of the service in each minute. */
    private void pass(int minutes, long failedEach) {
        for (int i = 0; i < minutes; i++) {
            second += 60;
            add(Subject.SERVICE, Access.WRITE, 100_000, failedEach);
        }
    }

    private List<String> burning() {
        return rates.conditions(second).stream()
                .map(each -> each.kind().title() + " " + each.subject())
                .toList();
    }

    @Test
    void aFastBurnNeedsBothWindowsAndEndsSoonAfterItsCause() {
        pass(360, 0);
        pass(1, 5_000);
        assertThat(burning()).isEmpty();
        pass(1, 5_000);
        assertThat(burning()).containsExactly("AvailabilityBurnsFast service, writes");
        pass(5, 0);
        assertThat(burning()).isEmpty();
    }

    @Test
    void aSlowBurnIsFoundAndOneWithinItsRateIsNot() {
        pass(360, 59);
        assertThat(burning()).isEmpty();
        pass(30, 100);
        assertThat(burning()).containsExactly("AvailabilityBurnsSlowly service, writes");
        second += 1_800;
        assertThat(burning()).isEmpty();
    }

    @Test
    void aTableBurnsByItselfUnlessTheServiceDoes() {
        pass(1, 4);
        add(MUSIC, Access.READ, 1_000_000, 0);
        add(MUSIC, Access.WRITE, 4, 4);
        assertThat(burning()).isEmpty();
        add(MUSIC, Access.WRITE, 1, 1);
        assertThat(burning())
                .containsExactly("AvailabilityBurnsFast table music of account 1, writes");
        pass(1, 50_000);
        assertThat(burning()).containsExactly("AvailabilityBurnsFast service, writes");
    }

    @Test
    void canariesAndApplicationsHaveAlarmsOfTheirOwn() {
        add(Subject.canary("a", "beta"), Access.READ, 100, BurnRates.CANARY_FAILURES_MIN - 1);
        add(Subject.application("1", "shop"), Access.READ, 100, BurnRates.FAILURES_MIN);
        assertThat(burning())
                .containsExactly("ApplicationBurns application shop of account 1, reads");
        add(Subject.canary("a", "beta"), Access.READ, 1, 1);
        assertThat(burning()).contains("CanaryBurnsFast canary a at beta, reads");
    }

    @Test
    void aRefusedAccountHasItsOwnAlarmWhichIsCriticalOnlyIfNoOtherIsServed() {
        add(MUSIC, Access.READ, 100, 0);
        add(Subject.table("1", Subject.WHOLE_ACCOUNT), Access.WRITE, 50, 50);
        assertThat(burning()).containsExactly("AvailabilityBurnsFast account 1, writes");
        add(Subject.table("2", "films"), Access.READ, 100, 0);
        assertThat(burning()).containsExactly("AccountBurns account 1, writes");
    }
}
