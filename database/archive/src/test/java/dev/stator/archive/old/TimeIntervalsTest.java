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
    private static final TimeIntervals SYSTEM = times(0, 100);

    private static TimeIntervals times(long... ends) {
        List<Interval> intervals = new ArrayList<>();
        for (int i = 0; i < ends.length; i += 2) {
            intervals.add(new Interval(ends[i], ends[i + 1]));
        }
        return new TimeIntervals(intervals);
    }

    private static long latest(TableTimes... tables) {
        return SYSTEM.latestRestorable(List.of(tables));
    }

    @Test
    void aMillisecondCountsIfTheWindowHasItsLastMicrosecond() {
        Window window = new Window(TableId.NONE, 1_999, 9_998, List.of(new Gap(3_999, 5_999)));
        assertThat(TimeIntervals.of(Optional.of(window))).isEqualTo(times(1, 2, 5, 8));
    }

    @Test
    void theSlowestTableAndTheListOfTablesBoundTheTime() {
        assertThat(latest(new TableTimes(1, times(0, 90)), new TableTimes(1, times(0, 95))))
                .isEqualTo(90);
        assertThat(latest(new TableTimes(1, times(0, 120)))).isEqualTo(100);
        assertThat(latest()).isEqualTo(100);
    }

    @Test
    void aGapOfOneTableIsAvoided() {
        assertThat(latest(new TableTimes(1, times(0, 90)), new TableTimes(1, times(0, 70, 92, 95))))
                .isEqualTo(70);
    }

    @Test
    void aYoungTableGivesWayToAnOldOne() {
        assertThat(latest(new TableTimes(1, times(0, 90)), new TableTimes(93, times(0, 99))))
                .isEqualTo(90);
        assertThat(latest(new TableTimes(1, times(0, 99)), new TableTimes(93, times(0, 90))))
                .isEqualTo(92);
    }

    @Test
    void aTableWithoutRestorableTimesHoldsNothingBack() {
        assertThat(latest(new TableTimes(1, times(0, 90)), new TableTimes(50, times())))
                .isEqualTo(90);
    }

    @Test
    void withoutACommonTimeTheFewestTablesAreLost() {
        TableTimes early = new TableTimes(1, times(0, 20));
        TableTimes late = new TableTimes(1, times(60, 90));
        assertThat(latest(early, late)).isEqualTo(90);
        assertThat(latest(early, early, late)).isEqualTo(20);
    }
}
