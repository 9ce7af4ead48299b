package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.admission.ClientCalls.Arrival;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the calls of clients get their turn in the loop of a shard. */
class ShardCallsTest {
    private static final Address NODE = Address.storage(new NodeId(0, 1));

    private final EventLoop loop = new EventLoop(new LoopThread("unused"), _ -> {}, () -> 0);
    private final List<String> order = new ArrayList<>();
    private final ShardCalls calls =
            new ShardCalls(5_000, _ -> order.add("call"), _ -> order.add("refusal"));

    @BeforeEach
    void connect() {
        loop.runLast(calls);
    }

    private boolean offer(int wireBytes) {
        PartitionCall call =
                new PartitionCall(
                        1,
                        new GroupId(7),
                        new PartitionRequest.FindKeptChanges(),
                        new Tenant(1, 600_000));
        return calls.offer(
                new Arrival(new Envelope(NODE, NODE, call), call, wireBytes, System.nanoTime()));
    }

    @Test
    void callsWaitBehindOtherTasksWithinTheirBound() {
        assertThat(offer(4_000)).isTrue();
        assertThat(offer(1_000)).isTrue();
        assertThat(offer(1)).isFalse();
        loop.execute(() -> order.add("entries"));

        loop.runOnce();

        assertThat(order).containsExactly("entries", "refusal", "call");
        assertThat(calls.bytes()).isZero();
        assertThat(loop.hasWork()).isFalse();
    }

    @Test
    void otherTasksDoNotStarveCalls() {
        for (int i = 0; i < 10_000; i++) {
            loop.execute(() -> {});
        }
        offer(0);

        loop.runOnce();

        assertThat(order).containsExactly("call");
    }
}
