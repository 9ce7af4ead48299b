package dev.stator.storagenode.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.replication.Limits;
import dev.stator.replication.RetainedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LogBudgetTest {
    /** A replica whose log is cut to what is still needed. */
    private final class Replica implements LogBudget.LogOwner {
        private final LogBudget.Share share = logs.new Share();
        private final boolean leads;
        private long neededBytes;
        private long bytes;

        Replica(boolean leads, long bytes, long neededBytes) {
            this.leads = leads;
            this.bytes = bytes;
            this.neededBytes = neededBytes;
        }

        @Override
        public boolean leads() {
            return leads;
        }

        @Override
        public long logSizeBytes() {
            return bytes;
        }

        @Override
        public RetainedLog retainedLog() {
            return new RetainedLog(neededBytes, neededBytes);
        }

        @Override
        public long forceTruncation(long nowNanos) {
            long cut = bytes - neededBytes;
            bytes = neededBytes;
            return cut;
        }
    }

    private static final int BYTES_MAX = 1_000;

    private final LogBudget logs =
            new LogBudget(new Limits(1, 1, 1, 1, 0, BYTES_MAX / 10, BYTES_MAX, 1), 0);

    @Test
    void theLongestLogsThatAreLedHereAreCutFirst() {
        Replica followed = new Replica(false, 300, 0);
        Replica longest = new Replica(true, 700, 10);
        Replica shorter = new Replica(true, 400, 0);
        tick(List.of(shorter, followed, longest), 0);
        assertThat(List.of(followed.bytes, longest.bytes, shorter.bytes))
                .containsExactly(300L, 10L, 400L);

        followed.bytes = 900;
        tick(List.of(shorter, followed, longest), LogBudget.CHECK_EVERY_NANOS);
        assertThat(shorter.bytes).isZero();
        assertThat(logs.hasCapacity()).isTrue();
    }

    /** Logs are long under load, whichever member lags. */
    @Test
    void thereIsAlwaysSpaceForTheFirstSnapshot() {
        tick(List.of(new Replica(false, 5_000, 0)), 0);
        assertThat(logs.hasCapacity()).isTrue();
    }

    @Test
    void whatIsNeededLeavesNoSpaceForMoreSnapshots() {
        Replica catchingUp = new Replica(true, 1_000, 1_000);
        tick(List.of(catchingUp), 0);
        assertThat(logs.hasCapacity()).isFalse();
        catchingUp.neededBytes = 999;
        tick(List.of(catchingUp), LogBudget.CHECK_EVERY_NANOS - 1);
        assertThat(logs.hasCapacity()).as("looked at now and then").isFalse();
        tick(List.of(catchingUp), LogBudget.CHECK_EVERY_NANOS);
        assertThat(logs.hasCapacity()).isTrue();
    }

    /** Each log is short, and all together would fill the memory. */
    @Test
    void writersOfManyLogsThatCannotBeCutAreSlowedDownTogether() {
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            replicas.add(new Replica(true, 0, 0));
        }
        Replica cut = new Replica(true, 0, 0);
        replicas.add(cut);

        long afterAMinute = 0;
        for (long now = 0; now < TimeUnit.MINUTES.toNanos(10); now += LogBudget.CHECK_EVERY_NANOS) {
            tick(replicas, now);

            for (Replica replica : replicas) {
                boolean taken = logs.tryCharge(replica, 2);
                assertThat(taken || replica != cut).as("a log that can be cut").isTrue();
                if (taken && replica != cut) {
                    replica.neededBytes += 2;
                    replica.bytes += 2;
                }
            }
            afterAMinute = now == TimeUnit.MINUTES.toNanos(1) ? logs.bytes() : afterAMinute;
        }
        assertThat(afterAMinute).as("they never stand still").isLessThan(logs.bytes());
        assertThat(logs.bytes()).isBetween(BYTES_MAX * 9L / 10, (long) BYTES_MAX);

        replicas.forEach(replica -> replica.neededBytes = 0);
        tick(replicas, TimeUnit.MINUTES.toNanos(11));
        assertThat(replicas).allMatch(replica -> logs.tryCharge(replica, BYTES_MAX));
    }

    /** So that an idle node does nothing for its replicas, however many they are. */
    @Test
    void onlyWhatReplicasReportIsCounted() {
        Replica replica = new Replica(true, 500, 0);
        tick(List.of(replica), 0);
        replica.bytes = 600;
        logs.onTick(List.of(replica), LogBudget.CHECK_EVERY_NANOS);
        assertThat(logs.bytes()).isEqualTo(500);
        tick(List.of(replica), 2 * LogBudget.CHECK_EVERY_NANOS);
        assertThat(logs.bytes()).isEqualTo(600);
        replica.share.close();
        tick(List.of(replica), 3 * LogBudget.CHECK_EVERY_NANOS);
        assertThat(logs.bytes()).as("it was dropped").isZero();
    }

    @Test
    void whatCouldNotBeCutIsCutLaterThoughNothingChanges() {
        Replica replica = new Replica(true, 1_500, 400);
        tick(List.of(new Replica(false, 1_500, 0)), 0);

        logs.onTick(List.of(replica), LogBudget.CHECK_EVERY_NANOS);

        assertThat(replica.bytes).isEqualTo(400);
    }

    @Test
    void writersThatPauseSaveUpNoMoreThanASecondsWorth() {
        Replica replica = new Replica(true, 520, 520);
        for (long second = 0; second < 600; second++) {
            tick(List.of(replica), TimeUnit.SECONDS.toNanos(second));
        }

        assertThat(logs.tryCharge(replica, 9)).isTrue();
        assertThat(logs.tryCharge(replica, 9)).isFalse();
    }

    private void tick(List<Replica> replicas, long nowNanos) {
        replicas.forEach(replica -> replica.share.update(replica));
        logs.onTick(replicas, nowNanos);
    }
}
