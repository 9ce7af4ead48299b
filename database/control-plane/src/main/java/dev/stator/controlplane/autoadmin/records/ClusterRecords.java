package dev.stator.controlplane.autoadmin.records;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.scheduling.TaskQueue;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The cluster's metadata as the system group holds it: tables, nodes, feature level, events and the
 * counters of identifiers. An auto-admin reads it when its term begins. Only the current task of
 * the {@link ChangeQueue} writes or reloads it.
 */
public final class ClusterRecords {
    /** The largest number of nodes in a cluster. */
    public static final int NODES_MAX = 300;

    /** How long the system group may take to serve a read that confirms the leadership. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Each write of the counters reserves this many identifiers beyond those that are needed. */
    private static final int TABLES_AHEAD = 50;

    private static final int GROUPS_AHEAD = 200;

    /**
     * The first load lets other events run after this many groups, since MemDS shares the thread.
     */
    private static final int GROUPS_PER_STEP = 2_048;

    private final SystemPartition partition;
    private final TaskQueue taskQueue;
    private final EndedGroups ended = new EndedGroups();
    private final ChangeQueue changeQueue;
    private final TableRecords tables;
    private final SystemRecord<ClusterLevel> level;
    private final SystemRecord<NodeList> nodes;
    private final SystemRecord<ThrottlingSetting> throttling;
    private final SystemRecord<EventList> events;
    private final SystemRecord<EpochRecord> epoch;
    private final SystemRecord<ProtectedTables> protectedTables;
    private final SystemRecord<JobList> jobs;
    private final ImportExportRecords importExports;
    private final BackupRecords backups;

    /** The stored counters, which are ahead of {@link #counters} by the reserved identifiers. */
    private final SystemRecord<Counters> reserved;

    private Counters counters = Counters.FIRST;
    private boolean loaded;

    /**
     * @param writerName identifies this auto-admin and its term
     * @param initialNodes the nodes that formed the cluster
     */
    public ClusterRecords(
            String writerName,
            SystemPartition partition,
            TaskQueue taskQueue,
            List<ClusterNode> initialNodes) {
        this.partition = partition;
        this.taskQueue = taskQueue;
        ConditionalWriter writer = new ConditionalWriter(writerName, partition, taskQueue);
        changeQueue = new ChangeQueue(taskQueue, () -> ended.taskFinished(counters.nextGroup()));
        tables =
                new TableRecords(
                        writer,
                        new PartWriter(partition, taskQueue),
                        ended,
                        this::level,
                        this::counters);
        level = new SystemRecord<>(SystemItems.LEVEL_FORMAT, partition, writer);
        nodes = new SystemRecord<>(SystemItems.nodesFormat(initialNodes), partition, writer);
        throttling = new SystemRecord<>(ThrottlingItem.FORMAT, partition, writer);
        events = new SystemRecord<>(SystemItems.EVENTS_FORMAT, partition, writer);
        epoch = new SystemRecord<>(EpochRecord.FORMAT, partition, writer);
        protectedTables = new SystemRecord<>(ProtectedTables.FORMAT, partition, writer);
        jobs = new SystemRecord<>(JobList.format(this::level), partition, writer);
        importExports = new ImportExportRecords(partition, writer, this::level);
        backups = new BackupRecords(partition, writer, this::level);
        reserved = new SystemRecord<>(SystemItems.COUNTERS_FORMAT, partition, writer);
    }

    public ChangeQueue changeQueue() {
        return changeQueue;
    }

    public TableRecords tables() {
        return tables;
    }

    /** Returns the feature level that is in force. */
    public int level() {
        return level.value().number();
    }

    public ClusterLevel clusterLevel() {
        return level.value();
    }

    public NodeList nodes() {
        return nodes.value();
    }

    public ThrottlingSetting throttling() {
        return throttling.value();
    }

    public EventList events() {
        return events.value();
    }

    /** Returns the archive's epoch as {@link #loadEpoch} has read it, or a write has left it. */
    public EpochRecord epoch() {
        return epoch.value();
    }

