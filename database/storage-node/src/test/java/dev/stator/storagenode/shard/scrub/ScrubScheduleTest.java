package dev.stator.storagenode.shard.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ScrubLimits;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ScrubScheduleTest {
    private static final long HOUR = TimeUnit.HOURS.toMillis(1);
    private static final long NOW = 1_000 * HOUR;
    private final ScrubSchedule schedule = new ScrubSchedule(ScrubLimits.DEFAULT);

    @Test
    void groupsThatWereVerifiedTogetherBecomeDueEvenlyOverThePeriod() {
        ScrubState verified = ScrubState.NONE.begin(NOW, false).end(NOW);
        for (int hours = 0; hours <= 24; hours += 3) {
            long at = NOW + hours * HOUR;
            long due =
                    LongStream.rangeClosed(1, 10_000)
                            .filter(group -> schedule.isDue(new GroupId(group), verified, at, 0))
                            .count();
            assertThat(due).isBetween(10_000L * hours / 24 - 20, 10_000L * hours / 24 + 20);
        }
    }

    @Test
    void aNewPartitionIsDueWithinAnHourAndOverdueAfterTwoPeriods() {
        assertThat(schedule.isDue(new GroupId(7), ScrubState.NONE, NOW, HOUR / 5)).isFalse();
        assertThat(schedule.isDue(new GroupId(7), ScrubState.NONE, NOW, HOUR)).isTrue();
        assertThat(schedule.isOverdue(schedule.ageMillis(ScrubState.NONE, NOW, HOUR))).isFalse();
        ScrubState begun = ScrubState.NONE.begin(NOW, false);
        assertThat(schedule.isOverdue(schedule.ageMillis(begun, NOW + 47 * HOUR, 0))).isFalse();
        assertThat(schedule.isOverdue(schedule.ageMillis(begun, NOW + 49 * HOUR, 0))).isTrue();
    }

    @Test
    void aPassGivesWayToClientsUntilItIsLate() {
        long highest = ScrubLimits.DEFAULT.bytesPerSecond();
        ScrubState begun = ScrubState.NONE.begin(NOW, false);
        assertThat(schedule.bytesPerSecond(begun, NOW + HOUR, false)).isEqualTo(highest / 8);
        assertThat(schedule.bytesPerSecond(begun, NOW + HOUR, true)).isEqualTo(highest / 32);
        assertThat(schedule.bytesPerSecond(begun, NOW + 7 * HOUR, true)).isEqualTo(highest);
    }

    @Test
    void aSmallPartOfATableListsOneSegmentOfAnIndexInEachPass() {
        assertThat(IndexComparison.segment(KeyRange.segment(3, 8), 5)).isEqualTo(KeyRange.ALL);
        assertThat(IndexComparison.segment(KeyRange.segment(3, 33), 5))
                .isEqualTo(KeyRange.segment(1, 4));
    }
}
