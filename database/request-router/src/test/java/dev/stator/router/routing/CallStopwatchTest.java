package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.CallTimes;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.replication.GroupId;
import dev.stator.router.routing.LittleCluster.Client;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CallStopwatchTest extends RouterFixture {
    private static final long MILLI = 1_000_000;

    @Test
    void anAnswerThatIsLongOnItsWayCountsForItsAttempt() {
        tableLedBy(NODE_B);
        cluster.replica = (_, _) -> null;
        Client client = cluster.start(calling(WRITE));
        Envelope sent =
                cluster.sent.stream()
                        .filter(each -> each.message() instanceof Message.PartitionCall)
                        .findFirst()
                        .orElseThrow();
        long callId = ((Message.PartitionCall) sent.message()).callId();
        var times = new CallTimes(0, 0, 7_000, 0, 0);

        cluster.advance(100);
        cluster.reply(sent, new Message.CallTimed(callId, times));
        cluster.reply(sent, new Message.PartitionAnswer(callId, WRITTEN));
        cluster.settle();

        assertThat(client.calls)
                .containsExactly(
                        new TimedCall(
                                new GroupId(GROUP),
                                NODE_B.toString(),
                                0,
                                100 * MILLI,
                                true,
                                times));
    }

    @Test
    void theWaitForALeaderCountsAsRetries() {
        tableLedBy(NODE_B);
        cluster.replica = (_, _) -> new PartitionResponse.NotLeader(Optional.empty());
        Client client = cluster.start(calling(WRITE));
        cluster.advance(100);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.advance(1_000);

        assertThat(client.calls)
                .singleElement()
                .matches(call -> call.retryNanos() >= 100 * MILLI && call.attemptNanos() == 0);
    }
}
