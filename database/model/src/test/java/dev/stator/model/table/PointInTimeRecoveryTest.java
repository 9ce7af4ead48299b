package dev.stator.model.table;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PointInTimeRecoveryTest {
    private static final long DAY = TimeUnit.DAYS.toMillis(1);

    @Test
    void aShorterPeriodActsAtOnceAndALongerOneLetsTheWindowGrow() {
        PointInTimeRecovery enabled = new PointInTimeRecovery(35, DAY);
        assertThat(enabled.earliestMillis(20 * DAY)).isEqualTo(DAY);

        PointInTimeRecovery shorter = enabled.withPeriod(2, 20 * DAY);
        assertThat(shorter.earliestMillis(20 * DAY)).isEqualTo(18 * DAY);

        PointInTimeRecovery longer = shorter.withPeriod(10, 21 * DAY);
        assertThat(longer.earliestMillis(25 * DAY)).isEqualTo(19 * DAY);
        assertThat(longer.earliestMillis(40 * DAY)).isEqualTo(30 * DAY);
    }
}
