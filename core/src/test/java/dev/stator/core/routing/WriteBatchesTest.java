package dev.stator.core.routing;

import static dev.stator.core.metadata.SampleTables.NODE_A;
import static dev.stator.core.metadata.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.admission.Throttling;
import dev.stator.core.operations.context.OperationContext.Outcome;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.Message.PartitionCall;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionRequest.Write;
import dev.stator.core.wire.PartitionRequest.WriteBatch;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.PartitionResponse.BatchAnswered;
import dev.stator.core.wire.ThrottlingMode;
import dev.stator.core.wire.ThrottlingSetting;
import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WriteBatchesTest extends RouterFixture {
    private List<Write> writes =
            Stream.of("a", "b", "c")
                    .map(pk ->
                            Write.blind(
                                    PlacementKey.of(new AttributeValue.S(pk)),
                                    new PartitionRequest.Change.Delete()))
                    .toList();
    private static final Outcome<?> DONE = new Outcome.Served<>(WRITTEN);
    private static final Outcome<?> UNKNOWN = new Outcome.Failed<>(Failures.OUTCOME_UNKNOWN, false);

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
                                context.together(() -> {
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
}
