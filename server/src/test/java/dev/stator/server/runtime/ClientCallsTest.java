package dev.stator.server.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.wire.Address;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message.PartitionAnswer;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the calls of clients wait for a shard, and what becomes of them. */
class ClientCallsTest {
    private static final Address NODE = Address.storage(new NodeId(0, 1));

    private final List<PartitionCall> taken = new ArrayList<>();
    private final List<PartitionResponse> answers = new ArrayList<>();
    private final ClientCalls calls =
            new ClientCalls(
                    envelope -> taken.add((PartitionCall) envelope.message()),
                    envelope -> answers.add(((PartitionAnswer) envelope.message()).response()));

    private void take(int timeLeftMillis, long waitedMillis, long nowMillis) {
        PartitionCall call =
                new PartitionCall(
                        1, new GroupId(7), new PartitionRequest.FindKeptChanges(), timeLeftMillis);
        calls.take(
                new Envelope(NODE, NODE, call),
                call,
                MILLISECONDS.toNanos(nowMillis - waitedMillis),
                MILLISECONDS.toNanos(nowMillis));
    }

    @Test
    void whatPausesHaveLeftIsServedWithTheTimeThatRemains() {
        take(5_000, 2_400, 10_000);
        take(5_000, 2_300, 10_100);
        take(5_000, 2_400, 20_000);

        assertThat(taken)
                .extracting(PartitionCall::timeLeftMillis)
                .containsExactly(2_600, 2_700, 2_600);
        assertThat(answers).isEmpty();
    }

    @Test
    void aStandingQueueRefusesWhatWaitedTooLongUntilItHasDrained() {
        take(5_000, 2_100, 10_000);
        take(5_000, 2_200, 10_499);
        assertThat(answers).isEmpty();

        take(5_000, 2_200, 10_500);
        take(5_000, 1_900, 10_501);
        take(5_000, 2_001, 10_700);
        assertThat(answers).hasSize(2).containsOnly(new PartitionResponse.Overloaded());

        take(5_000, 100, 10_750);
        take(5_000, 2_200, 12_900);
        assertThat(taken).hasSize(5);
        assertThat(calls.refused()).isEqualTo(2);
    }

    @Test
    void aCallThatHasSpentHalfOfItsTimeIsNotBegun() {
        take(300, 151, 10_000);

        assertThat(taken).isEmpty();
        assertThat(answers).singleElement().isInstanceOf(PartitionResponse.Unavailable.class);
    }

    @Test
    void callsWaitBehindOtherTasksAndLeaveThemRoom() {
        EventLoop loop = new EventLoop(new LoopThread("unused"), _ -> {}, () -> 0);
        List<String> order = new ArrayList<>();

        assertThat(loop.offerLast(() -> order.add("call"), 5_000, 10_000)).isTrue();
        assertThat(loop.offerLast(() -> order.add("refused"), 1, 10_000)).isFalse();
        assertThat(loop.offer(() -> order.add("entries"), 1_000, 10_000)).isTrue();
        loop.turn();

        assertThat(order).containsExactly("entries", "call");
        assertThat(loop.offerLast(() -> {}, 1, 10_000)).isTrue();
    }

    @Test
    void otherTasksDoNotStarveCalls() {
        EventLoop loop = new EventLoop(new LoopThread("unused"), _ -> {}, () -> 0);
        List<String> order = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            loop.execute(() -> {});
        }
        loop.offerLast(() -> order.add("call"), 0, 0);

        loop.turn();

        assertThat(order).containsExactly("call");
    }
}
