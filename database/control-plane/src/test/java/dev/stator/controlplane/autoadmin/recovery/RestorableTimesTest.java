package dev.stator.controlplane.autoadmin.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A window is in microseconds. A restore names a millisecond, and gets all of it. */
class RestorableTimesTest {
    private static Optional<Window> window(long earliestMicros, long latestMicros, Gap... gaps) {
        return Optional.of(new Window(new TableId(1), earliestMicros, latestMicros, List.of(gaps)));
    }

    @ParameterizedTest
    @CsvSource({"5000, 3, 5", "5999, 3, 5", "6000, 3, 6", "5000, 8, 8"})
    void theEarliestTimeIsTheLaterOfTheWindowsAndThatOfTheSettings(
            long earliestMicros, long floorMillis, long earliestMillis) {
        assertThat(RestorableTimes.of(window(earliestMicros, 99_999), floorMillis).earliestMillis())
                .isEqualTo(earliestMillis);
    }

    @ParameterizedTest
    @CsvSource({"20998, 19", "20999, 20", "21000, 20", "4500, 5"})
    void theLatestTimeIsTheLastWholeMillisecondAndNotBelowTheEarliest(
            long latestMicros, long latestMillis) {
        assertThat(RestorableTimes.of(window(0, latestMicros), 5).latestMillis())
                .isEqualTo(latestMillis);
    }

    @Test
    void theLatestTimeLiesInNoGap() {
        Gap last = new Gap(15_500, 20_100);
        assertThat(RestorableTimes.latestOf(window(0, 20_999, last).orElseThrow())).isEqualTo(20);
        assertThat(RestorableTimes.latestOf(window(0, 20_500, last).orElseThrow())).isEqualTo(14);
        assertThat(
                        RestorableTimes.latestOf(
                                window(0, 20_500, new Gap(12_000, 15_100), last).orElseThrow()))
                .isEqualTo(11);
    }

    @Test
    void aMillisecondIsReachedWithItsLastMicrosecond() {
        assertThat(RestorableTimes.hasReached(window(0, 20_998), 20)).isFalse();
        assertThat(RestorableTimes.hasReached(window(0, 20_999), 20)).isTrue();
        assertThat(RestorableTimes.hasReached(Optional.empty(), 0)).isFalse();
    }

    @Test
    void theLatestRestoreTakesThePresentUnlessThatIsInAGapOrTheClockIsBehind() {
        assertThat(RestorableTimes.of(window(0, 20_999), 0).nowOrLatest(30)).isEqualTo(30);
        assertThat(RestorableTimes.of(window(0, 20_999), 0).nowOrLatest(15)).isEqualTo(20);
        assertThat(
                        RestorableTimes.of(window(0, 20_999, new Gap(21_000, Gap.OPEN)), 0)
                                .nowOrLatest(30))
                .isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({
        "4, false",
        "5, true",
        "9, true",
        "10, false",
        "11, false",
        "12, true",
        "30, true",
        "31, false"
    })
    void aTimeIsAcceptedWithinTheBoundsIfItsEndLiesInNoGap(long millis, boolean isAccepted) {
        RestorableTimes times = RestorableTimes.of(window(0, 20_999, new Gap(10_999, 12_999)), 5);

        assertThat(times.refusal(millis, 30).isEmpty()).isEqualTo(isAccepted);
    }
}
