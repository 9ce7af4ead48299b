package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionResponse.Indeterminate;
import dev.stator.protocol.items.PartitionResponse.NotHere;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.items.PartitionResponse.Unavailable;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.routing.LittleCluster.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a router retries when leaders, members or tables change. */
class RouterRetryTest extends RouterFixture {
    private static final int FAILOVER_MILLIS = 2_500;

    @Test
    void aReplicaKnowsBetterThanTheCacheWhoLeads() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_C, WRITTEN);
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).containsExactly(NODE_B, NODE_C);
        cluster.sent.clear();
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).as("remembered").containsExactly(NODE_C);
    }

    @Test
    void redirectsInACircleEndInABackOff() {
        tableLedBy(NODE_B);
        cluster.replica =
                (node, call) -> new NotLeader(Optional.of(node.equals(NODE_B) ? NODE_C : NODE_B));
        cluster.start(calling(WRITE));
        assertThat(cluster.called()).containsExactly(NODE_B, NODE_C, NODE_A);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 10);
        assertThat(cluster.called().size()).isLessThan(3 * 40);
    }

    @Test
    void aWriteRidesOutAFailover() {
        tableLedBy(NODE_B);
        cluster.refusing.add(NODE_B);
        cluster.replica = (node, call) -> new NotLeader(Optional.of(NODE_B));
        Client client = cluster.start(calling(WRITE));
        cluster.advance(FAILOVER_MILLIS);
        assertThat(client.end()).isNull();
        cluster.replica = leaderAt(NODE_C, WRITTEN);
        cluster.advance(300);
        assertDone(client);
        assertThat(cluster.called().getLast()).isEqualTo(NODE_C);
    }

    @Test
    void aStrongReadRidesOutAFailoverWithAnUnresponsiveLeader() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        cluster.replica = (node, call) -> new NotLeader(Optional.empty());
        Client client = cluster.start(calling(STRONG_GET));
        cluster.advance(FAILOVER_MILLIS);
        cluster.replica = leaderAt(NODE_C, NOTHING_THERE);
        cluster.advance(RouterLimits.DEFAULT.readMillis() + 300);
        assertDone(client);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEventualReadAsksASuspectOnlyIfTheOthersAreBehind(boolean areBehind) {
        Unavailable refusal = areBehind ? Unavailable.TOO_FAR_BEHIND : new Unavailable("too busy");
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        cluster.replica = (node, call) -> node.equals(NODE_B) ? NOTHING_THERE : refusal;
        var _ = cluster.start(calling(EVENTUAL_GET));
        cluster.unresponsive.clear();
        cluster.advance(RouterLimits.DEFAULT.readMillis() + 300);
        assertThat(outcomes)
                .isEqualTo(areBehind ? List.of(new Outcome.Served<>(NOTHING_THERE)) : List.of());
    }

    @Test
    void aLaterRefusalDoesNotHideThatAReplicaIsBehind() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        var answers =
                Map.of(
                        NODE_A,
                        Unavailable.TOO_FAR_BEHIND,
                        NODE_B,
                        NOTHING_THERE,
                        NODE_C,
                        new Unavailable("too busy"));
        cluster.replica = (node, call) -> answers.get(node);
        Client client = cluster.start(calling(EVENTUAL_GET));
        cluster.unresponsive.clear();
        cluster.advance(RouterLimits.DEFAULT.readMillis() + 300);
        assertDone(client);
    }

    @Test
    void aWriteThatCouldNotBeDoneFailsAtItsDeadlineAndCanBeRetried() {
        tableLedBy(NODE_B);
        cluster.replica = (node, call) -> new Unavailable("no lease");
        Client client = cluster.start(calling(WRITE));
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 10);
        assertThat(client.error()).isInstanceOf(ApiError.ServiceUnavailable.class);
        assertThat(client.error().message()).contains("no lease");
        assertThat(outcomes).containsExactly(new Outcome.Failed<>(client.error(), true));
    }

    @Test
    void aWriteOfUnknownOutcomeIsNotSentAgain() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, new Indeterminate());
        Client client = cluster.start(calling(WRITE));
        assertThat(outcomes)
                .containsExactly(new Outcome.Failed<>(RouterErrors.OUTCOME_UNKNOWN, false));
        assertThat(client.error()).isInstanceOf(ApiError.InternalServerError.class);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis());
        assertThat(cluster.called()).containsExactly(NODE_B);
    }

    @Test
    void aWriteThatIsNotAnsweredIsNotSentAgain() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        Client client = cluster.start(calling(WRITE));
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 10);
        assertThat(client.error()).isEqualTo(RouterErrors.OUTCOME_UNKNOWN);
        assertThat(cluster.called()).containsExactly(NODE_B);
    }

    /** The replicas that were asked earlier did nothing, but the last one may still write. */
    @Test
    void aWriteThatIsInFlightAtTheDeadlineIsOfUnknownOutcome() {
        tableLedBy(NODE_B);
        cluster.replica = (node, call) -> new Unavailable("no lease");
        Client client = cluster.start(calling(WRITE));
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() - 2_000);
        cluster.unresponsive.addAll(List.of(NODE_A, NODE_B, NODE_C));
        cluster.advance(2_010);
        assertThat(client.error()).isEqualTo(RouterErrors.OUTCOME_UNKNOWN);
        assertThat(outcomes)
                .containsExactly(new Outcome.Failed<>(RouterErrors.OUTCOME_UNKNOWN, false));
    }

    @Test
    void aBrokenConnectionEndsWritesAtOnceAndMovesReadsOn() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        cluster.replica = leaderAt(NODE_C, NOTHING_THERE);
        Client write = cluster.start(calling(WRITE));
        Client read = cluster.start(calling(STRONG_GET));
        cluster.disconnect(NODE_B);
        assertThat(write.error()).isEqualTo(RouterErrors.OUTCOME_UNKNOWN);
        assertDone(read);
    }

    @Test
    void aFailedPathEndsOnlyTheWritesThatTookIt() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        Client early = cluster.start(calling(WRITE));
        cluster.advance(100);
        cluster.start(calling(WRITE));
        cluster.advance(500);

        cluster.giveUp(NODE_B, 600);

        assertThat(early.error()).isEqualTo(RouterErrors.OUTCOME_UNKNOWN);
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void anUnresponsiveReplicaIsAskedByOneRequestInAWhile() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_A);
        cluster.replica = (node, call) -> NOTHING_THERE;
        cluster.unresponsiveMemDs.clear();
        Client first = cluster.start(calling(EVENTUAL_GET));
        cluster.advance(RouterLimits.DEFAULT.readMillis() + 1_000);
        assertDone(first);
        cluster.sent.clear();
        Client second = cluster.start(calling(EVENTUAL_GET));
        cluster.advance(10);
        assertDone(second);
        assertThat(cluster.called()).containsExactly(NODE_B);
        cluster.advance(RouterLimits.DEFAULT.suspicionMillis());
        cluster.sent.clear();
        for (int i = 0; i < 3; i++) {
            cluster.start(calling(EVENTUAL_GET));
        }
        cluster.advance(RouterLimits.DEFAULT.memDsMillis() + 50);
        assertThat(cluster.called()).containsExactly(NODE_A, NODE_B, NODE_B);
    }

    @Test
    void aCacheThatMissedAMembershipChangeIsCorrected() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        cluster.tables(entry("orders", 7, 2));
        cluster.routes(route(GROUP, NODE_C, 6), route(GROUP + 1, NODE_C, 6));
        cluster.replica =
                (node, call) ->
                        call.group().value() == groupOf(KEY) && node.equals(NODE_C)
                                ? WRITTEN
                                : new NotHere();
        assertDone(cluster.start(calling(WRITE)));
        cluster.sent.clear();
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).containsExactly(NODE_C);
    }

    @Test
    void aTableThatWasRecreatedUnderItsNameIsFoundByTheFirstRequest() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        cluster.tables(entry("orders", 8, 1));
        cluster.replica = (node, call) -> call.group().value() == 800 ? WRITTEN : new NotHere();
        assertDone(cluster.start(calling(WRITE)));
    }

    @Test
    void aTableThatIsNoMoreIsNotFoundByTheFirstRequest() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        cluster.tables();
        cluster.replica = (node, call) -> new NotHere();
        assertThat(cluster.start(calling(WRITE)).error())
                .isEqualTo(new ApiError.ResourceNotFound("no table"));
    }

    @Test
    void aRequestThatWroteIsNotStartedAgain() {
        cluster.tables(entry("orders", 7, 1), entry("stable", 9, 1));
        cluster.replica = (node, call) -> call.group().value() == 900 ? WRITTEN : new NotHere();
        TableDescriptor gone = active("gone", 6, 1);
        List<String> starts = new ArrayList<>();
        Client client =
                cluster.start(context -> {
                    starts.add("start");
                    context.call(
                            active("stable", 9, 1),
                            KEY,
                            WRITE,
                            first ->
                                    context.call(gone, KEY, WRITE, second -> end(context, second)));
                });
        assertThat(client.error()).isEqualTo(RouterErrors.NO_SUCH_TABLE);
        assertThat(outcomes)
                .containsExactly(new Outcome.Failed<>(RouterErrors.NO_SUCH_TABLE, true));
        assertThat(starts).hasSize(1);
    }

    @Test
    void aRequestIsStartedAgainOnceAndAfterAllItsCallsAreAnswered() {
        cluster.tables(entry("stable", 9, 1));
        cluster.routes(route(900, NODE_B, 1));
        cluster.unresponsive.add(NODE_B);
        List<String> events = new ArrayList<>();
        Client client =
                cluster.start(context -> {
                    events.add("start");
                    context.call(active("stable", 9, 1), KEY, WRITE, end -> end(context, end));
                    context.call(active("gone", 6, 1), KEY, WRITE, end -> end(context, end));
                });
        assertThat(client.end()).isNull();
        assertThat(events).as("a write is in flight").containsExactly("start");
        cluster.disconnect(NODE_B);
        assertThat(client.error()).isIn(RouterErrors.OUTCOME_UNKNOWN, RouterErrors.NO_SUCH_TABLE);
        assertThat(events).containsExactly("start");
    }
}
