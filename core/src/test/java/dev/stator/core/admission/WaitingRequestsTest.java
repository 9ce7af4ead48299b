package dev.stator.core.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WaitingRequestsTest {
    private static final int MIB = 1 << 20;

    private final WaitingRequests<String> waiting = new WaitingRequests<>();

    private WaitingRequests<String>.Turn next(long nowNanos) {
        return Objects.requireNonNull(waiting.next(nowNanos));
    }

    @Test
    void accountsGetEqualTimeWhateverTheirRequestsCost() {
        for (int i = 0; i < 2_000; i++) {
            waiting.add("cheap", 1, 100, 0);
            waiting.add("dear", 2, 100, 0);
        }
        List<String> served = new ArrayList<>();
        for (int i = 0; i < 1_100; i++) {
            var turn = next(0);
            turn.took(turn.request().equals("dear") ? 1_000 : 100);
            served.add(turn.request());
        }

        assertThat(served.stream().filter("dear"::equals).count()).isCloseTo(100, within(2L));
    }

    @Test
    void aFullWindowHoldsOnlyTheLongRequestsOfItsAccount() {
        List.of("first", "second", "third", "fourth").forEach(name -> waiting.add(name, 1, MIB, 0));
        var first = next(0);
        assertThat(next(0).request()).isEqualTo("second");
        assertThat(waiting.next(0)).isNull();

        waiting.add("short", 1, 100, 0);
        waiting.add("other", 2, MIB, 0);
        assertThat(List.of(next(0).request(), next(0).request()))
                .containsExactlyInAnyOrder("short", "other");

        first.end();
        first.end();
        assertThat(next(0).request()).isEqualTo("third");
        assertThat(waiting.next(MILLISECONDS.toNanos(999))).isNull();
        assertThat(next(SECONDS.toNanos(1)).request()).isEqualTo("fourth");
        assertThat(waiting.isEmpty()).isTrue();
    }

    @Test
    void onlyTheAccountWhoseQueueStandsIsRefused() {
        for (int i = 0; i < 100; i++) {
            waiting.add("flood", 1, 100, 0);
        }
        List<String> refused = new ArrayList<>();
        for (long millis = 0; millis < 4_000; millis += 100) {
            long now = MILLISECONDS.toNanos(millis);
            waiting.add("small", 2, 100, now);
            for (var turn : List.of(next(now), next(now))) {
                if (turn.isRefused()) {
                    refused.add(turn.request());
                }
            }
        }

        assertThat(refused).hasSizeBetween(10, 20).containsOnly("flood");
    }
}
