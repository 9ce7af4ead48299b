package dev.stator.simulator.workload;

import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.CreateBackupResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse;
import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.api.shapes.GlobalSecondaryIndexDescription;
import dev.stator.api.shapes.ListBackupsResponse;
import dev.stator.api.shapes.OnDemandThroughput;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.RestoreOverrides;
import dev.stator.api.shapes.RestoreTableResponse;
import dev.stator.api.shapes.ScanResponse;
import dev.stator.api.shapes.ThroughputSettings;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import dev.stator.model.history.ItemKey;
import dev.stator.model.history.WorkloadItems;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.DescribeContinuousBackupsRequest;
import dev.stator.router.operations.backups.RestoreTableToPointInTimeRequest;
import dev.stator.router.operations.backups.UpdateContinuousBackupsRequest;
import dev.stator.router.operations.queries.ScanRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.router.operations.tables.DescribeTableRequest;
import dev.stator.router.operations.tables.GetResourcePolicyRequest;
import dev.stator.simulator.check.Descriptions;
import dev.stator.simulator.check.RestoreChecker;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.engine.WallClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A client that enables point-in-time recovery of tables that are in use, and restores them to
 * times in their recovery windows, one at a time. It gives each restored table to the checker,
 * waits until its global indexes match it, and deletes it.
 *
 * <p>In between it creates, restores and deletes backups, also of tables that are not archived yet.
 * Some restored tables are deleted with point-in-time recovery, and leave system backups.
 */
public final class RestoreClient {
    private static final long MILLIS = 1_000_000;
    private static final int FIRST_MILLIS_MAX = 6_000;
    private static final int PAUSE_MILLIS_MAX = 500;
    private static final int PAGE_ITEMS = 200;
    private static final int BACKUPS_MAX = 3;
    private static final List<String> SOURCES =
            List.of("orders", Accounts.TABLE, IndexClient.TABLE, VectorClient.TABLE);

    private final Workload workload;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Connection connection;
    private final BooleanSupplier mayFail;
    private final BooleanSupplier hasDamage;
    private Optional<VectorClient> vectors = Optional.empty();
    private final Set<Long> enabled = new TreeSet<>();
    private final Map<Long, Long> backedUpWithoutRecoveryNanos = new TreeMap<>();

    /** The tables that must still be restored once the other clients have stopped. */
    private final Deque<SimulatedTable> last = new ArrayDeque<>();

    private final List<KnownBackup> backups = new ArrayList<>();

    /** The backups that must still be restored once the other clients have stopped. */
    private final Deque<KnownBackup> lastBackups = new ArrayDeque<>();

    private List<SimulatedTable> sources = List.of();
    private long stoppedMillis = Long.MAX_VALUE;
    private boolean waitsForEnd = true;
    private Optional<Supplier<String>> pendingStep =
            Optional.of(() -> "the client of restores has not begun");
    private int targets;

    /**
     * @param mayFail whether windows may get gaps, so that a point in time or a new backup fails
     * @param hasDamage whether objects were lost or altered. Nothing else may destroy a backup
     */
    public RestoreClient(Workload workload, BooleanSupplier mayFail, BooleanSupplier hasDamage) {
        this.workload = workload;
        this.simulation = workload.cluster().simulation();
        this.random = simulation.split();
        this.connection = Connection.balanced(workload, random);
        this.mayFail = mayFail;
        this.hasDamage = hasDamage;
    }

    public void start(Optional<VectorClient> searcher) {
        vectors = searcher;
        sources =
                workload.allTables().stream()
                        .filter(each -> SOURCES.contains(each.name()))
                        .toList();
        simulation.after(random.nextLong(FIRST_MILLIS_MAX * MILLIS), this::next);
    }

    /**
     * Called when the other clients have stopped.
     *
     * @param restoresAll whether each source is to be restored to a later point in time
     */
    public void finish(boolean restoresAll) {
        stoppedMillis = WallClock.trueMillis(simulation);
        waitsForEnd = restoresAll;
        if (restoresAll) {
            last.addAll(sources());
            backups.stream()
                    .filter(backup -> backup.calledNanos.isPresent())
                    .forEach(lastBackups::add);
        }
    }

