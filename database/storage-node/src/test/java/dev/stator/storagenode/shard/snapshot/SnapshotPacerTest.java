package dev.stator.storagenode.shard.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.GroupId;
import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

/** How fast a shard sends rows beside clients that write 200 times a second. */
class SnapshotPacerTest {
    private static final GroupId GROUP = new GroupId(7);
    private static final long SEED = 1;
    private static final int WRITES_PER_SECOND = 200;
    private static final long APART_NANOS = 1_000_000_000L / WRITES_PER_SECOND;
    private static final double USUAL_NANOS = 2_000_000;
    private static final int CHUNK_BYTES = 128 << 10;
    private static final double MIB = 1 << 20;

    private final SnapshotPacer pacer = new SnapshotPacer(0);
    private final Random random = new Random(SEED);
    private long nowNanos;
    private long lsn;

    private void write(double times) {
        pacer.onProposed(GROUP, ++lsn, nowNanos);
        long tookNanos = (long) (USUAL_NANOS * times * random.nextExponential());
        pacer.onCommitted(GROUP, lsn, nowNanos + tookNanos);
    }

    private void writeWithoutCopy() {
        for (int i = 0; i < 40 * WRITES_PER_SECOND; i++, nowNanos += APART_NANOS) {
            write(1);
        }
    }

    /** Returns the MiB that leave in a second, in which the clients do that again and again. */
    private double copyForASecond(Runnable clients) {
        long bytes = 0;
        for (int i = 0; i < WRITES_PER_SECOND; i++, nowNanos += APART_NANOS) {
            clients.run();
            if (pacer.allowsSending(nowNanos)) {
                pacer.spendOnSending(CHUNK_BYTES, nowNanos);
                bytes += CHUNK_BYTES;
            }
        }
        return bytes / MIB;
    }

    /**
     * @param slowdown how many times longer writes take, by the MiB of the second before
     * @return MiB a second
     */
    private double copy(int seconds, DoubleUnaryOperator slowdown) {
        double sum = 0;
        double last = 0;
        for (int second = 0; second < seconds; second++) {
            double times = slowdown.applyAsDouble(last);
            last = copyForASecond(() -> write(times));
            sum += last;
        }
        return sum / seconds;
    }

    @Test
    void aCopyThatClientsDoNotNoticeGetsFast() {
        writeWithoutCopy();
        copy(30, _ -> 1);
        assertThat(copy(60, _ -> 1)).isBetween(6.0, 8.1);
    }

    @Test
    void aCopyStaysAsSlowAsClientsNeed() {
        writeWithoutCopy();
        assertThat(copy(120, mib -> 1 + mib / 12)).isBetween(1.2, 3.0); // A quarter slower at most.
    }

    @Test
    void aBurstOfSlowWritesBeforeACopyIsNotTakenForUsual() {
        writeWithoutCopy();
        for (int i = 0; i < 5 * WRITES_PER_SECOND; i++, nowNanos += APART_NANOS) {
            write(20);
        }

        assertThat(copy(120, mib -> 1 + mib / 12)).isLessThan(3.0);
    }

    @Test
    void aCopyGoesOnHoweverSlowWritesAre() {
        writeWithoutCopy();
        copy(30, _ -> 1);
        copy(12, _ -> 20);
        assertThat(copy(4, _ -> 20)).isBetween(0.9, 1.1);
    }

    @Test
    void writesThatAreSlowForAnotherReasonDoNotHoldACopyBackForGood() {
        writeWithoutCopy();
        copy(300, _ -> 3);
        assertThat(copy(300, _ -> 3)).isGreaterThan(2);
    }

    @Test
    void besideReadsAndAWriteASecondACopyGetsFastWithinTenMinutes() {
        double mib = 0;
        for (int second = 0; second < 600; second++) {
            pacer.onProposed(GROUP, ++lsn, nowNanos);
            pacer.onCommitted(GROUP, lsn, nowNanos + (long) USUAL_NANOS);
            mib = copyForASecond(() -> pacer.onTraffic(nowNanos));
        }

        assertThat(mib).isBetween(7.8, 8.2);
    }

    @Test
    void besideReadsAloneTheRateIsTheHighest() {
        writeWithoutCopy();
        nowNanos += SendingRate.TIMED_NANOS_MAX + 1_000_000_000L;
        copyForASecond(() -> pacer.onTraffic(nowNanos));
        assertThat(copyForASecond(() -> pacer.onTraffic(nowNanos))).isBetween(7.8, 8.2);
    }

    @Test
    void writesThatTakeTwoSecondsGetTheLowestRate() {
        writeWithoutCopy();
        double mib = 0;
        for (int second = 0; second < 30; second++) {
            mib =
                    copyForASecond(() -> {
                        pacer.onProposed(GROUP, ++lsn, nowNanos);
                        pacer.onCommitted(GROUP, lsn - 2 * WRITES_PER_SECOND, nowNanos);
                    });
        }

        assertThat(mib).isBetween(0.9, 1.1);
    }

    @Test
    void aWriteThatIsNeverCommittedDoesNotEndTheTiming() {
        pacer.onProposed(new GroupId(8), 1, nowNanos);
        writeWithoutCopy();
        assertThat(copy(4, _ -> 20)).isLessThan(1.2);
    }
}
