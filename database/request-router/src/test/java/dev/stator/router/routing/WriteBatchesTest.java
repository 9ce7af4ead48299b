package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionRequest.WriteBatch;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.BatchAnswered;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.router.operations.context.OperationContext.Outcome;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteBatchesTest extends RouterFixture {
    private List<Write> writes =
            Stream.of("a", "b", "c")
                    .map(pk ->
                            Write.blind(
                                    PlacementKey.of(new AttributeValue.S(pk)),
                                    new PartitionRequest.Change.Delete()))
                    .toList();
    private static final Outcome<?> DONE = new Outcome.Served<>(WRITTEN);
    private static final Outcome<?> UNKNOWN =
            new Outcome.Failed<>(RouterErrors.OUTCOME_UNKNOWN, false);

    private final Map<Integer, Outcome<?>> ends = new TreeMap<>();

    @BeforeEach
    void learnTheRoute() {
        tableLedBy(NODE_A);
        cluster.replica = leaderAt(NODE_A, WRITTEN);
        assertDone(cluster.start(calling(WRITE)));
        cluster.sent.clear();
    }

    private void writeAll() {
        cluster.start(context ->
                context.findTable(
                        "orders",
                        table ->
                                context.batchCalls(() -> {
                                    for (Write write : writes) {
                                        context.call(
                                                table.orElseThrow(),
                                                write.key(),
                                                write,
                                                outcome -> {
                                                    assertThat(
                                                                    ends.put(
                                                                            writes.indexOf(write),
                                                                            outcome))
                                                            .isNull();
                                                    if (ends.size() == writes.size()) {
                                                        context.answer(LittleCluster.DONE);
                                                    }
                                                });
                                    }
                                })));
    }

    private List<Object> requests() {
        return cluster.sent.stream()
                .<Object>flatMap(envelope ->
                        envelope.message() instanceof PartitionCall call
                                ? Stream.of(call.request())
                                : Stream.empty())
                .toList();
    }

    @Test
    void theWritesOfAPartitionShareACallThatFollowsTheLeader() {
        cluster.replica = leaderAt(NODE_B, new BatchAnswered(Collections.nCopies(3, WRITTEN)));
        writeAll();

        assertThat(requests()).containsExactly(new WriteBatch(writes), new WriteBatch(writes));
        assertThat(ends.values()).containsExactly(DONE, DONE, DONE);
    }

    @Test
    void onlyAWriteThatWasCertainlyNotDoneIsSentAgain() {
        var answers =
                new BatchAnswered(
                        List.of(
                                WRITTEN,
                                new PartitionResponse.Indeterminate(),
                                new PartitionResponse.Unavailable("busy")));
        cluster.replica = (_, call) -> call.request() instanceof WriteBatch ? answers : WRITTEN;
        writeAll();

        assertThat(requests()).containsExactly(new WriteBatch(writes), writes.getLast());
        assertThat(ends.values()).containsExactly(DONE, UNKNOWN, DONE);
    }

    @Test
    void withoutAnAnswerTheOutcomeOfEachWriteIsUnknown() {
        cluster.replica = (_, _) -> null;
        writeAll();
        cluster.advance(RouterLimits.DEFAULT.deadlineMillis() + 100);

        assertThat(requests()).containsExactly(new WriteBatch(writes));
        assertThat(ends.values()).containsExactly(UNKNOWN, UNKNOWN, UNKNOWN);
    }

    @Test
    void aWriteWhoseAnswerHoldsAnItemTravelsAlone() {
        writes =
                writes.stream()
                        .map(write ->
                                new Write(
                                        write.key(),
                                        write.change(),
                                        Optional.empty(),
                                        true,
                                        false,
                                        false))
                        .toList();
        writeAll();

        assertThat(requests()).isEqualTo(writes);
    }

    @Test
    void olderNodesGetPlainWrites() {
        cluster.featureLevel = FeatureLevel.WRITE_BATCHES - 1;
        writeAll();

        assertThat(requests()).isEqualTo(writes.stream().map(Write::notBlind).toList());
    }

    @Test
    void aTableWhoseThrottlingIsReportedIsChargedByTheFormerSize() {
        cluster.throttling = Throttling.of(ThrottlingMode.REPORT, ThrottlingSetting.DEFAULT);
        cluster.replica = (_, _) -> new BatchAnswered(Collections.nCopies(3, WRITTEN));
        writeAll();

        assertThat(requests())
                .containsExactly(new WriteBatch(writes.stream().map(Write::notBlind).toList()));
    }

    @ParameterizedTest
    @CsvSource({"PUT, 2", "LOAD, 2", "REPLICATED, 2", "UPDATE, 1"})
    void aCallEndsAtItsBytesAndTheNextOneTakesTheRest(String kind, int writesOfFirstCall) {
        Item item = Item.of(Map.of("s", new AttributeValue.S("x".repeat(100 << 10))));
        var version = new VersionedItem(KEY, new Version(1, "west", false), Optional.of(item), 0);
        var nothing =
                new UpdateExpression(
                        UpdateExpression.Origin.EXPRESSION,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of());
        PartitionRequest.Change change =
                switch (kind) {
                    case "PUT" -> new PartitionRequest.Change.Put(item);
                    case "LOAD" -> new PartitionRequest.Change.Load(item);
                    case "UPDATE" -> new PartitionRequest.Change.Update(item, nothing);
                    default -> new PartitionRequest.Change.Replicated(version, "peer", 0, false);
                };
        writes =
                writes.stream()
                        .map(it ->
                                new Write(it.key(), change, Optional.empty(), false, false, false))
                        .toList();
        cluster.replica =
                (_, call) ->
                        call.request() instanceof WriteBatch
                                ? new BatchAnswered(List.of(WRITTEN, WRITTEN))
                                : WRITTEN;

        writeAll();

        assertThat(requests()).hasSize(4 - writesOfFirstCall).endsWith(writes.getLast());
        assertThat(ends.values()).containsExactly(DONE, DONE, DONE);
    }

    @Test
    void anAnswerForAnotherNumberOfWritesLeavesAllOpen() {
        cluster.replica = (_, _) -> new BatchAnswered(Collections.nCopies(4, WRITTEN));

        writeAll();

        assertThat(ends.values())
                .hasSize(3)
                .containsOnly(new Outcome.Failed<>(RouterErrors.INTERNAL, false));
    }

    @Test
    void aBatchForACachedTableThatIsGoneStartsAgainOnItsSuccessor() {
        cluster.tables(SampleTables.entry("orders", 8, 1));
        cluster.replica =
                (_, call) ->
                        call.group().value() == GROUP ? new PartitionResponse.NotHere() : WRITTEN;

        writeAll();

        assertThat(requests()).startsWith(new WriteBatch(writes));
        assertThat(ends.values()).containsExactly(DONE, DONE, DONE);
    }
}