    /** Returns what the client still waits for; the text is built on demand. */
    public Optional<Supplier<String>> unfinished() {
        return pendingStep.filter(_ -> waitsForEnd);
    }

    public boolean hasEnabled(long table) {
        return enabled.contains(table);
    }

    /** Returns when it first asked for a backup of a table without point-in-time recovery. */
    public Optional<Long> backedUpWithoutRecoveryNanos(long table) {
        return Optional.ofNullable(backedUpWithoutRecoveryNanos.get(table));
    }

    private List<SimulatedTable> sources() {
        return Stream.concat(sources.stream(), workload.globalTable().stream()).toList();
    }

    /** The clients of a global table set limits, which may be above the current quota. */
    private RestoreOverrides overridesOf(SimulatedTable source) {
        if (sources.contains(source)) {
            return RestoreOverrides.NONE;
        }
        OnDemandThroughput least = new OnDemandThroughput(OptionalLong.empty(), OptionalLong.of(1));
        return new RestoreOverrides(
                Optional.empty(),
                new ThroughputSettings(Optional.empty(), Optional.of(least), Optional.empty()),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    private SimulatedTable anySource() {
        return sources().get(random.nextInt(sources().size()));
    }

    private void later(Runnable step) {
        simulation.after((1 + random.nextLong(PAUSE_MILLIS_MAX)) * MILLIS, step);
    }

    private void send(String kind, ApiRequest request, Consumer<Connection.Result> then) {
        connection.send(
                kind,
                request,
                result -> {
                    pendingStep = Optional.of(() -> describe(kind, result));
                    then.accept(result);
                });
    }

    private static String describe(String kind, Connection.Result result) {
        String how =
                switch (result) {
                    case Connection.Result.Served _ -> "was served";
                    case Connection.Result.Refused(ApiError error) ->
                            "was refused with " + Descriptions.of(error);
                    case Connection.Result.ConditionFailed _ -> "failed its condition";
                    case Connection.Result.Canceled _ -> "was canceled";
                    case Connection.Result.NothingDone _ -> "did nothing";
                    case Connection.Result.Unknown _ -> "has an unknown outcome";
                };
        return "the client of restores is not done: its last request, %s, %s".formatted(kind, how);
    }

    private void next() {
        boolean isLast = stoppedMillis != Long.MAX_VALUE;
        if (!lastBackups.isEmpty()) {
            restore(lastBackups.getFirst());
            return;
        }
        if (isLast && last.isEmpty()) {
            pendingStep = Optional.empty();
            return;
        }
        if (!isLast && random.nextInt(3) == 0) {
            useBackups();
            return;
        }
        Optional<SimulatedTable> disabled =
                sources().stream()
                        .filter(each -> !hasEnabled(each.descriptor().id().value()))
                        .findFirst();
        if (disabled.isPresent()) {
            enable(disabled.get());
        } else {
            choose(isLast ? last.getFirst() : anySource(), isLast);
        }
    }

    private void useBackups() {
        if (backups.size() >= BACKUPS_MAX && random.nextBoolean()) {
            KnownBackup oldest = backups.removeFirst();
            send("delete backup", new BackupRequest.Delete(oldest.arn), _ -> later(this::next));
        } else if (backups.size() > random.nextInt(BACKUPS_MAX)) {
            restore(backups.get(random.nextInt(backups.size())));
        } else {
            backUp(anySource());
        }
    }

    private void backUp(SimulatedTable source) {
        if (!hasEnabled(source.descriptor().id().value())) {
            backedUpWithoutRecoveryNanos.putIfAbsent(
                    source.descriptor().id().value(), simulation.nowNanos());
        }
        OptionalLong calledNanos = OptionalLong.of(simulation.nowNanos());
        send(
                "create backup",
                new BackupRequest.Create(source.name(), "backup"),
                result -> {
                    if (result
                            instanceof
                            Connection.Result.Served(
                                    CreateBackupResponse(BackupResponse created))) {
                        backups.add(new KnownBackup(source, created.arn(), calledNanos));
                    }
                    later(this::next);
                });
    }

    private void restore(KnownBackup backup) {
        String target = "restored" + ++targets;
        send(
                "restore backup",
                new BackupRequest.RestoreTable(backup.arn, target, overridesOf(backup.source)),
                result -> {
                    switch (result) {
                        case Connection.Result.Served(RestoreTableResponse begun) -> {
                            long atMillis =
                                    begun.tableDescription()
                                            .restoreSummary()
                                            .orElseThrow()
                                            .restoreMillis();
                            backup.wasAvailable = true;
                            lastBackups.remove(backup);
                            later(
                                    new RunningRestore(
                                                    backup.source,
                                                    atMillis,
                                                    target,
                                                    Optional.of(backup))
                                            ::awaitAccepted);
                        }
                        case Connection.Result.Refused(ApiError error)
                                when error instanceof ApiError.BackupNotFound
                                        || error instanceof ApiError.Validation -> {
                            BooleanSupplier excuse = backup.wasAvailable ? hasDamage : mayFail;
                            if (!excuse.getAsBoolean()
                                    && (backup.wasAvailable || backup.calledNanos.isPresent())) {
                                workload.checkers()
                                        .unexpectedAnswer("restore " + backup.arn, error);
                            }
                            backups.remove(backup);
                            lastBackups.remove(backup);
                            later(this::next);
                        }
                        default -> later(this::next);
                    }
                });
    }

    private void enable(SimulatedTable source) {
        send(
                "enable recovery",
                new UpdateContinuousBackupsRequest(source.name(), 2 + random.nextInt(34)),
                result -> {
                    if (result instanceof Connection.Result.Served) {
                        enabled.add(source.descriptor().id().value());
                    }
                    later(this::next);
                });
    }

    private void choose(SimulatedTable source, boolean isLast) {
        send(
                "describe recovery",
                new DescribeContinuousBackupsRequest(source.name()),
                result -> {
                    Optional<PointInTimeRecovery> window =
                            result
                                            instanceof
                                            Connection.Result.Served(
                                                    DescribeContinuousBackupsResponse reply)
                                    ? reply.pointInTimeRecovery()
                                    : Optional.empty();
                    long latest =
                            window.map(PointInTimeRecovery::latestRestorableMillis).orElse(0L);
                    if (window.filter(PointInTimeRecovery::knowsLatest).isEmpty()
                            || (isLast && latest <= stoppedMillis)) {
                        later(this::next);
                    } else if (isLast || random.nextBoolean()) {
                        new RunningRestore(source, latest).begin(isLast);
                    } else {
                        long earliest = Math.min(latest, window.get().earliestRestorableMillis());
                        new RunningRestore(source, random.nextLong(earliest, latest + 1))
                                .begin(false);
                    }
                });
    }

    /** One restore, from its request to the deletion of its target. */
    private final class RunningRestore {
        private final SimulatedTable source;
        private final long atMillis;
        private final String target;
        private final Optional<KnownBackup> backup;
        private final long calledNanos = simulation.nowNanos();
        private boolean isLast;
        private boolean isAccepted;

        RunningRestore(SimulatedTable source, long atMillis) {
            this(source, atMillis, "restored" + ++targets, Optional.empty());
        }

        RunningRestore(
                SimulatedTable source, long atMillis, String target, Optional<KnownBackup> backup) {
            this.source = source;
            this.atMillis = atMillis;
            this.target = target;
            this.backup = backup;
        }

        void awaitAccepted() {
            isAccepted = true;
            awaitActive();
        }

        void begin(boolean isLastOfSource) {
            isLast = isLastOfSource;
            send(
                    "restore table",
                    new RestoreTableToPointInTimeRequest(
                            source.name(), target, Optional.of(atMillis), overridesOf(source)),
                    result -> {
                        isAccepted = result instanceof Connection.Result.Served;
                        boolean mayExist =
                                isAccepted || result instanceof Connection.Result.Unknown;
                        later(mayExist ? this::awaitActive : RestoreClient.this::next);
                    });
        }

        private void awaitActive() {
            send(
                    "describe table",
                    new DescribeTableRequest(target),
                    result -> {
                        switch (result) {
                            case Connection.Result.Served(DescribeTableRequest.Response reply)
                                    when reply.table().tableStatus() == TableStatus.ACTIVE ->
                                    scan(Optional.empty(), items -> restored(reply, items));
                            case Connection.Result.Refused _ -> gone();
                            default -> later(this::awaitActive);
                        }
                    });
        }

        private void gone() {
            BooleanSupplier excuse = backup.isPresent() ? hasDamage : mayFail;
            if (isAccepted && !excuse.getAsBoolean() && areReadsCurrent()) {
                workload.checkers()
                        .unexpectedAnswer("describe " + target, "no table: its restore failed");
            }
            later(RestoreClient.this::next);
        }

        private boolean areReadsCurrent() {
            return workload.checkers().guarantees().readsAreCurrent(simulation.nowNanos());
        }

        private void restored(DescribeTableRequest.Response reply, List<Item> items) {
            simulation.happened(RareEvent.TABLE_RESTORED);
            if (!sources.contains(source)) {
                simulation.happened(RareEvent.GLOBAL_TABLE_RESTORED);
            }
            if (workload.checkers().policies().isOn()) {
                readPolicy(reply.table().tableArn().orElseThrow());
            }
            boolean hasAccounts = source.name().equals(Accounts.TABLE);
            backup.filter(_ -> areReadsCurrent()).ifPresent(known -> verify(known, items));
            // A system backup has the timestamps of a restored table, which the checker does not
            // know.
            if (areReadsCurrent()
                    && backup.map(known -> known.calledNanos.isPresent()).orElse(true)) {
                workload.checkers()
                        .restores()
                        .restored(
                                source.descriptor(),
                                new RestoreChecker.RestoreTime(
                                        atMillis, calledNanos, backup.isPresent()),
                                items,
                                hasAccounts ? workload.accounts().generations() : List.of());
            }
            if (isLast) {
                last.remove(source);
            }
            if (areReadsCurrent() && !reply.table().vectorIndexes().isEmpty()) {
                awaitSearches(items);
            } else {
                awaitIndexes(
                        areReadsCurrent() ? reply.table().globalSecondaryIndexes() : List.of(),
                        items);
            }
        }

        private void readPolicy(String arn) {
            connection.send(
                    "get policy",
                    new GetResourcePolicyRequest(arn),
                    result -> {
                        if (result
                                instanceof
                                Connection.Result.Served(GetResourcePolicyRequest.Response found)) {
                            workload.checkers()
                                    .policies()
                                    .restored(arn, Optional.of(found.policy()));
                        } else if (result
                                instanceof Connection.Result.Refused(ApiError.PolicyNotFound _)) {
                            workload.checkers().policies().restored(arn, Optional.empty());
                        }
                    });
        }

        private void awaitSearches(List<Item> items) {
            vectors.orElseThrow()
                    .compare(
                            target,
                            items,
                            error -> {
                                if (error.isPresent()) {
                                    pendingStep = Optional.of(error::get);
                                    later(() -> awaitSearches(items));
                                } else {
                                    simulation.happened(RareEvent.RESTORED_VECTORS_SEARCHED);
                                    awaitIndexes(List.of(), items);
                                }
                            });
        }

        private void verify(KnownBackup known, List<Item> items) {
            simulation.happened(
                    known.calledNanos.isPresent()
                            ? RareEvent.BACKUP_RESTORED
                            : RareEvent.SYSTEM_BACKUP_RESTORED);
            known.calledNanos.ifPresent(nanos ->
                    workload.checkers().restores().backedUp(source.descriptor(), nanos, items));
            Set<Item> found = new HashSet<>(items);
            if (known.items.filter(due -> !due.equals(found)).isPresent()) {
                workload.checkers()
                        .unexpectedAnswer(
                                "scan " + target, "other items than those of " + known.arn);
            }
            known.items = Optional.of(found);
        }

        /** Deletes the table once its window has all its items. */
        private void deleteWithRecovery(List<Item> items) {
            send(
                    "enable recovery",
                    new UpdateContinuousBackupsRequest(target, 1),
                    result -> {
                        if (result
                                        instanceof
                                        Connection.Result.Served(
                                                DescribeContinuousBackupsResponse reply)
                                && reply.pointInTimeRecovery()
                                        .filter(window ->
                                                window.latestRestorableMillis()
                                                        > window.earliestRestorableMillis())
                                        .isPresent()) {
                            delete(() -> findSystemBackup(items));
                        } else if (stoppedMillis != Long.MAX_VALUE) {
                            send(
                                    "disable recovery",
                                    new UpdateContinuousBackupsRequest(target, 0),
                                    _ -> delete(RestoreClient.this::next));
                        } else {
                            later(() -> deleteWithRecovery(items));
                        }
                    });
        }

        private void findSystemBackup(List<Item> items) {
            send(
                    "list backups",
                    new BackupRequest.Listing(
                            Optional.of(target),
                            List.of(Backup.Type.SYSTEM),
                            0,
                            Long.MAX_VALUE,
                            Optional.empty(),
                            1),
                    result -> {
                        if (result instanceof Connection.Result.Served(ListBackupsResponse listed)
                                && !listed.backups().isEmpty()) {
                            KnownBackup known =
                                    new KnownBackup(
                                            source,
                                            listed.backups().getFirst().arn(),
                                            OptionalLong.empty());
                            known.items = Optional.of(new HashSet<>(items));
                            backups.add(known);
                        }
                        later(RestoreClient.this::next);
                    });
        }

        /** Reads of an index are eventual, so a difference counts only if it stays. */
        private void awaitIndexes(List<GlobalSecondaryIndexDescription> left, List<Item> items) {
            if (left.isEmpty()) {
                if (stoppedMillis == Long.MAX_VALUE
                        && areReadsCurrent()
                        && random.nextInt(4) == 0) {
                    deleteWithRecovery(items);
                } else {
                    delete(RestoreClient.this::next);
                }
                return;
            }
            GlobalSecondaryIndexDescription index = left.getFirst();
            List<ItemKey> due =
                    keys(
                            items.stream()
                                    .filter(item ->
                                            index.keySchema().stream()
                                                    .allMatch(key ->
                                                            item.get(key.attributeName())
                                                                    != null)));
            scan(
                    Optional.of(index.indexName()),
                    entries -> {
                        int matched = keys(entries.stream()).equals(due) ? 1 : 0;
                        later(() -> awaitIndexes(left.subList(matched, left.size()), items));
                    });
        }

        private List<ItemKey> keys(Stream<Item> items) {
            return items.map(item -> WorkloadItems.key(target, item)).sorted().toList();
        }

        private void scan(Optional<String> index, Consumer<List<Item>> then) {
            scan(index, Optional.empty(), new ArrayList<>(), then);
        }

        private void scan(
                Optional<String> index,
                Optional<Item> after,
                List<Item> items,
                Consumer<List<Item>> then) {
            RangeRead.Builder read =
                    new RangeRead.Builder().consistentRead(index.isEmpty()).limit(PAGE_ITEMS);
            index.ifPresent(read::indexName);
            after.ifPresent(read::exclusiveStartKey);
            send(
                    "scan",
                    new ScanRequest(target, OptionalInt.empty(), OptionalInt.empty(), read.build()),
                    result -> {
                        if (!(result instanceof Connection.Result.Served(ScanResponse page))) {
                            later(() -> scan(index, after, items, then));
                            return;
                        }
                        items.addAll(page.items().orElseThrow());
                        if (page.lastEvaluatedKey().isPresent()) {
                            scan(index, page.lastEvaluatedKey(), items, then);
                        } else {
                            then.accept(items);
                        }
                    });
        }

        private void delete(Runnable then) {
            send(
                    "delete table",
                    new DeleteTableRequest(target),
                    result -> {
                        boolean hasEnded =
                                result instanceof Connection.Result.Served
                                        || result instanceof Connection.Result.Refused;
                        later(hasEnded ? then : () -> delete(then));
                    });
        }
    }
}