    /**
     * Returns the protected tables as {@link #loadEpoch} has read them, or a write has left them.
     */
    public ProtectedTables protectedTables() {
        return protectedTables.value();
    }

    public ImportExportRecords importExports() {
        return importExports;
    }

    public BackupRecords backups() {
        return backups;
    }

    public JobList jobs() {
        return jobs.value();
    }

    /** Returns the next identifiers to allocate. */
    public Counters counters() {
        return counters;
    }

    // ---- Leadership

    /**
     * Returns whether this auto-admin seems to have lost the leadership. Meanwhile clients are sent
     * to another one, and a refused write is not retried.
     */
    public boolean isInDoubt() {
        return partition.isInDoubt();
    }

    public void setInDoubt(boolean isInDoubt) {
        partition.setInDoubt(isInDoubt);
        if (isInDoubt) {
            changeQueue.redirect();
        }
    }

    /**
     * Confirms by a read that this auto-admin leads, and so that its records are current: the
     * system group serves consistent reads on its leader only.
     *
     * @param onTimeout runs if no read is served within {@link #CONFIRM_NANOS}
     */
    public void confirm(Runnable then, Runnable onTimeout) {
        confirm(taskQueue.nowNanos() + CONFIRM_NANOS, then, onTimeout);
    }

    private void confirm(long deadlineNanos, Runnable then, Runnable onTimeout) {
        Runnable onConfirmed = ended.beginReadIndex();
        partition.call(
                new PartitionRequest.Get(SystemItems.COUNTERS_KEY, true, Optional.empty()),
                response -> {
                    if (response instanceof PartitionResponse.Served) {
                        onConfirmed.run();
                        then.run();
                    } else if (taskQueue.nowNanos() - deadlineNanos >= 0) {
                        onTimeout.run();
                    } else {
                        taskQueue.after(
                                SystemPartition.RETRY_NANOS,
                                () -> confirm(deadlineNanos, then, onTimeout));
                    }
                });
    }

    // ---- Reading

    /** Returns whether all records were read at least once. */
    public boolean isLoaded() {
        return loaded;
    }

    /**
     * Reads all records.
     *
     * @param stored runs when they can be found here
     * @param each then gets every table
     */
    public void load(Runnable stored, Consumer<TableRecord> each, Runnable then) {
        Runnable notifyEach =
                () -> {
                    stored.run();
                    inSteps(
                            List.copyOf(tables.all()).iterator(),
                            each,
                            () -> {
                                loaded = true;
                                then.run();
                            });
                };
        new StoredTables()
                .read(
                        partition,
                        read ->
                                loadOthers(() ->
                                        inSteps(
                                                tables.replaceAll(read).iterator(),
                                                tables::remember,
                                                notifyEach)));
    }

    private void loadOthers(Runnable then) {
        Counters reservedBefore = reserved.value();
        loadInParallel(
                List.of(level, nodes, throttling, events, jobs, reserved),
                () -> {
                    // The reserved identifiers stay usable unless another write has moved the
                    // counters.
                    if (!reserved.value().equals(reservedBefore)) {
                        counters = reserved.value();
                    }
                    loadImportExports(then);
                });
    }

    /**
     * Passes the records on in steps during the first load. A reload takes one step, so that no
     * feature sees only a part of them.
     */
    private void inSteps(Iterator<TableRecord> rest, Consumer<TableRecord> each, Runnable then) {
        int groups = 0;
        while (rest.hasNext() && (loaded || groups < GROUPS_PER_STEP)) {
            TableRecord record = rest.next();
            groups += record.table().partitionCount();
            each.accept(record);
        }
        if (rest.hasNext()) { // The answer queues behind the events that have come meanwhile.
            partition.get(SystemItems.COUNTERS_KEY, _ -> inSteps(rest, each, then));
        } else {
            then.run();
        }
    }

