package dev.stator.server.roles.globaltables;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import org.junit.jupiter.api.Test;

class DuplicateRegionsTest {
    private final DuplicateRegions duplicates = new DuplicateRegions("east");

    @Test
    void aSecondClusterRaisesAnAlarmWhileItCalls() {
        assertThat(duplicates.conditions(0)).isEmpty();
        duplicates.record("west", 0);
        duplicates.record("west", SECONDS.toNanos(20));

        assertThat(duplicates.conditions(SECONDS.toNanos(49)))
                .singleElement()
                .returns(AlarmKind.REGION_DUPLICATED, Condition::kind)
                .returns("a second cluster calls as west, and is refused", Condition::message);
        assertThat(duplicates.conditions(SECONDS.toNanos(50))).isEmpty();
    }

    @Test
    void theCopyLearnsThatItIsTheOneThatIsRefused() {
        duplicates.record("east", 0);

        assertThat(duplicates.conditions(0))
                .map(Condition::message)
                .containsExactly(
                        "the other regions know another cluster as east, and refuse this one");
    }
}
