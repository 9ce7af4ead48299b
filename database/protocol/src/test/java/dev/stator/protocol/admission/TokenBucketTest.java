package dev.stator.protocol.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TokenBucketTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void admitsNothingUntilItsDebtIsPaid() {
        TokenBucket bucket = new TokenBucket(10, 10, 0);
        bucket.debit(40, 0);

        assertThat(bucket.admits(3 * SECOND)).isFalse();
        assertThat(bucket.admits(3 * SECOND + 1_000)).isTrue();
        assertThat(bucket.balanceUnits(60 * SECOND)).isEqualTo(10);
    }

    @Test
    void resizingKeepsADebtAndCutsABalance() {
        TokenBucket bucket = new TokenBucket(10, 100, 0);
        bucket.resize(1, 5, 0);
        assertThat(bucket.balanceUnits(0)).isEqualTo(5);

        bucket.debit(15, 0);
        bucket.resize(2, 50, SECOND);
        assertThat(bucket.balanceUnits(2 * SECOND)).isEqualTo(-7);

        bucket.credit(100, 2 * SECOND);
        assertThat(bucket.balanceUnits(2 * SECOND)).isEqualTo(50);
    }

    @Test
    void anEarlierTimeNeitherAddsNorTakes() {
        TokenBucket bucket = new TokenBucket(10, 100, 5 * SECOND);
        bucket.debit(100, 5 * SECOND);

        assertThat(bucket.balanceUnits(SECOND)).isZero();
        assertThat(bucket.balanceUnits(6 * SECOND)).isEqualTo(10);
    }

    @Test
    void refusesRatesThatAreNoNumbers() {
        assertThatIllegalArgumentException().isThrownBy(() -> new TokenBucket(Double.NaN, 1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new TokenBucket(1, -1, 0));
    }

    @Test
    void aGreedyClientGetsTheCapacityAndTheRateWithinOneRequest() {
        for (long seed = 1; seed <= 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            double rate = random.nextDouble(1, 1_000);
            double costMax = random.nextDouble(1, 300);
            TokenBucket bucket = new TokenBucket(rate, rate, 0);
            double admitted = 0;
            for (long now = 0; now < 20 * SECOND; now += random.nextLong(SECOND)) {
                while (bucket.admits(now)) {
                    double cost = random.nextDouble(0.5, costMax);
                    bucket.debit(cost, now);
                    admitted += cost;
                }
                double earned = rate + rate * now / SECOND;
                assertThat(admitted).as("seed " + seed).isBetween(earned - 1e-6, earned + costMax);
            }
        }
    }
}
