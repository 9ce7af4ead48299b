package dev.stator.simulator.workload;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.Guard;
import dev.stator.model.history.ItemCall;
import dev.stator.model.history.ItemImage;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.engine.RareEvent;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A client that creates a table, writes a few items and reads them, deletes the table, and begins
 * again under the same name. Acknowledged writes must stay as long as the table exists, and nothing
 * of an earlier table may ever be seen in a later one.
 *
 * <pre>
 * CREATING ──ACTIVE──► WRITING ──all written──► SCANNING ──► DELETING ──not found──► CREATING
 * </pre>
 *
 * Each request goes by way of any router. An answer that comes soon means that the work is done:
 * then the client goes on at once, and no router may show an older state.
 */
final class TableClient {
    static final String TABLE = "temporary";
    private static final long MILLIS = 1_000_000;

    /** Auto-admin holds an answer back for twice as long before it may report unfinished work. */
    private static final long SOON_NANOS = 1_500 * MILLIS;

    private static final int ITEMS_MAX = 8;
    private static final int PAGE_ITEMS = 100;

    private final Workload workload;
    private final SplittableRandom random;
    private final Connection connection;
    private final Set<Long> tokens = new HashSet<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private int toWrite;
    private boolean busy;

    /** Whether a request to delete the table may still be in flight, and so delete the next one. */
    private boolean mayDeleteLate;

    /** Whether a request to create the table may still be in flight. */
    private boolean mayCreateLate;

    /**
     * Whether the last change was acknowledged as complete, and no request in flight can undo it.
     */
    private boolean done;

    private long tablesUsed;

    TableClient(Workload workload) {
        this.workload = workload;
        this.random = workload.cluster().simulation().split();
        this.connection = Connection.balanced(workload, random);
    }

    boolean isBusy() {
        return busy;
    }

    long tablesUsed() {
        return tablesUsed;
    }

    void start() {
        later(1_000, this::create);
    }

    /** Does the next thing after a while, unless the workload ends. */
    private void later(int millisMax, Runnable next) {
        busy = false;
        workload.cluster()
                .simulation()
                .after(
                        (1 + random.nextLong(millisMax)) * MILLIS,
                        () -> {
                            if (workload.isRunning()) {
                                busy = true;
                                next.run();
                            }
                        });
    }

    private long now() {
        return workload.cluster().simulation().nowNanos();
    }

    private boolean isDone(Connection.Result result, long calledNanos) {
        return result instanceof Connection.Result.Served
                && now() - calledNanos < SOON_NANOS
                && workload.checkers().guarantees().tablesAreKnown(calledNanos);
    }

    private void create() {
        tokens.clear();
        acknowledged.clear();
        toWrite = 1 + random.nextInt(ITEMS_MAX);
        boolean free = done;
        long calledNanos = now();
        connection.send(
                "create table",
                TableCreation.request(TABLE, random.nextBoolean(), workload.createsStreams()),
                result -> {
                    if (result instanceof Connection.Result.Refused(ApiError error)
                            && (free || !(error instanceof ApiError.ResourceInUse))) {
                        workload.checkers().unexpectedAnswer("create table", error);
                    }
                    mayCreateLate |= result instanceof Connection.Result.Unknown;
                    done = isDone(result, calledNanos) && !mayDeleteLate;
                    if (!done) {
                        later(100, this::awaitActive);
                    } else if (random.nextBoolean()) {
                        awaitActive();
                    } else {
                        active();
                        write();
                    }
                });
    }

    private void active() {
        workload.cluster().simulation().happened(RareEvent.TABLE_CREATED);
    }

    /**
     * Reports an outdated answer if the change was complete. Every router must see such a change.
     */
    private void checkDone(String request, String answer) {
        if (done) {
            workload.checkers().unexpectedAnswer(request, answer + ", though the change was done");
        }
    }

    private void awaitActive() {
        connection.send(
                "describe table",
                new DescribeTableRequest(TABLE),
                result -> {
                    switch (result) {
                        case Connection.Result.Served(DescribeTableRequest.Response response) -> {
                            TableStatus status = response.table().tableStatus();
                            if (status == TableStatus.ACTIVE) {
                                active();
                                later(100, this::write);
                            } else {
                                checkDone("describe table", status.toString());
                                later(200, this::awaitActive);
                            }
                        }
                        case Connection.Result.Refused(ApiError error) -> {
                            if (done) {
                                checkDone("describe table", Descriptions.of(error));
                            }
                            start();
                        }
                        default -> later(200, this::awaitActive);
                    }
                });
    }

