package dev.stator.router.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.stator.api.catalogue.Operation;
import dev.stator.router.metering.RequestOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class WaitingRequestsTest {

    private static final RequestKind PUTS = RequestKind.of(Operation.PUT_ITEM, 100, () -> 0);

    @Test
    void accountsGetEqualTimeWhateverTheirRequestsCost() {
        WaitingRequests<String> waiting = new WaitingRequests<>(_ -> {});
        for (int i = 0; i < 2_000; i++) {
            waiting.arrive("cheap", 1, PUTS, 0).await();
            waiting.arrive("dear", 2, PUTS, 0).await();
        }
        List<String> served = new ArrayList<>();
        for (int i = 0; i < 1_100; i++) {
            var turn = Objects.requireNonNull(waiting.next(0));
            turn.chargeStartTime(turn.request().equals("dear") ? 1_000 : 100);
            turn.end(RequestOutcome.SUCCESS, 0);
            served.add(turn.request());
        }
        assertThat(served.stream().filter("dear"::equals).count()).isCloseTo(100, within(2L));
    }

    @Test
    void aRequestIsBegunAtOnceOnlyIfNoneOfItsKindWaits() {
        WaitingRequests<String> waiting = new WaitingRequests<>(_ -> {});
        RequestKind large = RequestKind.of(Operation.BATCH_WRITE_ITEM, 5 << 20, () -> 0);
        var first = waiting.arrive("first", 1, large, 0);
        assertThat(first.tryBegin()).isTrue();
        var second = waiting.arrive("second", 1, large, 0);
        assertThat(second.tryBegin()).isFalse();
        second.await();
        first.end(RequestOutcome.SUCCESS, 1);
        assertThat(waiting.arrive("third", 1, large, 1).tryBegin()).isFalse();
        assertThat(waiting.arrive("small", 1, PUTS, 1).tryBegin()).isTrue();
        assertThat(waiting.next(1)).isSameAs(second);
    }
}
