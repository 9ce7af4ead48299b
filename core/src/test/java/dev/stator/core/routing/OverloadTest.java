package dev.stator.core.routing;

import static dev.stator.core.metadata.SampleTables.NODE_B;
import static dev.stator.core.metadata.SampleTables.entry;
import static dev.stator.core.metadata.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.operations.context.OperationContext.Outcome;
import dev.stator.core.routing.LittleCluster.Client;
import dev.stator.core.routing.LittleCluster.End;
import dev.stator.core.wire.Envelope;
import dev.stator.core.wire.Message.PartitionAnswer;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A router before a leader that serves its calls in order, one in each step of 10 ms. */
class OverloadTest {
    private static final int STEP_MILLIS = 10;
    private static final int STEPS_PER_SECOND = 1_000 / STEP_MILLIS;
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
    private static final End DONE = new End.Answered(LittleCluster.DONE);
    private static final End REFUSED = new End.Failed(Overload.ROUTER.error());

    private final LittleCluster cluster = new LittleCluster();
    private final Queue<Envelope> queue = new ArrayDeque<>();
    private final List<Client> running = new ArrayList<>();
    private final List<End> ends = new ArrayList<>();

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

    private void step(int arrivals, int served) {
        for (int i = 0; i < arrivals; i++) {
            running.add(start(WRITE));
        }
        for (int i = 0; i < served; i++) {
            serve(WRITTEN);
        }
        cluster.advance(STEP_MILLIS);
        running.removeIf(client -> {
            End end = client.end();
            return end != null && ends.add(end);
        });
    }

    private void run(int seconds, int arrivals, int served) {
        for (int i = 0; i < seconds * STEPS_PER_SECOND; i++) {
            step(arrivals, served);
        }
    }

    @Test
    void threeTimesTheCapacityIsRefusedAndTheRestServedInTime() {
        run(20, 3, 1);

        assertThat(ends).containsOnly(DONE, REFUSED);
        assertThat(ends).filteredOn(DONE::equals).hasSize(20 * STEPS_PER_SECOND);
        assertThat(queue).hasSizeLessThanOrEqualTo(2 * STEPS_PER_SECOND);
    }

    /** Starts a request of another account. */
    private Client startOfNeighbour() {
        Caller usual = cluster.caller;
        cluster.caller = new Caller("000000000002", usual.region());
        Client client = cluster.start(context -> context.answer(LittleCluster.DONE));
        cluster.caller = usual;
        return client;
    }

    @Test
    void theLimitOfOneAccountRefusesNothingOfAnother() {
        run(8, 3, 1);
        step(20, 0);
        assertThat(ends.getLast()).isEqualTo(REFUSED);

        assertThat(startOfNeighbour().end()).isEqualTo(DONE);
    }

    @Test
    void anAccountAtTheBoundOfRequestsInFlightLeavesRoomForAnother() {
        cluster.replica = (_, _) -> null;
        step(RouterLimits.DEFAULT.maxRequests() + 1, 0);
        assertThat(ends).containsExactly(REFUSED);

        assertThat(startOfNeighbour().end()).isEqualTo(DONE);
    }

    @Test
    void afterAnOverloadABurstIsLetInAgain() {
        run(8, 3, 1);
        run(5, 0, 1);
        ends.clear();

        step(300, 1);
        run(4, 0, 1);

        assertThat(ends).hasSize(300).containsOnly(DONE);
    }

    @Test
    void burstsThatAreServedAtOnceDoNotKeepTheLimit() {
        run(8, 3, 1);
        step(0, 300);
        for (int burst = 0; burst < 4; burst++) {
            ends.clear();
            for (int i = 0; i < 170; i++) {
                step(0, 0);
            }
            step(400, 400);
        }

        assertThat(ends).hasSize(400).containsOnly(DONE);
    }

    @Test
    void theLimitFollowsACapacityThatFalls() {
        run(6, 9, 3);
        run(10, 9, 1);
        ends.clear();

        run(5, 9, 1);

        assertThat(ends).containsOnly(DONE, REFUSED);
    }

    @Test
    void aClosedLoopOfClientsIsNotRefusedFromAColdStartOn() {
        for (int i = 0; i < 15 * STEPS_PER_SECOND; i++) {
            boolean isCold = i < STEPS_PER_SECOND && i % 5 > 0;
            step(150 - running.size(), isCold ? 0 : 1);
        }

        assertThat(ends).containsOnly(DONE);
    }

    @Test
    void aPauseOfTheLeaderHasNothingRefused() {
        run(2, 1, 2);
        run(3, 1, 0);
        run(5, 1, 2);

        assertThat(ends).containsOnly(DONE);
    }

    /** Clients that call again at once when they are refused, or have waited for a second. */
    private final class ImpatientClients {
        private final Map<Client, Integer> sinceStep = new LinkedHashMap<>();
        private int now;

        /** Returns how many answers reached a client that still waited. */
        int run(int seconds, int clients, int served) {
            int inTime = 0;
            for (int end = now + seconds * STEPS_PER_SECOND; now < end; now++) {
                // They begin at different times, as real ones do.
                for (int i = 0; i < 5 && sinceStep.size() < clients; i++) {
                    running.add(start(WRITE));
                    sinceStep.put(running.getLast(), now);
                }
                step(0, served);
                for (Client client : List.copyOf(sinceStep.keySet())) {
                    if (client.end() != null) {
                        inTime += DONE.equals(client.end()) ? 1 : 0;
                        sinceStep.remove(client);
                    } else if (now - sinceStep.getOrDefault(client, now) >= STEPS_PER_SECOND) {
                        client.gaveUpAfterNanos = TimeUnit.SECONDS.toNanos(1);
                        sinceStep.remove(client);
                    }
                }
            }
            return inTime;
        }
    }

    @Test
    void clientsThatGiveUpAfterASecondAreServedWithinIt() {
        ImpatientClients clients = new ImpatientClients();
        clients.run(6, 150, 1);

        assertThat(clients.run(10, 150, 1)).isGreaterThan(9 * STEPS_PER_SECOND);
    }

    @Test
    void clientsThatGiveUpDuringAPauseOfTheLeaderHaveNothingRefused() {
        ImpatientClients clients = new ImpatientClients();
        clients.run(2, 20, 2);
        clients.run(3, 20, 0);
        clients.run(5, 20, 2);

        assertThat(ends).containsOnly(DONE);
    }

    @Test
    void theLimitThatImpatientClientsLeaveOpensForAnOperationOfHalfASecond() {
        ImpatientClients clients = new ImpatientClients();
        clients.run(6, 150, 1);
        step(0, queue.size());

        // The leader now serves any number of calls, each after 0.45 s.
        Queue<Integer> arrived = new ArrayDeque<>(Collections.nCopies(45, 0));
        for (int second = 0; second < 30; second++) {
            ends.clear();
            for (int i = 0; i < STEPS_PER_SECOND; i++) {
                int due = arrived.remove();
                int before = queue.size();
                step(2, due);
                arrived.add(queue.size() - before + due);
            }
        }

        assertThat(ends).containsOnly(DONE);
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
                        replicas * (freeRounds + RetryBudget.TOKENS_MAX + 3 * 500));

        cluster.replica = (_, _) -> WRITTEN;
        cluster.advance(500);
        assertThat(running).extracting(Client::end).containsOnly(DONE);
    }
}
