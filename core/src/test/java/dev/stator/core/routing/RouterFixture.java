package dev.stator.core.routing;

import static dev.stator.core.metadata.SampleTables.entry;
import static dev.stator.core.metadata.SampleTables.route;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.operations.context.OperationContext;
import dev.stator.core.operations.context.OperationContext.Outcome;
import dev.stator.core.routing.LittleCluster.Client;
import dev.stator.core.routing.LittleCluster.End;
import dev.stator.core.wire.PartitionRequest;
import dev.stator.core.wire.PartitionResponse;
import dev.stator.core.wire.PartitionResponse.Got;
import dev.stator.core.wire.PartitionResponse.NotLeader;
import dev.stator.core.wire.PartitionResponse.Written;
import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.NodeId;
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