    /**
     * Makes the loaded records current without reading them. A read that is served shows that no
     * other auto-admin has written since the load. This one knows the outcome of its own writes,
     * except for creations that it stopped waiting for.
     *
     * @param then gets the tables whose creation has taken effect after all
     */
    public void refresh(Consumer<List<TableRecord>> then) {
        partition.get(
                SystemItems.COUNTERS_KEY,
                _ -> findCreated(ended.tablesInDoubt().iterator(), new ArrayList<>(), then));
    }

    private void findCreated(
            Iterator<TableRecord> rest, List<TableRecord> found, Consumer<List<TableRecord>> then) {
        if (!rest.hasNext()) {
            found.forEach(tables::remember);
            then.accept(found);
            return;
        }
        TableRecord unresolved = rest.next();
        partition.get(
                TableRecords.keyOf(unresolved),
                item -> {
                    item.map(SystemItems::decodeTable)
                            .filter(stored -> stored.id().equals(unresolved.id()))
                            .ifPresent(_ -> found.add(unresolved));
                    findCreated(rest, found, then);
                });
    }

    /**
     * Loads the records of imports and exports if one has a job, since the archiver's pins must
     * always include those of running exports.
     */
    private void loadImportExports(Runnable then) {
        if (jobs().jobs().stream()
                .anyMatch(job -> job.definition() instanceof Job.ImportingExporting)) {
            importExports.load(then);
        } else {
            then.run();
        }
    }

    /**
     * Reads the archive's epoch, which only a node with an archive needs. It reads the backups
     * first, since the archiver's pins must always include theirs.
     */
    public void loadEpoch(Runnable then) {
        backups.load(() -> loadInParallel(List.of(epoch, protectedTables), then));
    }

    /** Reads in parallel, because a new term serves nothing until all records are read. */
    private static void loadInParallel(List<SystemRecord<?>> records, Runnable then) {
        int[] left = {records.size()};
        for (SystemRecord<?> record : records) {
            record.load(() -> {
                left[0]--;
                if (left[0] == 0) {
                    then.run();
                }
            });
        }
    }

    // ---- Writing

    /**
     * Allocates the identifiers below the given counters. One write reserves many, because tables
     * are often created in a row. Those that are left when the term ends are never used.
     */
    public void allocate(Counters changed, Consumer<Commit> then) {
        Invariants.check(
                counters.areWithin(changed), "identifiers are allocated twice", counters, changed);
        Counters before = reserved.value();
        if (changed.areWithin(before)) {
            counters = changed;
            taskQueue.next(() -> then.accept(Commit.DONE));
            return;
        }
        Counters ahead =
                new Counters(
                        changed.nextTable() + TABLES_AHEAD,
                        changed.nextGroup() + GROUPS_AHEAD,
                        before.version() + 1);
        reserved.replace(
                before,
                ahead,
                commit -> {
                    if (commit == Commit.DONE) {
                        counters = changed;
                    }
                    then.accept(commit);
                });
    }

    public void replace(NodeList before, NodeList after, Consumer<Commit> then) {
        nodes.replace(before, after, then);
    }

    public void replace(ThrottlingSetting before, ThrottlingSetting after, Consumer<Commit> then) {
        throttling.replace(before, after, then);
    }

    public void replace(EventList before, EventList after, Consumer<Commit> then) {
        events.replace(before, after, then);
    }

    public void replace(EpochRecord before, EpochRecord after, Consumer<Commit> then) {
        epoch.replace(before, after, then);
    }

    public void replace(ProtectedTables before, ProtectedTables after, Consumer<Commit> then) {
        protectedTables.replace(before, after, then);
    }

    public void replace(JobList before, JobList after, Consumer<Commit> then) {
        jobs.replace(before, after, then);
    }

    public void raise(ClusterLevel higher, Consumer<Commit> then) {
        Invariants.check(
                higher.number() > level(),
                "the feature level does not rise",
                level(),
                higher.number());
        level.replace(level.value(), higher, then);
    }
}
