package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BufferBudgetTest {
    private final BufferBudget.AccountShare account = new BufferBudget(16_000_000).of(1);

    @Test
    void largeHoldingsLeaveABoundedSpaceForSmallOnes() {
        Reservation large = new Reservation(account);
        assertThat(large.tryReserve(10_000) && large.tryReserve(15_990_000)).isTrue();

        assertThat(large.tryReserve(1)).isFalse();
        assertThat(account.starvesParsing(100_000)).isTrue();
        assertThat(account.starvesParsing(100)).isFalse();
        assertThat(smallOnesThatFit()).isEqualTo(100);
        large.release();
        assertThat(smallOnesThatFit()).isEqualTo(1_500);
    }

    @Test
    void answersKeepSmallHoldingsOutOnlyFarBeyondTheBound() {
        account.forceReserve(23_900_000);

        assertThat(smallOnesThatFit()).isEqualTo(10);
    }

    private long smallOnesThatFit() {
        return IntStream.range(0, 2_000).filter(_ -> account.tryReserve(0, 10_000)).count();
    }
}
