package dev.stator.archive.old;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.old.TimeIntervals.Interval;
import dev.stator.archive.old.TimeIntervals.TableTimes;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TimeIntervalsTest {
    private static final TimeIntervals SYSTEM = moments(0, 100);

    private static TimeIntervals moments(long... ends) {
        List<Interval> stretches = new ArrayList<>();
        for (int i = 0; i < ends.length; i += 2) {
            stretches.add(new Interval(ends[i], ends[i + 1]));
        }
        return new TimeIntervals(stretches);
    }

    private static long latest(TableTimes... tables) {
        return SYSTEM.latestRestorable(List.of(tables));
    }

    @Test
    void aMillisecondCountsIfTheWindowHasItsLastMicrosecond() {
        Window window = new Window(TableId.NONE, 1_999, 9_998, List.of(new Gap(3_999, 5_999)));
        assertThat(TimeIntervals.of(Optional.of(window))).isEqualTo(moments(1, 2, 5, 8));
    }

    @Test
    void theSlowestTableAndTheListOfTablesBoundTheMoment() {
        assertThat(latest(new TableTimes(1, moments(0, 90)), new TableTimes(1, moments(0, 95))))
                .isEqualTo(90);
        assertThat(latest(new TableTimes(1, moments(0, 120)))).isEqualTo(100);
        assertThat(latest()).isEqualTo(100);
    }

    @Test
    void aGapOfOneTableIsAvoided() {
        assertThat(
                        latest(
                                new TableTimes(1, moments(0, 90)),
                                new TableTimes(1, moments(0, 70, 92, 95))))
                .isEqualTo(70);
    }

    @Test
    void aYoungTableGivesWayToAnOldOne() {
        assertThat(latest(new TableTimes(1, moments(0, 90)), new TableTimes(93, moments(0, 99))))
                .isEqualTo(90);
        assertThat(latest(new TableTimes(1, moments(0, 99)), new TableTimes(93, moments(0, 90))))
                .isEqualTo(92);
    }

    @Test
    void aTableWithoutMomentsHoldsNothingBack() {
        assertThat(latest(new TableTimes(1, moments(0, 90)), new TableTimes(50, moments())))
                .isEqualTo(90);
    }

    @Test
    void withoutACommonMomentTheFewestTablesAreLost() {
        TableTimes early = new TableTimes(1, moments(0, 20));
        TableTimes late = new TableTimes(1, moments(60, 90));
        assertThat(latest(early, late)).isEqualTo(90);
        assertThat(latest(early, early, late)).isEqualTo(20);
    }
}
