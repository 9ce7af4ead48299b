package dev.stator.simulator.recovery;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.BackupResponse;
import dev.stator.api.shapes.BackupResponse.Status;
import dev.stator.api.shapes.CreateBackupResponse;
import dev.stator.model.Item;
import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.ArchiveListing;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.backups.BackupRequest;
import dev.stator.router.operations.backups.UpdateContinuousBackupsRequest;
import dev.stator.router.operations.tables.DeleteTableRequest;
import dev.stator.simulator.cluster.SimulatedArchive;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.recovery.Expectations.ExpectedBackup;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import dev.stator.simulator.workload.TableCreation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** One cluster, with what its operator and its client do to it. */
final class Site {
    private static final List<Integer> PERIODS_DAYS = List.of(1, 7, 35);
    private static final int PARTITIONS_MAX = 2;
    private static final int BACKUPS_MAX = 3;
    private static final long DOWN_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);
    private static final long SYSTEM_BACKUP_MILLIS = TimeUnit.DAYS.toMillis(35);

    final SimulatedCluster cluster;
    final Simulation simulation;
    final SplittableRandom random;
    final BlockingApi api;
    final Expectations expected = new Expectations();
    final BackgroundWriter writer;

    /** Whether an epoch was begun and left while all clocks were behind. */
    boolean hasMovedWhileBehind;

    /** Clocks that were far behind were set right, after so many starts of nodes. */
    record ClockCorrection(long atMillis, long starts) {}

    final List<ClockCorrection> corrections = new ArrayList<>();

    /** Whether wrong clocks may have left a gap in a recovery window. */
    boolean mayHaveClockGap;

    private final String name;
    private SimulatedArchive archive;
    private boolean isUp;
    private int names;

    Site(String name, SimulatedCluster cluster, SimulatedArchive archive) {
        this.name = name;
        this.cluster = cluster;
        this.archive = archive;
        this.simulation = cluster.simulation();
        this.random = simulation.split();
        this.api = new BlockingApi(cluster);
        this.writer = new BackgroundWriter(simulation, api, expected.tables);
        cluster.setLowUsage();
        cluster.splitUpTo(PARTITIONS_MAX + 1);
    }

    SimulatedArchive archive() {
        return archive;
    }

    void note(String what) {
        simulation.note(name + ": " + what);
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    String newName(String kind) {
        return name + "-" + kind + ++names;
    }

    // ---- Machines

    void start() {
        note("starts with " + archive.storage());
        isUp = true;
        cluster.addArchive(archive);
        cluster.nodes().forEach(SimulatedNode::start);
        api.archive();
        writer.start();
    }

    void stop() {
        stop(SimulatedNode.Crash.POWER);
    }

    void stop(SimulatedNode.Crash how) {
        note(how == SimulatedNode.Crash.POWER ? "loses power" : "is killed");
        isUp = false;
        writer.stop();
        cluster.nodes().forEach(node -> node.crash(how));
    }

    void restart() {
        restart(archive.storage());
    }

    void restart(SimulatedArchive.StorageOptions storage) {
        stop();
        archive = archive.withStorage(storage);
        api.sleep(Duration.ofSeconds(1));
        start();
    }

    /** Kills a node, which starts again within seconds. */
    void killNode() {
        SimulatedNode node = any(cluster.nodes());
        note("node " + node.name() + " is killed");
        node.crash(any(List.of(SimulatedNode.Crash.values())));
        simulation.after(
                random.nextLong(DOWN_NANOS_MAX),
                () -> {
                    if (isUp) {
                        node.start();
                    }
                });
    }

    /** Lets a long time pass at no cost: the processes are paused, and all clocks go on. */
    static void fastForward(Duration time, List<Site> running) {
        Site first = running.getFirst();
        running.forEach(site -> site.writer.stop());
        first.api.sleep(Duration.ofMillis(100));
        first.api.until(
                "all nodes",
                () ->
                        running.stream()
                                .flatMap(site -> site.cluster.nodes().stream())
                                .allMatch(SimulatedNode::isRunning));
        first.note(time.toHours() + " hours pass");
        running.forEach(site -> site.cluster.nodes().forEach(node -> node.pause(time.toNanos())));
        first.api.sleep(time);
        running.forEach(site -> site.writer.start());
        first.api.sleep(Duration.ofSeconds(8));
    }

    /** Returns a cluster with copies of the directories of this one, which must be stopped. */
    Site copy() {
        Site copy = new Site(newName("copy"), cluster.copy(), archive);
        expected.tables.forEach(table ->
                copy.expected.tables.add(
                        new RecoverableTable(
                                table.name(), table.periodDays(), table.writes().copy())));
        copy.expected.backups.addAll(expected.backups);
        copy.expected.restored.putAll(expected.restored);
        return copy;
    }

    /** Returns an empty cluster with the same settings. */
    Site successor() {
        return new Site(
                newName("new"),
                cluster.another(),
                archive.withCluster(new UUID(random.nextLong(), random.nextLong())));
    }

    // ---- Tables and backups

    void createTable() {
        String table = newName("table");
        api.ask(TableCreation.spread(table, 1 + random.nextInt(PARTITIONS_MAX)));
        api.until(table, () -> api.statusOf(table).equals(Optional.of(TableStatus.ACTIVE)));
        use(table, Map.of());
    }

    /**
     * Enables the point-in-time recovery of a table with these items, and writes to it from now on.
     */
    void use(String table, Map<String, Item> items) {
        int days = any(PERIODS_DAYS);
        api.get(new UpdateContinuousBackupsRequest(table, days), ApiResponse.class);
        note("%s has a period of %d days".formatted(table, days));
        expected.tables.add(new RecoverableTable(table, days, new WriteLog(items)));
    }

    void shortenPeriods() {
        expected.tables.replaceAll(table -> new RecoverableTable(table.name(), 1, table.writes()));
        expected.tables.forEach(table ->
                api.get(new UpdateContinuousBackupsRequest(table.name(), 1), ApiResponse.class));
    }

    /** Returns whether the backup has become available. */
    boolean backUp(RecoverableTable table) {
        long calledMillis = api.nowMillis();
        BlockingApi.Answer answer =
                api.ask(new BackupRequest.Create(table.name(), newName("backup")));
        String arn =
                answer.as(CreateBackupResponse.class)
                        .map(created -> created.backup().arn())
                        .orElse(null);
        if (arn == null) {
            return false;
        }
        api.until(
                arn, () -> api.backup(arn).filter(reply -> reply.backup().isCreating()).isEmpty());
        if (api.backup(arn).filter(reply -> reply.status() == Status.AVAILABLE).isEmpty()) {
            return false;
        }
        note("has created " + arn);
        expected.backups.add(
                new ExpectedBackup(
                        arn, table.writes(), calledMillis, api.nowMillis(), Long.MAX_VALUE));
        if (expected.backups.size() > BACKUPS_MAX) {
            delete(any(expected.backups));
        }
        return true;
    }

    /** Deletes a backup. A system backup cannot be deleted, and stays. */
    void delete(ExpectedBackup backup) {
        BlockingApi.Answer answer = api.ask(new BackupRequest.Delete(backup.arn()));
        if (answer.response().isPresent() || answer.is(ApiError.BackupNotFound.class)) {
            note("has deleted " + backup);
            expected.backups.remove(backup);
        }
    }

    void delete(RecoverableTable table) {
        note("deletes " + table.name());
        expected.tables.remove(table);
        api.ask(new DeleteTableRequest(table.name()));
    }

    /**
     * Waits for the system backup of a deleted table. It has all writes, unless it is reported as
     * short.
     */
    void awaitSystemBackup(RecoverableTable table, long deletedMillis) {
        BackupResponse reply =
                api.await(
                        "the system backup of " + table.name(),
                        () ->
                                api.backups().stream()
                                        .filter(each ->
                                                each.backup().type() == Backup.Type.SYSTEM
                                                        && each.status() == Status.AVAILABLE
                                                        && each.backup()
                                                                .table()
                                                                .name()
                                                                .equals(table.name()))
                                        .findFirst());
        boolean isShort = reply.backup().isShort();
        note("has " + reply.arn() + (isShort ? ", which is short" : ""));
        long fromMillis =
                isShort
                        ? TimeUnit.MICROSECONDS.toMillis(
                                reply.backup().restorePoint().orElseThrow().atMicros())
                        : api.nowMillis();
        expected.backups.add(
                new ExpectedBackup(
                        reply.arn(),
                        table.writes(),
                        fromMillis,
                        api.nowMillis(),
                        deletedMillis + SYSTEM_BACKUP_MILLIS));
    }

    void accept(Loss loss) {
        note("accepts the loss of " + loss.detail());
        simulation.happened(RareEvent.LOSS_ACCEPTED);
        OperatorRequest call =
                new OperatorRequest(Operation.ACCEPT_LOSS, new AcceptLoss(loss.id()));
        api.until("the acceptance", () -> !api.ask(call).is(ApiError.ResourceInUse.class));
    }

    long starts() {
        return cluster.nodes().stream().mapToLong(SimulatedNode::starts).sum();
    }

    /** Returns the window that operators are shown. */
    static Optional<ArchiveStatus.Window> windowOf(RecoverableTable table, ArchiveListing listing) {
        return listing.tables().stream()
                .filter(each -> each.name().equals(table.name()))
                .findFirst()
                .flatMap(ArchiveListing.Table::window);
    }

    /**
     * A bound of size shortens windows at any time, also before a restore has pinned its point in
     * time.
     */
    boolean isLostToSizeBound(Expectations.PointInTime point) {
        return archive.storage().sizeBoundBytes() > 0
                && windowOf(point.table(), api.archive())
                        .filter(window -> has(window, point.millis()))
                        .isEmpty();
    }

    /** Waits until all windows have a common point in time after this call, and returns it. */
    long awaitWindows() {
        List<Long> candidates = new ArrayList<>();
        return api.await(
                "the windows to reach the present",
                () -> {
                    candidates.add(api.nowMillis());
                    ArchiveListing listing = api.archive();
                    List<ArchiveListing.Table> wanted =
                            listing.tables().stream()
                                    .filter(each ->
                                            each.name().isEmpty()
                                                    || expected.tables.stream()
                                                            .anyMatch(table ->
                                                                    table.name()
                                                                            .equals(each.name())))
                                    .toList();
                    return candidates.stream()
                            .filter(millis ->
                                    wanted.size() > expected.tables.size()
                                            && wanted.stream()
                                                    .allMatch(each ->
                                                            each.window()
                                                                    .filter(window ->
                                                                            has(window, millis))
                                                                    .isPresent()))
                            .findFirst();
                });
    }

    /** A millisecond of the API stands for its last microsecond. */
    static boolean has(ArchiveStatus.Window window, long millis) {
        return window.contains(TimeUnit.MILLISECONDS.toMicros(millis + 1) - 1);
    }
}
