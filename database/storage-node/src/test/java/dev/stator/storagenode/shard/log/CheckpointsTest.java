package dev.stator.storagenode.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckpointsTest {
    private static final long SINCE = 7;
    private static final int MIB = 1 << 20;

    private final Checkpoints checkpoints = new Checkpoints(6_400);
    private final List<Replica> written = new ArrayList<>();

    private final class Replica implements Checkpoints.Checkpointable {
        private long logBytes;
        private boolean stopped;
        private boolean fits = true;

        Replica(long logBytes) {
            this.logBytes = logBytes;
        }

        @Override
        public boolean stopped() {
            return stopped;
        }

        @Override
        public long logSizeBytes() {
            return logBytes;
        }

        @Override
        public boolean checkpoint() {
            if (fits) {
                written.add(this);
            }
            return fits;
        }
    }

    private final Replica replica = new Replica(3_000);

    @Test
    void aShortLogIsWrittenInTheNextTickAndOnce() {
        replica.logBytes = 100;
        checkpoints.request(replica, SINCE);
        checkpoints.onTick(SINCE);
        checkpoints.onTick(SINCE);
        assertThat(written).containsExactly(replica);
    }

    @Test
    void aLongOneIsWrittenOnceItWasCut() {
        checkpoints.request(replica, SINCE);
        replica.logBytes = 4_000;
        checkpoints.onTick(SINCE);
        replica.logBytes = 2_001;
        checkpoints.onTick(SINCE);
        assertThat(written).isEmpty();
        replica.logBytes = 2_000;
        checkpoints.onTick(SINCE);
        assertThat(written).containsExactly(replica);
    }

    /** While a member lags, its leader keeps what it lacks. */
    @Test
    void whatTwoFlushesHaveNotCutIsWrittenAllTheSame() {
        checkpoints.onFlushed();
        checkpoints.request(replica, SINCE);
        checkpoints.onFlushed();
        checkpoints.onTick(SINCE);
        assertThat(written).isEmpty();
        checkpoints.onFlushed();
        checkpoints.onTick(SINCE);
        assertThat(written).containsExactly(replica);
    }

    /** Else a store that is never flushed would keep the WAL growing. */
    @Test
    void soIsWhatWaitsForTooLong() {
        checkpoints.request(replica, SINCE);
        long end = SINCE + Checkpoints.POSTPONED_NANOS_MAX;
        checkpoints.request(replica, end - 1);
        checkpoints.onTick(end - 1);
        assertThat(written).isEmpty();
        checkpoints.onTick(end);
        assertThat(written).containsExactly(replica);
    }

    @Test
    void aReplicaThatHasStoppedIsNotWaitedFor() {
        replica.stopped = true;
        checkpoints.request(replica, SINCE);
        checkpoints.onTick(SINCE);
        assertThat(written).containsExactly(replica);
    }

    @Test
    void aLogThatIsTooLongForACheckpointIsTriedAgain() {
        replica.fits = false;
        replica.stopped = true;
        checkpoints.request(replica, SINCE);
        checkpoints.onTick(SINCE);
        assertThat(written).isEmpty();
        replica.fits = true;
        checkpoints.onTick(SINCE);
        assertThat(written).containsExactly(replica);
    }

    @Test
    void aReplicaThatIsGoneIsForgotten() {
        checkpoints.request(replica, SINCE);
        checkpoints.cancel(replica);
        replica.logBytes = 0;
        checkpoints.onTick(SINCE);
        assertThat(written).isEmpty();
    }

    /** All other records of the node wait for them. */
    @Test
    void longOnesAreWrittenOneAfterTheOther() {
        List<Replica> busy = List.of(new Replica(4 * MIB), new Replica(MIB), new Replica(MIB));
        busy.forEach(each -> checkpoints.request(each, SINCE));
        for (int tick = 0; tick < 20; tick++) {
            checkpoints.onTick(SINCE); // Which saves nothing up.
        }
        checkpoints.onFlushed();
        checkpoints.onFlushed();
        List<Integer> soFar = new ArrayList<>();
        for (int tick = 0; tick < 11; tick++) {
            checkpoints.onTick(SINCE);
            soFar.add(written.size());
        }
        assertThat(soFar).containsExactly(1, 1, 1, 1, 1, 1, 1, 1, 2, 2, 3);
        assertThat(written).isEqualTo(busy);
    }

    @Test
    void aLogThatIsCutWhileOthersAreWrittenIsKnownToBeShort() {
        Replica first = new Replica(4 * MIB);
        first.stopped = true;
        checkpoints.request(first, SINCE);
        checkpoints.onTick(SINCE);
        checkpoints.request(replica, SINCE);
        checkpoints.onTick(SINCE);
        replica.logBytes = 1_000;
        for (int tick = 0; tick < 8; tick++) {
            checkpoints.onTick(SINCE);
        }
        assertThat(written).containsExactly(first, replica);
    }

    @Test
    void emptyLogsAreWrittenAFewAtATime() {
        for (int i = 0; i <= Checkpoints.WRITTEN_MAX; i++) {
            checkpoints.request(new Replica(0), SINCE);
        }
        checkpoints.onTick(SINCE);
        assertThat(written).hasSize(Checkpoints.WRITTEN_MAX);
        checkpoints.onTick(SINCE);
        assertThat(checkpoints.isEmpty()).isTrue();
    }
}
