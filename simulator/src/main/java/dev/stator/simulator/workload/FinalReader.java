package dev.stator.simulator.workload;

import dev.stator.api.shapes.GetItemResponse;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.ObservedItem;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Reads every item that clients contended for, and then every table, after the clients have
 * stopped.
 */
public final class FinalReader {
    private final Workload workload;
    private final Connection connection;
    private final Deque<ItemKey> items = new ArrayDeque<>();
    private final Deque<SimulatedTable> tables = new ArrayDeque<>();
    private boolean done;

    FinalReader(Workload workload) {
        this.workload = workload;
        this.connection = new Connection(workload, workload.cluster().simulation().split(), 0);
        items.addAll(workload.keys().allUsed());
        items.addAll(workload.flooded());
        items.addAll(workload.transacted());
        tables.addAll(workload.tables());
    }

    void start() {
        ItemKey key = items.poll();
        if (key != null) {
            read(key);
            return;
        }
        SimulatedTable table = tables.poll();
        if (table == null) {
            done = true;
            return;
        }
        RangeReader scan = RangeReader.everything(workload, connection, table);
        scan.start(() -> {
            if (scan.complete()) {
                start();
            }
        });
    }

    private void read(ItemKey key) {
        long calledNanos = workload.cluster().simulation().nowNanos();
        connection.send(
                "read",
                ApiCalls.get(key, workload.consistencyAsked()),
                result -> {
                    if (result instanceof Connection.Result.Served(GetItemResponse response)) {
                        ObservedItem seen = workload.sawConsistently(key, response, calledNanos);
                        take(key, seen.image(), calledNanos);
                        start();
                    }
                });
    }

    private void take(ItemKey key, ItemImage image, long calledNanos) {
        ItemOperation read =
                new ItemOperation(
                        workload.newNumber(),
                        new ItemCall.Read(),
                        new ItemOutcome.Seen(image),
                        calledNanos,
                        workload.cluster().simulation().nowNanos());
        if (!workload.flooded().contains(key)) {
            workload.checkers().history().add(key, read);
        }
        if (KeyChooser.isCounter(key)) {
            workload.checkers().acknowledged().finalCount(key, image.count().orElse(0));
        }
    }

    /** Returns whether everything was read. It stays false if a read has failed. */
    public boolean done() {
        return done;
    }
}
