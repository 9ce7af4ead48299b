package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.ReadVersion;
import dev.stator.protocol.items.PartitionResponse.GotVersion;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How a leader chooses the closed timestamp of a watermark, and keeps that promise. */
class ClosedTimestampTest {
    private static final long NOW_MICROS = 100_000_000;
    private static final TransactionId ONE = new TransactionId(1, 1);
    private static final TransactionId OTHER = new TransactionId(1, 2);

    private final LeaderFixture leader = new LeaderFixture();
    private final ScriptedHost host = leader.host;

    @BeforeEach
    void setClock() {
        host.wallClockMillis = NOW_MICROS / 1000;
    }

    private static Prepare prepare(TransactionId id, long micros) {
        return new Prepare(
                key("a"),
                new TransactionIntent(id, "id/" + id, micros),
                Optional.of(new PartitionRequest.Change.Put(item("a", 2))),
                Optional.empty(),
                false,
                false);
    }

    private long closeTimestamp(long wantedMicros) {
        return leader.partition.closeTimestamp(wantedMicros).orElseThrow();
    }

    private long timestampOfPut() {
        leader.call(put("b", 1));
        return ((GotVersion) leader.call(new ReadVersion(key("b"), Optional.empty())))
                .versionMicros();
    }

    @Test
    void laterChangesLieAboveIt() {
        assertThat(closeTimestamp(NOW_MICROS)).isEqualTo(NOW_MICROS);
        host.wallClockMillis -= 5_000;

        assertThat(timestampOfPut()).isEqualTo(NOW_MICROS + 1);
        assertThat(leader.call(prepare(ONE, NOW_MICROS)))
                .isEqualTo(new TimestampRejected(NOW_MICROS));
        assertThat(leader.call(prepare(ONE, NOW_MICROS + 1))).isInstanceOf(Written.class);
    }

    @Test
    void itStaysBelowAWriteThatIsNotCommitted() {
        leader.send(put("a", 1));
        host.completeReads();
        host.wallClockMillis += 1_000;
        assertThat(closeTimestamp(NOW_MICROS + 500)).isEqualTo(NOW_MICROS - 1);

        leader.applyAll();
        assertThat(closeTimestamp(NOW_MICROS + 500)).isEqualTo(NOW_MICROS + 500);
    }

    @Test
    void itStaysBelowAPreparedTransactionAlsoUnderANewLeader() {
        leader.call(prepare(ONE, NOW_MICROS - 70));
        assertThat(closeTimestamp(NOW_MICROS)).isEqualTo(NOW_MICROS - 71);

        leader.partition.stopLeading();
        leader.lead();
        assertThat(leader.partition.closeTimestamp(NOW_MICROS))
                .as("before its rows are read")
                .isEmpty();
        host.completeScans();
        assertThat(closeTimestamp(NOW_MICROS)).isEqualTo(NOW_MICROS - 71);

        leader.call(new Finish(key("a"), ONE, true));
        assertThat(closeTimestamp(NOW_MICROS)).isEqualTo(NOW_MICROS);
    }

    @Test
    void itStaysBelowACommitThatTheNextPrepareFollows() {
        leader.call(prepare(ONE, NOW_MICROS - 70));
        leader.send(new Finish(key("a"), ONE, true));
        leader.send(prepare(OTHER, NOW_MICROS - 10));
        host.completeReads();

        assertThat(closeTimestamp(NOW_MICROS)).isEqualTo(NOW_MICROS - 71);
    }

    @Test
    void aNewLeaderKeepsWhatEarlierOnesMayHavePromised() {
        leader.partition.stopLeading();
        host.maxClosedMicros = NOW_MICROS - 30;
        leader.lead();

        assertThat(leader.call(prepare(ONE, NOW_MICROS - 30)))
                .isEqualTo(new TimestampRejected(NOW_MICROS - 30));
    }

    @Test
    void noTimestampIsClosedWithoutALease() {
        host.serves = false;
        assertThat(leader.partition.closeTimestamp(NOW_MICROS)).isEmpty();
    }

    @Test
    void aClockThatWasFarAheadDoesNotStopTransactions() {
        host.wallClockMillis += 3_600_000;
        closeTimestamp(host.wallClockMillis * 1000);
        setClock();

        assertThat(leader.call(prepare(ONE, NOW_MICROS))).isInstanceOf(Written.class);
        assertThat(timestampOfPut()).isEqualTo(NOW_MICROS);
    }
}
