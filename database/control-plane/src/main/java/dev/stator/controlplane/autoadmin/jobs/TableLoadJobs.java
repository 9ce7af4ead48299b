package dev.stator.controlplane.autoadmin.jobs;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.jobs.Job;
import dev.stator.protocol.jobs.JobOrder;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A kind of jobs that fill new tables. The target's record is the authority: a table with a restore
 * gets a job with the table's identifier, and the job is done when the record has dropped the
 * restore. The worker has the job while the table is loading.
 */
public abstract class TableLoadJobs implements JobKind {
    private final AdminContext context;

    /** The tables that are being filled, by the identifiers of their jobs. */
    private final SortedMap<Long, TableRecord> targets = new TreeMap<>();

    /** The jobs whose target's record is being changed. */
    private final Set<Long> changing = new TreeSet<>();

    protected TableLoadJobs(AdminContext context) {
        this.context = context;
    }

    /** Returns whether tables with such a restore belong to this kind. */
    protected abstract boolean handles(Restore restore);

    protected abstract Job.Definition jobDefinition(TableRecord target);

    /** Returns why the loading target cannot be given to the worker. */
    protected abstract Optional<String> obstacle(Job job, TableRecord target);

    /** Returns the task for a loading target that has no obstacle. */
    protected abstract JobOrder.Task task(TableRecord target);

    protected final Collection<TableRecord> targets() {
        return Collections.unmodifiableCollection(targets.values());
    }

    protected static Restore restoreOf(TableRecord target) {
        return Objects.requireNonNull(target.table().settings().restore());
    }

    @Override
    public void changed(TableRecord record) {
        if (record.table().isRestoring() && handles(restoreOf(record))) {
            targets.put(record.id().value(), record);
        } else {
            removed(record.id());
        }
    }

    @Override
    public void removed(TableId table) {
        targets.remove(table.value());
    }

    @Override
    public boolean isEmpty() {
        return targets.isEmpty();
    }

    @Override
    public List<Job> wanted() {
        return targets.values().stream()
                .map(target ->
                        Job.started(
                                target.id().value(),
                                jobDefinition(target),
                                target.table().identity().createdAtMillis()))
                .toList();
    }

    @Override
    public final boolean isDone(Job job) {
        return !targets.containsKey(job.id());
    }

    @Override
    public final Optional<JobOrder.Task> task(Job job) {
        return loading(job).filter(target -> obstacle(job, target).isEmpty()).map(this::task);
    }

    @Override
    public final Optional<String> obstacle(Job job) {
        return loading(job).flatMap(target -> obstacle(job, target));
    }

    protected final Optional<TableRecord> loading(Job job) {
        return Optional.ofNullable(targets.get(job.id())).filter(TableLoadJobs::isLoading);
    }

    private static boolean isLoading(TableRecord target) {
        return target.status() == TableStatus.ACTIVE && target.isIn(Restore.Phase.LOADING);
    }

    @Override
    public final String activity(Job job) {
        TableRecord target = targets.get(job.id());
        if (target == null) {
            return "";
        }
        return switch (restoreOf(target).phase()) {
            case LOADING -> isLoading(target) ? "loading items" : "creating the table";
            case INDEXING -> "building indexes";
            case OPENING -> "opening the table";
        };
    }

    /** Allows it only while the table is closed, since clients may have written to an open one. */
    @Override
    public final boolean canBeCancelled(Job job) {
        TableRecord target = targets.get(job.id());
        return target != null && target.table().isClosed();
    }

    @Override
    public final void taskDone(Job job) {
        change(
                job,
                target ->
                        isLoading(target) && context.records().jobs().isRunning(job.id())
                                ? Optional.of(target.loaded(context.wallMillis()))
                                : Optional.empty());
    }

    /** Deletes the target of a job that has failed or was cancelled. */
    @Override
    public void ended(Job job) {
        change(
                job,
                target ->
                        target.table().isClosed() && target.status() == TableStatus.ACTIVE
                                ? Optional.of(target.abandoned())
                                : Optional.empty());
    }

    private void change(Job job, Function<TableRecord, Optional<TableRecord>> change) {
        TableRecord target = targets.get(job.id());
        if (target != null && change.apply(target).isPresent() && changing.add(job.id())) {
            context.change(target.id(), change, () -> changing.remove(job.id()));
        }
    }
}
