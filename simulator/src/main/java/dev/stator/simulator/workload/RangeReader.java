package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.QueryResponse;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.model.Item;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.ItemOperation;
import dev.stator.model.history.ItemOutcome;
import dev.stator.model.history.ObservedItem;
import dev.stator.model.history.WorkloadItems;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.check.AcknowledgedWriteChecker;
import dev.stator.simulator.check.Checkers;
import dev.stator.simulator.engine.RareEvent;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Reads all pages of a Query or Scan. The checkers treat a consistent one as a read of every item
 * in its range, including those that it did not return.
 */
final class RangeReader {
    private static final int PAGE_ITEMS_MAX = 60;

    private final Workload workload;
    private final Connection connection;
    private final SimulatedTable table;

    /** Empty for a scan of the whole table. */
    private final String partition;

    private final boolean forward;
    private final boolean consistent;
    private final int pageItems;
    private final SequencedMap<ItemKey, ObservedItem> seen = new TreeMap<>();
    private final long calledNanos;
    private boolean complete;
    private Runnable then = () -> {};

    private RangeReader(
            Workload workload,
            Connection connection,
            SimulatedTable table,
            String partition,
            SplittableRandom random) {
        this.workload = workload;
        this.connection = connection;
        this.table = table;
        this.partition = partition;
        this.forward = random.nextBoolean();
        this.consistent = random.nextInt(4) != 0;
        this.pageItems = 1 + random.nextInt(PAGE_ITEMS_MAX);
        this.calledNanos = workload.cluster().simulation().nowNanos();
    }

    private RangeReader(Workload workload, Connection connection, SimulatedTable table) {
        this.workload = workload;
        this.connection = connection;
        this.table = table;
        this.partition = "";
        this.forward = true;
        this.consistent = true;
        this.pageItems = PAGE_ITEMS_MAX;
        this.calledNanos = workload.cluster().simulation().nowNanos();
    }

    static RangeReader query(
            Workload workload,
            Connection connection,
            SimulatedTable table,
            SplittableRandom random) {
        return new RangeReader(workload, connection, table, workload.keys().collection(), random);
    }

    static RangeReader scan(
            Workload workload,
            Connection connection,
            SimulatedTable table,
            SplittableRandom random) {
        return new RangeReader(workload, connection, table, "", random);
    }

    /** A consistent scan of the whole table. */
    static RangeReader everything(Workload workload, Connection connection, SimulatedTable table) {
        return new RangeReader(workload, connection, table);
    }

    /** Reads page after page, until the last one or until one fails. */
    void start(Runnable whenDone) {
        then = whenDone;
        readPage(Optional.empty());
    }

    boolean complete() {
        return complete;
    }

    private void readPage(Optional<Item> startKey) {
        boolean asked = consistent && workload.consistencyAsked();
        ApiCalls.Paging paging = new ApiCalls.Paging(asked, pageItems, startKey);
        ApiRequest request =
                partition.isEmpty()
                        ? ApiCalls.scan(table, paging)
                        : ApiCalls.query(table.name(), partition, forward, paging);
        connection.send(
                partition.isEmpty() ? "scan" : "query",
                request,
                result -> {
                    if (result instanceof Connection.Result.Served(ApiResponse response)) {
                        take(response);
                    } else {
                        then.run();
                    }
                });
    }

    private void take(ApiResponse response) {
        Optional<List<Item>> items;
        Optional<Item> last;
        switch (response) {
            case QueryResponse page -> {
                items = page.items();
                last = page.lastEvaluatedKey();
            }
            case ScanResponse page -> {
                items = page.items();
                last = page.lastEvaluatedKey();
            }
            default -> throw new IllegalArgumentException("not to a range read: " + response);
        }
        for (Item item : items.orElse(List.of())) {
            ItemKey key = WorkloadItems.key(table.name(), item);
            workload.checkers().origin().seen(key, item);
            ObservedItem before = seen.put(key, ObservedItem.of(item));
            if (before != null) {
                workload.checkers().unexpectedAnswer("a range read", key + " twice");
            }
            if (!partition.isEmpty() && !key.partition().equals(partition)) {
                workload.checkers().unexpectedAnswer("a query of " + partition, key.toString());
            }
        }
        if (last.isPresent()) {
            workload.cluster().simulation().happened(RareEvent.PAGE_CONTINUED);
            readPage(last);
        } else {
            complete = true;
            check();
            then.run();
        }
    }

    private void check() {
        if (!consistent) {
            seen.forEach((key, observed) ->
                    workload.checkers()
                            .eventual()
                            .read(key, table.storeKey(key), observed, calledNanos));
            return;
        }
        Checkers checkers = workload.checkers();
        long now = workload.cluster().simulation().nowNanos();
        List<ItemKey> contended = workload.keys().used(table, partition);
        for (ItemKey key : contended) {
            ObservedItem observed = seen.getOrDefault(key, ObservedItem.ABSENT);
            workload.sawConsistently(key, observed, calledNanos);
            checkers.history()
                    .add(
                            key,
                            new ItemOperation(
                                    workload.newNumber(),
                                    new ItemCall.Read(),
                                    new ItemOutcome.Seen(observed.image()),
                                    calledNanos,
                                    now));
        }
        seen.forEach((key, observed) -> {
            if (!contended.contains(key)) {
                workload.sawConsistently(key, observed, calledNanos);
                checkers.acknowledged().seen(key, observed.image(), calledNanos, now);
            }
        });
        checkers.acknowledged()
                .seenOnly(
                        new AcknowledgedWriteChecker.SeenItems(
                                table.name(),
                                partition.isEmpty() ? Optional.empty() : Optional.of(partition),
                                seen.sequencedKeySet()),
                        calledNanos);
    }
}
