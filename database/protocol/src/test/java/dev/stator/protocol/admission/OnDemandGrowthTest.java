package dev.stator.protocol.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class OnDemandGrowthTest {
    private static final long PERIOD = 1_800;
    private static final long QUOTA = 40_000;

    private final OnDemandGrowth growth = new OnDemandGrowth();
    private long capacity = 4_000;

    private long after(long rate, long now) {
        growth.observe(rate);
        capacity = growth.capacity(capacity, QUOTA, PERIOD, now);
        return capacity;
    }

    @Test
    void capacityIsTwiceThePeakAtOnceAndDoublesOncePerPeriod() {
        assertThat(after(2_000, 0)).isEqualTo(4_000);
        assertThat(after(3_000, 10)).isEqualTo(6_000);
        assertThat(after(6_000, 20)).isEqualTo(8_000);
        assertThat(after(7_000, 1_809)).isEqualTo(8_000);
        assertThat(growth.isAtRest(capacity, QUOTA, PERIOD, 1_810)).isFalse();

        assertThat(after(0, 1_810)).isEqualTo(14_000);
        assertThat(growth.isAtRest(capacity, QUOTA, PERIOD, 1_811)).isFalse();
        assertThat(growth.isAtRest(capacity, QUOTA, PERIOD, 3_610)).isTrue();
    }

    @Test
    void anAbsurdPeakOnlyDoubles() {
        assertThat(after(Long.MAX_VALUE, 0)).isEqualTo(8_000);
        assertThat(after(-1, 1)).isEqualTo(8_000);
    }

    @Test
    void anyLoadGetsTwiceThePeakOfAPeriodAgoInFewSteps() {
        for (int seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            OnDemandGrowth tested = new OnDemandGrowth();
            List<Long> peaks = new ArrayList<>(List.of(0L));
            long present = 4_000;
            long rate = 1_000;
            int steps = 0;
            for (int now = 0; now < 1_000; now++) {
                rate = Math.clamp(rate + random.nextLong(-400, 500), 0, present);
                peaks.add(Math.max(peaks.getLast(), rate));
                tested.observe(rate);
                long next = tested.capacity(present, QUOTA, 100, now);
                long oldPeak = peaks.get(Math.max(0, now - 100));
                assertThat(next)
                        .as("seed %d at %d", seed, now)
                        .isBetween(Math.max(present, Math.min(2 * oldPeak, QUOTA)), QUOTA)
                        .isLessThanOrEqualTo(Math.max(4_000, peaks.getLast() * 21 / 10));
                steps += next > present ? 1 : 0;
                present = next;
            }
            assertThat(steps).as("seed %d", seed).isBetween(1, 55);
        }
    }
}
