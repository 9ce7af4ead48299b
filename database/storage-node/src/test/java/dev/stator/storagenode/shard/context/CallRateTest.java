package dev.stator.storagenode.shard.context;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.Tenant;
import org.junit.jupiter.api.Test;

class CallRateTest {
    private static final long SECOND = 1_000_000_000L;

    private final CallRate rate = new CallRate(0);

    private void calls(int count) {
        for (int i = 0; i < count; i++) {
            rate.count(new Tenant(1, 5_000));
            rate.count(new Tenant(Tenant.JOBS, 5_000));
        }
    }

    @Test
    void theLoadFollowsTheCallsOfTheLastPeriod() {
        calls(CallRate.BUSY_CALLS_PER_SECOND / 2);
        assertThat(rate.load(SECOND)).isEqualTo(0.5);
        calls(3 * CallRate.BUSY_CALLS_PER_SECOND);
        assertThat(rate.load(SECOND + 1)).as("too soon to tell").isEqualTo(0.5);
        assertThat(rate.load(2 * SECOND)).isEqualTo(1);
        assertThat(rate.load(3 * SECOND)).isZero();
    }
}
