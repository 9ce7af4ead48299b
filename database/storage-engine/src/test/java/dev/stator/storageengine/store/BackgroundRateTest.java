package dev.stator.storageengine.store;

import static dev.stator.storageengine.store.BackgroundRate.BYTES_PER_SECOND_MAX;
import static dev.stator.storageengine.store.BackgroundRate.BYTES_PER_SECOND_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storageengine.store.BackgroundRate.Debt;
import org.junit.jupiter.api.Test;

class BackgroundRateTest {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long FREE_BYTES = 100 * GIB;
    private static final Debt LITTLE = new Debt(4, 4, 60 * MIB, 200 * MIB, FREE_BYTES);

    private long nowNanos = -5 * SECOND_NANOS;
    private final BackgroundRate rate = new BackgroundRate(nowNanos);

    /** For ten seconds, five times in each, as a store is written to. */
    private void write(long bytesPerSecond) {
        for (int i = 0; i < 50; i++) {
            nowNanos += SECOND_NANOS / 5;
            rate.onWrite(bytesPerSecond / 5, nowNanos);
        }
    }

    private long with(Debt debt) {
        return rate.bytesPerSecond(debt, 0, nowNanos);
    }

    @Test
    void fewWritesAndLittleDebtGetTheLowestRate() {
        write(MIB / 4);

        assertThat(with(LITTLE)).isEqualTo(BYTES_PER_SECOND_MIN);
    }

    @Test
    void itStaysWellAheadOfWritesAndFallsAfterThem() {
        write(20 * MIB);
        assertThat(with(LITTLE)).isBetween(160 * MIB, 180 * MIB);

        nowNanos += 10 * SECOND_NANOS;
        assertThat(with(LITTLE)).isEqualTo(BYTES_PER_SECOND_MIN);
    }

    @Test
    void getsThatReadFilesExpediteALevelZeroThatIsOverdue() {
        rate.onRead(nowNanos);

        assertThat(with(new Debt(3, 4, 60 * MIB, 200 * MIB, FREE_BYTES)))
                .isEqualTo(BYTES_PER_SECOND_MIN);
        assertThat(with(new Debt(4, 4, 60 * MIB, 200 * MIB, FREE_BYTES)))
                .isEqualTo(BYTES_PER_SECOND_MIN);
        assertThat(with(new Debt(5, 4, 60 * MIB, 200 * MIB, FREE_BYTES))).isEqualTo(16 * MIB);
        assertThat(with(new Debt(10, 4, 60 * MIB, 200 * MIB, FREE_BYTES))).isEqualTo(64 * MIB);
        assertThat(with(new Debt(9, 10, 60 * MIB, 200 * MIB, FREE_BYTES)))
                .isEqualTo(BYTES_PER_SECOND_MIN);
        assertThat(with(new Debt(14, 4, 60 * MIB, 200 * MIB, FREE_BYTES))).isEqualTo(256 * MIB);
        nowNanos += 5 * SECOND_NANOS;
        assertThat(with(new Debt(10, 4, 60 * MIB, 200 * MIB, FREE_BYTES)))
                .isEqualTo(BYTES_PER_SECOND_MIN);
    }

    @Test
    void oneBurstOfWritesRaisesItLittle() {
        rate.onWrite(4 * MIB, nowNanos);

        assertThat(with(LITTLE)).isLessThan(20 * MIB);
    }

    @Test
    void aFlushGetsItsBytesInASecond() {
        assertThat(rate.bytesPerSecond(LITTLE, 26 * MIB, nowNanos)).isEqualTo(26 * MIB);
    }

    @Test
    void pendingCompactionsGetTheirBytesInFiveMinutes() {
        assertThat(with(new Debt(0, 4, 30_000 * MIB, 0, FREE_BYTES))).isEqualTo(100 * MIB);
    }

    @Test
    void aLargeStoreCanBeReadInAnHour() {
        assertThat(with(new Debt(0, 4, 0, 360_000 * MIB, FREE_BYTES))).isEqualTo(100 * MIB);
    }

    @Test
    void newestFilesBringTheHighestRateOnceCopiesWait() {
        assertThat(with(new Debt(12, 4, 0, 0, FREE_BYTES))).isEqualTo(BYTES_PER_SECOND_MIN);
        assertThat(with(new Debt(14, 4, 0, 0, FREE_BYTES))).isEqualTo(4 * BYTES_PER_SECOND_MIN);
        assertThat(with(new Debt(18, 4, 0, 0, FREE_BYTES))).isEqualTo(BYTES_PER_SECOND_MAX);
        assertThat(with(new Debt(72, 4, Long.MAX_VALUE, 0, FREE_BYTES)))
                .isEqualTo(BYTES_PER_SECOND_MAX);
    }

    @Test
    void manyDeletesRaiseItUntilTheirTombstonesAreFlushedAndCompacted() {
        rate.onRows(0, 9_000, nowNanos);
        nowNanos += 61 * SECOND_NANOS;
        rate.onRows(0, 9_000, nowNanos);
        assertThat(with(LITTLE)).isEqualTo(BYTES_PER_SECOND_MIN);

        rate.onRows(0, 1_000, nowNanos);
        nowNanos += 59 * SECOND_NANOS;
        assertThat(with(LITTLE)).isEqualTo(BackgroundRate.BYTES_PER_SECOND_URGENT);

        nowNanos += 2 * SECOND_NANOS;
        assertThat(with(LITTLE)).isEqualTo(BYTES_PER_SECOND_MIN);
    }

    @Test
    void deletesBesideAsManyPutsDoNotRaiseIt() {
        for (int i = 0; i < 100; i++) {
            rate.onRows(1_000 + i % 2 * 200, 1_100, nowNanos);
        }
        assertThat(with(LITTLE)).isEqualTo(BYTES_PER_SECOND_MIN);

        rate.onRows(1_000, 11_000, nowNanos);

        assertThat(with(LITTLE)).isEqualTo(BackgroundRate.BYTES_PER_SECOND_URGENT);
    }

    @Test
    void aNearlyFullDiskGetsTheHighestRate() {
        assertThat(with(new Debt(0, 4, 0, 0, GIB - 1))).isEqualTo(BYTES_PER_SECOND_MAX);
    }
}
