package dev.stator.simulator.workload;

import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.Item;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.router.operations.ApiRequest;
import dev.stator.simulator.check.ReferenceSearch;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Writes and searches a table with vector indexes, and creates and deletes one more. At the end, it
 * compares searches with brute force over the table.
 */
public final class VectorClient {
    static final String TABLE = "documents";

    private static final long MILLIS = 1_000_000;
    private static final long SETTLE_NANOS_MAX = 60_000 * MILLIS;
    private static final int KEPT_INDEXES = 2;

    /** One search can return this many items. */
    private static final int ITEMS = 90;

    private final Workload workload;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Connection connection;

    /** No two indexes have the same name. */
    private int nextIndex;

    private int inFlight;
    private Optional<String> difference = Optional.of("the table cannot be read");

    /** Requests the creation of the client's table. */
    public VectorClient(Workload workload) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.random = simulation.split();
        this.connection = Connection.balanced(workload, random);
        this.nextIndex = KEPT_INDEXES + random.nextInt(Embeddings.KINDS);
        workload.checkers().searches().turnOn();
        workload.createOwn(TABLE, creation());
    }

    /** Before an upgrade the table has no index, and the client asks until it gets them. */
    private ApiRequest creation() {
        return workload.cluster().versions().isUpgrade()
                ? TableCreation.request(TABLE, true, false)
                : Embeddings.tableCreation(TABLE, nextIndex - KEPT_INDEXES);
    }

    public boolean isBusy() {
        return inFlight > 0;
    }

    public void start() {
        for (int i = 0; i < 2; i++) {
            repeat(100, this::write);
            repeat(100, this::searchAny);
        }
        repeat(5_000, this::changeIndexes);
    }

    private void repeat(int pauseMillisMax, Consumer<Runnable> action) {
        simulation.after(
                random.nextLong(pauseMillisMax * MILLIS),
                () -> {
                    if (workload.isRunning()) {
                        inFlight++;
                        action.accept(() -> {
                            inFlight--;
                            repeat(pauseMillisMax, action);
                        });
                    }
                });
    }

    /** Items with high numbers are seldom written. */
    private void write(Runnable then) {
        int number = random.nextInt(1 + random.nextInt(ITEMS));
        OptionalLong token = OptionalLong.of(workload.newToken());
        ItemCall call =
                switch (random.nextInt(8)) {
                    case 0 -> new ItemCall.Delete(Guard.NONE);
                    case 1 -> new ItemCall.Update(token, OptionalLong.empty(), Guard.NONE);
                    default ->
                            new ItemCall.Put(ItemImage.of(token, OptionalLong.empty()), Guard.NONE);
                };
        ApiCalls.Write write =
                workload.newWrite(new ItemKey(TABLE, "p" + number / 3, "s" + number), call);
        new Connection(workload, random, number)
                .send(
                        "vector write",
                        Embeddings.addedTo(ApiCalls.write(write, ReturnValue.NONE, 0)),
                        _ -> then.run());
    }

    private List<SecondaryIndex.Global> indexes() {
        return workload.cluster()
                .findTable(TABLE)
                .map(table -> table.schema().vectorIndexes())
                .orElse(List.of());
    }

    private void changeIndexes(Runnable then) {
        List<SecondaryIndex.Global> indexes = indexes();
        connection.send(
                "change indexes",
                indexes.size() > KEPT_INDEXES
                        ? Embeddings.indexDeletion(TABLE, indexes.getLast().name())
                        : Embeddings.indexCreation(TABLE, nextIndex++),
                _ -> then.run());
    }

    private void searchAny(Runnable then) {
        List<SecondaryIndex.Global> indexes = indexes();
        if (indexes.isEmpty()) {
            then.run();
        } else {
            search(
                    TABLE,
                    Embeddings.anySearch(indexes.get(random.nextInt(indexes.size())), random),
                    _ -> then.run());
        }
    }

    private void search(
            String table, ReferenceSearch search, Consumer<Optional<SearchVectorsResponse>> then) {
        var checked = workload.checkers().searches().calling(search).andThen(then);
        connection.send(
                "search",
                search.request(table),
                result -> {
                    if (result instanceof Connection.Result.Served(SearchVectorsResponse answer)) {
                        simulation.happened(RareEvent.VECTORS_SEARCHED);
                        checked.accept(Optional.of(answer));
                    } else {
                        checked.accept(Optional.empty());
                    }
                });
    }

    /** Runs the simulation until searches agree with the table, or the timeout passes. */
    public void checkAtRest() {
        scan();
        simulation.runUntil(() -> difference.isEmpty(), SETTLE_NANOS_MAX);
        difference
                .filter(_ -> !simulation.stopped())
                .ifPresent(workload.checkers().searches()::violated);
    }

    private void scan() {
        connection.send(
                "scan",
                ApiCalls.scanOf(TABLE, new ApiCalls.Paging(true, ITEMS + 1, Optional.empty())),
                result -> {
                    if (result instanceof Connection.Result.Served(ScanResponse all)
                            && all.lastEvaluatedKey().isEmpty()) {
                        compare(TABLE, all.items().orElseThrow(), this::compared);
                    } else {
                        compared(difference);
                    }
                });
    }

    private void compared(Optional<String> error) {
        difference = error;
        error.ifPresent(_ -> simulation.after(100 * MILLIS, this::scan));
    }

    /** Searches all indexes of a table with these items, and gives the first error. */
    void compare(String table, List<Item> items, Consumer<Optional<String>> then) {
        workload.cluster()
                .findTable(table)
                .ifPresentOrElse(
                        found ->
                                compare(
                                        table,
                                        Embeddings.searchesOf(found).iterator(),
                                        items,
                                        then),
                        () -> then.accept(Optional.of(table + " is not known")));
    }

    private void compare(
            String table,
            Iterator<ReferenceSearch> left,
            List<Item> items,
            Consumer<Optional<String>> then) {
        if (!left.hasNext()) {
            then.accept(Optional.empty());
            return;
        }
        ReferenceSearch search = left.next();
        search(
                table,
                search,
                answer -> {
                    Optional<String> error =
                            answer.isPresent()
                                    ? search.errorOf(answer.get(), items)
                                    : Optional.of(search + " fails");
                    if (error.isPresent()) {
                        then.accept(error);
                    } else {
                        compare(table, left, items, then);
                    }
                });
    }
}
