package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.NODE_C;
import static dev.stator.protocol.tables.SampleTables.active;
import static dev.stator.protocol.tables.SampleTables.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse.Page;
import dev.stator.protocol.items.PartitionResponse.Unavailable;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.routing.LittleCluster.Client;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Tests where a router sends calls, and what it guarantees to the operations that it runs. */
class RouterTest extends RouterFixture {
    @Test
    void whatDoesNotAnswerTheRequestFailsIt() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        Client client = cluster.start(calling(STRONG_GET));
        assertThat(client.error()).isEqualTo(RouterErrors.INTERNAL);
    }

    @Test
    void aWriteGoesToTheLeader() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        assertDone(cluster.start(calling(WRITE)));
        assertThat(cluster.called()).containsExactly(NODE_B);
        assertThat(outcomes).containsExactly(new Outcome.Served<>(WRITTEN));
        assertThat(cluster.requestsInFlight()).isZero();
    }

    @Test
    void anEventualReadGoesToTheOwnZoneAndThenToTheOthers() {
        tableLedBy(NODE_B);
        cluster.replica = (node, call) -> NOTHING_THERE;
        assertDone(cluster.start(calling(EVENTUAL_GET)));
        assertThat(cluster.called()).containsExactly(NODE_A);
        cluster.sent.clear();
        cluster.replica =
                (node, call) -> node.equals(NODE_C) ? NOTHING_THERE : new Unavailable("behind");
        assertDone(cluster.start(calling(EVENTUAL_GET)));
        assertThat(cluster.called()).containsExactly(NODE_A, NODE_B, NODE_C);
    }

    @Test
    void whereAllNodesAreInOneProcessAnEventualReadGoesToTheLeaderAndThenToTheOthers() {
        cluster = LittleCluster.inOneProcess();
        tableLedBy(NODE_B);
        cluster.replica = (node, call) -> NOTHING_THERE;
        assertDone(cluster.start(calling(EVENTUAL_GET)));
        assertThat(cluster.called()).containsExactly(NODE_B);
        cluster.sent.clear();
        cluster.replica =
                (node, call) -> node.equals(NODE_C) ? NOTHING_THERE : new Unavailable("behind");
        assertDone(cluster.start(calling(EVENTUAL_GET)));
        assertThat(cluster.called()).containsExactly(NODE_B, NODE_A, NODE_C);
    }

    private static PartitionRequest.Range scan(KeyRange range, boolean forward) {
        return new PartitionRequest.Range(
                range,
                forward,
                true,
                Optional.empty(),
                Optional.empty(),
                new PageBounds(10, 1_000),
                false,
                List.of("pk"));
    }

    /** Reads a range partition by partition, and returns the groups that were called. */
    private List<Long> groupsOfScan(KeyRange range, boolean forward) {
        List<Long> groups = new ArrayList<>();
        cluster.replica =
                (node, call) -> {
                    groups.add(call.group().value());
                    return new Page(List.of(), 0, 0, 0, Optional.empty());
                };
        TableDescriptor table = active("orders", 7, 4);
        BiConsumer<OperationContext, KeyRange> step =
                new BiConsumer<>() {
                    @Override
                    public void accept(OperationContext context, KeyRange rest) {
                        context.callRange(
                                table,
                                table.id(),
                                scan(rest, forward),
                                PageUnits.begin(table, false),
                                outcome -> next(context, rest, outcome));
                    }

                    private void next(OperationContext context, KeyRange rest, RangeOutcome o) {
                        RangeOutcome.Served served = (RangeOutcome.Served) o;
                        if (served.continueAt().isEmpty()) {
                            context.answer(LittleCluster.DONE);
                            return;
                        }
                        PlacementKey at = served.continueAt().get();
                        accept(
                                context,
                                forward
                                        ? new KeyRange(at, rest.to())
                                        : new KeyRange(rest.from(), at));
                    }
                };
        assertDone(cluster.start(context -> step.accept(context, range)));
        return groups;
    }

    @Test
    void aRangeIsReadPartitionByPartitionInBothDirections() {
        cluster.tables(entry("orders", 7, 4));
        List<KeyRange> ranges = KeyRange.splitEvenly(4);
        assertThat(groupsOfScan(KeyRange.ALL, true)).containsExactly(700L, 701L, 702L, 703L);
        assertThat(groupsOfScan(KeyRange.ALL, false)).containsExactly(703L, 702L, 701L, 700L);
        KeyRange middle = new KeyRange(ranges.get(1).from(), ranges.get(2).to());
        assertThat(groupsOfScan(middle, true)).containsExactly(701L, 702L);
        assertThat(groupsOfScan(middle, false)).containsExactly(702L, 701L);
        KeyRange across = new KeyRange(ranges.get(0).from().next(), ranges.get(1).from().next());
        assertThat(groupsOfScan(across, true)).containsExactly(700L, 701L);
        assertThat(groupsOfScan(across, false)).containsExactly(701L, 700L);
        KeyRange nothing = new KeyRange(KEY, KEY);
        assertThat(groupsOfScan(nothing, true)).isEmpty();
    }

    @Test
    void whatAnOperationRefusesIsTheAnswer() {
        ApiError error = new ApiError.Validation("no");
        assertThat(
                        cluster.start(
                                        context -> {
                                            throw new ApiException(error);
                                        })
                                .error())
                .isEqualTo(error);
        tableLedBy(NODE_B);
        Client later =
                cluster.start(context ->
                        context.findTable(
                                "orders",
                                table -> {
                                    throw new ApiException(error);
                                }));
        assertThat(later.error()).isEqualTo(error);
    }

    @Test
    void aMistakeInAnOperationFailsItsRequestAndNoOther() {
        cluster.unresponsive.addAll(List.of(NODE_A, NODE_B, NODE_C));
        Client other = cluster.start(context -> context.findTable("orders", _ -> {}));
        RuntimeException mistake = new IllegalStateException("a mistake");
        assertThatThrownBy(() ->
                        cluster.start(_ -> {
                            throw mistake;
                        }))
                .isSameAs(mistake);
        assertThat(cluster.requestsInFlight()).isEqualTo(1);
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis());
        assertThat(other.error()).isEqualTo(RouterErrors.NO_METADATA);
    }

    @Test
    void anOperationIsNeverCalledFromWithinItsQuestion() {
        tableLedBy(NODE_B);
        cluster.replica = leaderAt(NODE_B, WRITTEN);
        cluster.start(calling(WRITE));
        List<String> events = new ArrayList<>();
        cluster.start(context -> {
            context.findTable("orders", table -> events.add("answer"));
            events.add("asked");
        });
        assertThat(events).containsExactly("asked", "answer");
    }

    @Test
    void anOperationThatForgetsToEndIsEnded() {
        Client client =
                cluster.start(context -> assertThat(context.accountId()).isEqualTo(ACCOUNT));
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 10);
        assertThat(client.error()).isEqualTo(RouterErrors.NO_ANSWER_IN_TIME);
    }

    @Test
    void anAnswerAfterTheEndIsNotDelivered() {
        tableLedBy(NODE_B);
        cluster.unresponsive.add(NODE_B);
        Client client =
                cluster.start(context -> {
                    context.call(
                            active("orders", 7, 1), KEY, WRITE, outcome -> outcomes.add(outcome));
                    context.answer(LittleCluster.DONE);
                });
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 10);
        assertDone(client);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aContextTellsWhoAsksAndWhen() {
        cluster.start(context -> {
            assertThat(context.accountId()).isEqualTo(ACCOUNT);
            assertThat(context.arrivedAtMillis()).isEqualTo(LittleCluster.WALL_MILLIS);
            assertThat(context.region()).isEqualTo("eu-west-1");
            assertThat(List.of("eu-west-1", "local", "us-east-1"))
                    .filteredOn(context::isOwnRegion)
                    .containsExactly("eu-west-1", "local");
            context.answer(LittleCluster.DONE);
        });
    }

    @Test
    void callsCarryTheGroupOfTheKey() {
        cluster.tables(entry("orders", 7, 2));
        List<PartitionCall> calls = new ArrayList<>();
        cluster.replica =
                (node, call) -> {
                    calls.add(call);
                    return WRITTEN;
                };
        cluster.start(calling(WRITE));
        assertThat(calls).hasSize(1);
        assertThat(calls.getFirst().group().value()).isEqualTo(groupOf(KEY));
        assertThat(calls.getFirst().request()).isEqualTo(WRITE);
    }

    /** No request may ever meet the items of a transaction whose coordinator has died. */
    @Test
    void aRouterWithoutRequestsLooksForTransactionsThatStandStill() {
        cluster.advance(9_000);
        assertThat(cluster.asks()).isZero();
        cluster.advance(2_000);
        assertThat(cluster.asks()).isPositive();
    }
}
