package dev.stator.core.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AlarmBookTest {
    private final AlarmBook book = new AlarmBook();

    /** Returns what is announced in the seconds from 1 to 199. */
    private List<String> announced(AlarmKind kind, LongPredicate holds) {
        List<String> all = new ArrayList<>();
        for (long second = 1; second < 200; second++) {
            List<Condition> conditions =
                    holds.test(second) ? List.of(new Condition(kind, "x", "bad")) : List.of();
            for (Alarm alarm : book.update(conditions, second * 1_000, second * 1_000)) {
                all.add(second + (alarm.fires() ? " fires" : " ended"));
            }
        }
        return all;
    }

    @Test
    void aConditionHasToHoldWithoutAPause() {
        assertThat(announced(AlarmKind.NODE_UNHEARD, second -> second != 25 && second <= 180))
                .containsExactly("56 fires", "190 ended");
        assertThat(book.all())
                .containsExactly(
                        new Alarm(
                                "NodeUnheard",
                                AlarmKind.Severity.WARNING,
                                "x",
                                "bad",
                                26_000,
                                180_000));
    }

    @Test
    void aCriticalAlarmIsRepeatedEachMinuteAndSurvivesShortPauses() {
        assertThat(announced(AlarmKind.NO_QUORUM, second -> second % 5 == 1))
                .containsExactly("1 fires", "61 fires", "121 fires", "181 fires");
    }

    @Test
    void aJumpOfTheWallClockNeitherDelaysNorHastensAnAlarm() {
        List<Condition> unheard = List.of(new Condition(AlarmKind.NODE_UNHEARD, "x", "bad"));

        assertThat(book.update(unheard, 5_000_000, 1_000)).isEmpty();
        assertThat(book.update(unheard, 9_000_000, 2_000)).isEmpty();
        assertThat(book.update(unheard, 31_000, 31_000)).hasSize(1);
    }

    @Test
    void alarmsOfAKindAndEndedOnesAreBounded() {
        for (int round = 1; round <= 9; round++) {
            String prefix = round + "-";
            book.update(
                    IntStream.range(0, 50)
                            .mapToObj(i -> new Condition(AlarmKind.DISK_FULL, prefix + i, "bad"))
                            .toList(),
                    0,
                    round * AlarmBook.CALM_MILLIS);
        }
        assertThat(book.all())
                .hasSize(AlarmBook.ENDED_MAX + AlarmBook.OF_KIND_MAX + 1)
                .anyMatch(alarm -> alarm.message().equals("30 more are in the same state"));
    }
}
