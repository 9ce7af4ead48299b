package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.GotVersion;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a router reads for an answer takes memory of its requester. */
class AnswerMemoryTest {
    private static final PlacementKey KEY = PlacementKey.of(new AttributeValue.S("a"));
    private static final PartitionRequest.Get GET =
            new PartitionRequest.Get(KEY, true, Optional.empty());
    private static final Got LARGE = new Got(Optional.of(Item.EMPTY), 400_000);

    private final LittleCluster cluster = new LittleCluster();
    private final List<Outcome<?>> outcomes = new ArrayList<>();

    private void get(OperationContext context) {
        context.findTable(
                "orders", table -> context.call(table.orElseThrow(), KEY, GET, outcomes::add));
    }

    @Test
    void anItemForWhichThereIsNoMemoryIsDropped() {
        cluster.tables(entry("orders", 7, 1));
        cluster.routes(route(700, NODE_B, 5));
        cluster.replica = (_, _) -> LARGE;

        for (long availableBytes : List.of(400_000L, 399_999L)) {
            cluster.startOnly(this::get).availableBytes = availableBytes;
            cluster.settle();
        }

        assertThat(outcomes)
                .containsExactly(
                        new Outcome.Served<>(LARGE),
                        new Outcome.Failed<>(Overload.MEMORY.error(), true));
    }

    @Test
    void aReadTransactionForWhichThereIsNoMemoryFails() {
        cluster.tables(entry("orders", 7, 1));
        cluster.routes(route(700, NODE_B, 5));
        cluster.replica = (_, _) -> new GotVersion(Optional.of(Item.EMPTY), true, 400_000, 1);
        List<ReadOutcome> read = new ArrayList<>();

        for (long availableBytes : List.of(400_000L, 399_999L)) {
            cluster.startOnly(context ->
                            context.findTable(
                                    "orders",
                                    table -> {
                                        var one =
                                                new ReadTransaction.Read(
                                                        table.orElseThrow(), KEY, Optional.empty());
                                        context.read(new ReadTransaction(List.of(one)), read::add);
                                    }))
                            .availableBytes =
                    availableBytes;
            cluster.settle();
        }

        assertThat(read.getFirst()).isInstanceOf(ReadOutcome.Succeeded.class);
        assertThat(read.getLast()).isEqualTo(new ReadOutcome.Failed(Overload.MEMORY.error()));
    }
}
