package dev.stator.storageengine.background;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class YieldBudgetTest {
    private static final long ROW_NANOS = 10_000;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private long nowNanos;
    private long yieldNanos;
    private int yields;
    private final YieldBudget budget =
            new YieldBudget(
                    () -> nowNanos,
                    () -> {
                        yields++;
                        nowNanos += yieldNanos;
                    });

    /** Returns how long a second of work takes. */
    private long workForASecond() {
        long beganNanos = nowNanos;
        for (long worked = 0; worked < SECOND_NANOS; worked += ROW_NANOS) {
            nowNanos += ROW_NANOS;
            budget.yieldIfDue();
        }
        return nowNanos - beganNanos;
    }

    @Test
    void besideShortRequestsEveryPieceOfWorkYields() {
        yieldNanos = 2 * YieldBudget.WORK_NANOS;
        var _ = workForASecond();
        assertThat(yields).isEqualTo(SECOND_NANOS / YieldBudget.WORK_NANOS);
    }

    @Test
    void onASaturatedMachineTheWorkTakesFourTimesAsLong() {
        yieldNanos = TimeUnit.MILLISECONDS.toNanos(20);
        assertThat(workForASecond())
                .isBetween(4 * SECOND_NANOS - yieldNanos, 4 * SECOND_NANOS + yieldNanos);
    }

    @Test
    void anIdleHourDoesNotStarveTheWorkAfterIt() {
        yieldNanos = TimeUnit.MILLISECONDS.toNanos(20);
        nowNanos += TimeUnit.HOURS.toNanos(1);
        assertThat(workForASecond())
                .isLessThan(4 * SECOND_NANOS + YieldBudget.SAVED_NANOS_MAX + yieldNanos);
    }
}