    private void write() {
        if (toWrite-- == 0) {
            later(100, this::scan);
            return;
        }
        long token = workload.newToken();
        tokens.add(token);
        ItemImage image = ItemImage.of(OptionalLong.of(token), OptionalLong.empty());
        // The sort key is an ordinary attribute where the table has none.
        ItemKey key = new ItemKey(TABLE, "p" + token, "s");
        ApiCalls.Write write = workload.newWrite(key, new ItemCall.Put(image, Guard.ABSENT));
        connection.send(
                "insert",
                ApiCalls.write(write, ReturnValue.NONE, 0),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        acknowledged.add(token);
                    } else if (result instanceof Connection.Result.ConditionFailed) {
                        workload.checkers()
                                .unexpectedAnswer(
                                        "insert of " + key,
                                        "a failed condition, though nobody else writes it");
                    }
                    checkFound("insert", result);
                    later(50, this::write);
                });
    }

    private void scan() {
        ApiCalls.Paging all =
                new ApiCalls.Paging(workload.consistencyAsked(), PAGE_ITEMS, Optional.empty());
        connection.send(
                "scan",
                ApiCalls.scanOf(TABLE, all),
                result -> {
                    checkFound("scan", result);
                    switch (result) {
                        case Connection.Result.Served(ScanResponse page) -> {
                            check(page);
                            later(500, this::delete);
                        }
                        case Connection.Result.Refused _ -> later(500, this::delete);
                        default -> later(50, this::scan);
                    }
                });
    }

    /** Checks that every router finds a table that was ACTIVE, until it is deleted. */
    private void checkFound(String request, Connection.Result result) {
        if (!mayDeleteLate
                && result instanceof Connection.Result.Refused(ApiError.ResourceNotFound _)
                && workload.checkers().guarantees().tablesAreKnown(now())) {
            workload.checkers().unexpectedAnswer(request, "no such table, though it is ACTIVE");
        }
    }

    private void check(ScanResponse page) {
        Set<Long> seen = new HashSet<>();
        for (Item item : page.items().orElse(List.of())) {
            long token = WorkloadItems.image(item).token().orElse(0);
            seen.add(token);
            workload.checkers().origin().seen(new ItemKey(TABLE, "p" + token, "s"), item);
        }
        for (long token : seen) {
            if (!tokens.contains(token)) {
                workload.checkers()
                        .unexpectedAnswer(
                                "scan of a new table", "v" + token + ", which is of an older one");
            }
        }
        long now = workload.cluster().simulation().nowNanos();
        boolean isComplete =
                page.lastEvaluatedKey().isEmpty()
                        && workload.checkers().guarantees().readsAreCurrent(now);
        for (long token : acknowledged) {
            if (isComplete && !seen.contains(token)) {
                workload.checkers()
                        .unexpectedAnswer(
                                "scan of a table", "all but v" + token + ", which it acknowledged");
            }
        }
    }

    private void delete() {
        done = false;
        long calledNanos = now();
        connection.send(
                "delete table",
                new DeleteTableRequest(TABLE),
                result -> {
                    switch (result) {
                        case Connection.Result.Served(ApiResponse _) -> {
                            tablesUsed++;
                            workload.cluster().simulation().happened(RareEvent.TABLE_DELETED);
                            done = isDone(result, calledNanos) && !mayCreateLate;
                            if (!done) {
                                later(200, this::awaitGone);
                            } else if (random.nextBoolean()) {
                                awaitGone();
                            } else {
                                create();
                            }
                        }
                        case Connection.Result.Refused(ApiError.ResourceNotFound _) -> {
                            checkFound("delete table", result);
                            start();
                        }
                        default -> {
                            mayDeleteLate |= result instanceof Connection.Result.Unknown;
                            later(200, this::delete);
                        }
                    }
                });
    }

    private void awaitGone() {
        connection.send(
                "describe table",
                new DescribeTableRequest(TABLE),
                result -> {
                    if (result instanceof Connection.Result.Refused(ApiError.ResourceNotFound _)) {
                        start();
                    } else {
                        if (result instanceof Connection.Result.Served) {
                            checkDone("describe table", "a table");
                        }
                        later(300, this::awaitGone);
                    }
                });
    }
}
