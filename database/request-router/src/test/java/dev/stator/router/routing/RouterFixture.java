package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.entry;
import static dev.stator.protocol.tables.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.NotLeader;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.routing.LittleCluster.Client;
import dev.stator.router.routing.LittleCluster.End;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The cluster, the requests and the operation that the tests of the router share. */
abstract class RouterFixture {
    static final PlacementKey KEY = PlacementKey.of(new AttributeValue.S("a"));
    static final PartitionRequest<?> WRITE =
            new PartitionRequest.Write(
                    KEY,
                    new PartitionRequest.Change.Delete(),
                    Optional.empty(),
                    false,
                    false,
                    false);
    static final PartitionRequest<?> STRONG_GET =
            new PartitionRequest.Get(KEY, true, Optional.empty());
    static final PartitionRequest<?> EVENTUAL_GET =
            new PartitionRequest.Get(KEY, false, Optional.empty());
    static final Written WRITTEN = new Written(Optional.empty(), Optional.empty(), 0, 0);
    static final Got NOTHING_THERE = new Got(Optional.empty(), 0);

    LittleCluster cluster = new LittleCluster();
    final List<Outcome<?>> outcomes = new ArrayList<>();

    /** The group of the only partition of the table of the tests. */
    static final long GROUP = 700;

    void tableLedBy(NodeId leader) {
        cluster.tables(entry("orders", 7, 1));
        cluster.routes(route(GROUP, leader, 5));
    }

    static LittleCluster.Replica leaderAt(NodeId leader, PartitionResponse response) {
        return (node, call) -> node.equals(leader) ? response : new NotLeader(Optional.of(leader));
    }

    /** Returns an operation that makes one call and ends with the outcome of that call. */
    Consumer<OperationContext> calling(PartitionRequest<?> request) {
        return context ->
                context.findTable(
                        "orders",
                        table -> {
                            if (table.isEmpty()) {
                                context.fail(new ApiError.ResourceNotFound("no table"));
                            } else {
                                context.call(
                                        table.get(),
                                        KEY,
                                        request,
                                        outcome -> end(context, outcome));
                            }
                        });
    }

    void end(OperationContext context, Outcome<?> outcome) {
        outcomes.add(outcome);
        switch (outcome) {
            case Outcome.Served<?> _ -> context.answer(LittleCluster.DONE);
            case Outcome.Failed(ApiError error, boolean _) -> context.fail(error);
        }
    }

    static void assertDone(Client client) {
        assertThat(client.end()).isEqualTo(new End.Answered(LittleCluster.DONE));
    }

    /** Returns the key's group in a table with two partitions. */
    static long groupOf(PlacementKey key) {
        return KeyRange.splitEvenly(2).get(0).contains(key) ? GROUP : GROUP + 1;
    }
}
