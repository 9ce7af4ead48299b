package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.routing.LittleCluster.Client;
import dev.stator.router.routing.LittleCluster.End;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A router before a leader that queues its calls. */
class OverloadTest {

    private static final PlacementKey KEY = PlacementKey.of(new AttributeValue.S("a"));
    private static final PartitionRequest<?> WRITE =
            new PartitionRequest.Write(
                    KEY,
                    new PartitionRequest.Change.Delete(),
                    Optional.empty(),
                    false,
                    false,
                    false);
    private static final PartitionRequest<?> GET =
            new PartitionRequest.Get(KEY, true, Optional.empty());
    private static final PartitionResponse WRITTEN =
            new PartitionResponse.Written(Optional.empty(), Optional.empty(), 0, 0);
    private static final PartitionRequest<?> SCAN =
            new PartitionRequest.Range(
                    KeyRange.ALL,
                    true,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    new PartitionRequest.PageBounds(10, 1_000),
                    false,
                    List.of());
    private static final PartitionResponse PAGE =
            new PartitionResponse.Page(List.of(), 0, 0, 0, Optional.empty());
    private static final End DONE = new End.Answered(LittleCluster.DONE);

    private final LittleCluster cluster = new LittleCluster();
    private final Queue<Envelope> queue = new ArrayDeque<>();
    private final List<Client> running = new ArrayList<>();

    @BeforeEach
    void leaderQueuesItsCalls() {
        cluster.tables(entry("orders", 7, 1));
        cluster.routes(route(700, NODE_B, 5));
        cluster.replica =
                (node, call) -> {
                    if (!node.equals(NODE_B)) {
                        return new PartitionResponse.NotLeader(Optional.of(NODE_B));
                    }
                    queue.add(
                            cluster.sent.reversed().stream()
                                    .filter(sent -> sent.message().equals(call))
                                    .findFirst()
                                    .orElseThrow());
                    return null;
                };
    }

    private Client start(PartitionRequest<?> request) {
        return cluster.start(context ->
                context.findTable(
                        "orders",
                        table ->
                                context.call(
                                        table.orElseThrow(),
                                        KEY,
                                        request,
                                        outcome -> {
                                            if (outcome
                                                    instanceof
                                                    Outcome.Failed<?>(ApiError error, boolean _)) {
                                                context.fail(error);
                                            } else {
                                                context.answer(LittleCluster.DONE);
                                            }
                                        })));
    }

    private void serve(PartitionResponse response) {
        Envelope next = queue.poll();
        if (next != null && next.message() instanceof PartitionCall call) {
            cluster.reply(next, new PartitionAnswer(call.callId(), response));
        }
    }

    @Test
    void aWriteIsNotSentAgainOnceItsClientHasLeft() {
        Client client = start(WRITE);
        client.hasLeft = true;
        serve(new PartitionResponse.Unavailable("too many writes are in flight"));
        cluster.advance(1_000);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);
        assertThat(cluster.called()).containsExactly(NODE_B);
    }

    @Test
    void aBusyLeaderIsLoadAndAMissingOneIsNot() {
        Client client = start(WRITE);
        serve(new PartitionResponse.Unavailable("too many writes are in flight"));
        cluster.advance(100);
        assertThat(client.awaitsLeader).isFalse();
        serve(new PartitionResponse.NotLeader(Optional.empty()));
        cluster.advance(100);
        assertThat(client.awaitsLeader).isTrue();
    }

    @Test
    void aCallCarriesTheTimeThatItsClientHasLeft() {
        start(WRITE);
        assertThat(((PartitionCall) queue.element().message()).timeLeftMillis()).isEqualTo(5_000);

        cluster.advance(2_000);
        serve(new PartitionResponse.Unavailable("too many writes are in flight"));
        cluster.advance(50);

        assertThat(((PartitionCall) queue.element().message()).timeLeftMillis())
                .isBetween(2_950, 3_000);
    }

    @Test
    void whatANodeRefusesForItsLoadIsNotRetried() {
        Client client = start(WRITE);
        serve(new PartitionResponse.Overloaded());
        cluster.advance(1_000);

        assertThat(client.error()).isEqualTo(Overload.NODE.error());
        assertThat(cluster.called()).containsExactly(NODE_B);
    }

    @Test
    void aReadThatWasSentAgainIsServedByItsFirstAnswer() {
        Client client = start(GET);
        cluster.advance(700);
        assertThat(queue).hasSize(2);

        serve(new PartitionResponse.Got(Optional.empty(), 0));
        cluster.settle();

        assertThat(client.end()).isEqualTo(DONE);
    }

    private void serveAPageLate() {
        start(SCAN);
        cluster.advance(700);
        serve(PAGE);
        cluster.settle();
        queue.clear();
    }

    @Test
    void aPageJoinsABacklogOnceAndIsRefusedForOverload() {
        Client client = start(SCAN);
        queue.clear();
        serveAPageLate();
        cluster.advance(4_500);

        assertThat(queue).hasSizeLessThanOrEqualTo(1);
        assertThat(client.error()).isEqualTo(Overload.NODE.error());
    }

    @Test
    void aPageThatHasLeftABacklogIsSentAgain() {
        serveAPageLate();
        start(SCAN);
        cluster.advance(1_200);
        serve(new PartitionResponse.Unavailable("the partition was split during the read"));
        assertThat(queue).isEmpty();
        cluster.advance(1_200);
        assertThat(queue).hasSize(1);

        cluster.disconnect(NODE_B);
        cluster.advance(1_200);
        assertThat(queue).hasSize(2);
    }

    @Test
    void aNodeThatServesNoPageIsNotTakenForOverloaded() {
        Client client = start(SCAN);
        cluster.advance(5_200);
        assertThat(client.error().message()).startsWith("No replica");
    }

    @Test
    void retriesThatFailStayWithinTheirBudgetAndThoseThatSucceedDoNotWait() {
        cluster.replica = (_, _) -> new PartitionResponse.NotLeader(Optional.empty());
        for (int i = 0; i < 1_000; i++) {
            running.add(start(WRITE));
        }
        cluster.advance(3_000);

        int freeRounds = 2 * running.size();
        int replicas = 3;
        assertThat(cluster.called())
                .hasSizeLessThanOrEqualTo(
                        replicas * (freeRounds + RouterLimits.RETRIES_AT_ONCE + 3 * 500));

        cluster.replica = (_, _) -> WRITTEN;
        cluster.advance(500);
        assertThat(running).extracting(Client::end).containsOnly(DONE);
    }
}
