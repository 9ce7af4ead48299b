package dev.stator.core.autoadmin.jobs;

import dev.stator.core.autoadmin.archive.ArchiveAdmin;
import dev.stator.core.autoadmin.context.AdminContext;
import dev.stator.core.autoadmin.records.TableRecord;
import dev.stator.core.jobs.JobOrder;
import dev.stator.core.jobs.TableMoment;
import dev.stator.core.wire.Job;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The part of jobs that is particular to restores. The target's record is the authority: a table
 * with a restore gets a job, and the job is done when the record has dropped the restore.
 */
final class Restores {
    /**
     * A job that has loaded nothing waits until the source's window has reached its moment: the
     * manifest may lack a new table, or the last entries of a deleted one. When the archive has
     * worked for so long, the job goes to the worker all the same, whose reader tells whether the
     * moment can still come.
     */
    static final long SETTLING_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /**
     * The demands for uploads are spaced by this part of the time that the youngest waiting job has
     * waited.
     */
    private static final int DEMAND_SPACING = 10;

    private final AdminContext context;
    private final ArchiveAdmin archive;

    /** The tables that are being restored, by the identifiers of their jobs. */
    private final SortedMap<Long, TableRecord> targets = new TreeMap<>();

    /** The jobs whose target's record is being changed. */
    private final Set<Long> changing = new TreeSet<>();

    private long workingSinceMillis;
    private long demandedMillis;

    Restores(AdminContext context, ArchiveAdmin archive) {
        this.context = context;
        this.archive = archive;
        this.workingSinceMillis = context.wallMillis();
    }

    void changed(TableRecord record) {
        if (record.table().isRestoring()) {
            targets.put(record.id().value(), record);
        } else {
            removed(record.id());
        }
    }

    void removed(TableId table) {
        targets.remove(table.value());
    }

    boolean isEmpty() {
        return targets.isEmpty();
    }

    /** Returns a job for each restore, as it is when it begins. */
    List<Job> wanted() {
        return targets.values().stream().map(Restores::jobOf).toList();
    }

    private static Job jobOf(TableRecord target) {
        TableIdentity identity = target.table().identity();
        Restore restore = restoreOf(target);
        return Job.started(
                identity.id().value(),
                new Job.Restoring(
                        identity.accountId(),
                        restore.sourceName(),
                        identity.name(),
                        restore.atMillis()),
                identity.createdAtMillis());
    }

    private static Restore restoreOf(TableRecord target) {
        return Objects.requireNonNull(target.table().settings().restore());
    }

    /** Returns whether a job that has not failed is done. */
    boolean isDone(Job job) {
        return !targets.containsKey(job.id());
    }

    /** Returns what the worker has to do for the job at present. */
    Optional<JobOrder.Task> task(Job job) {
        TableRecord target = targets.get(job.id());
        if (target == null || !isLoading(target) || obstacle(job).isPresent()) {
            return Optional.empty();
        }
        Restore restore = restoreOf(target);
        return Optional.of(
                new JobOrder.Load(
                        new TableMoment(
                                archive.epoch().orElseThrow(),
                                restore.source(),
                                restore.atMicros()),
                        target.id()));
    }

    private static boolean isLoading(TableRecord target) {
        return target.status() == TableStatus.ACTIVE && target.isIn(Restore.Phase.LOADING);
    }

    /** Returns why the job cannot be given to the worker. */
    Optional<String> obstacle(Job job) {
        TableRecord target = targets.get(job.id());
        if (target == null || !isLoading(target)) {
            return Optional.empty();
        }
        if (!archive.isAvailable()) {
            return Optional.of("this node's configuration lacks the key 'archive'");
        }
        if (archive.epoch().isEmpty()) {
            return Optional.of("the archive is not open yet");
        }
        long waitedMillis =
                context.wallMillis() - Math.max(job.startedMillis(), workingSinceMillis);
        boolean waits =
                job.progress().after().isEmpty()
                        && waitedMillis < SETTLING_MILLIS
                        && !hasReached(restoreOf(target));
        return waits
                ? Optional.of(outage().orElse("the archive has not reached the moment yet"))
                : Optional.empty();
    }

    /** Returns the error that keeps some node's entries from the archive. */
    private Optional<String> outage() {
        return context.records().nodes().nodes().stream()
                .flatMap(node -> archive.obstacleOf(node.node()).stream())
                .findFirst();
    }

    private boolean hasReached(Restore restore) {
        return archive.window(restore.source())
                .filter(window -> window.latestMicros() >= restore.atMicros())
                .isPresent();
    }

    /** Returns what the job does at present, in words. */
    String activity(Job job) {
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

    /**
     * Notes outages, and asks for uploads, while a restore waits for a moment that the archive has
     * not reached.
     */
    void tick() {
        OptionalLong youngestMillis =
                targets.values().stream()
                        .filter(target ->
                                target.isIn(Restore.Phase.LOADING)
                                        && !hasReached(restoreOf(target)))
                        .mapToLong(target -> target.table().identity().createdAtMillis())
                        .max();
        if (youngestMillis.isEmpty()) {
            return;
        }
        long nowMillis = context.wallMillis();
        if (archive.epoch().isEmpty() || outage().isPresent()) {
            workingSinceMillis = nowMillis;
        }
        if (context.host().settlesAtOnce()
                && Math.abs(nowMillis - demandedMillis)
                        >= (nowMillis - youngestMillis.getAsLong()) / DEMAND_SPACING) {
            demandedMillis = nowMillis;
            archive.settle(0, () -> {});
        }
    }

    /** Called while the worker reports that the job's task is done. */
    void loaded(Job job) {
        change(
                job,
                target ->
                        isLoading(target) && context.records().jobs().isRunning(job.id())
                                ? Optional.of(
                                        target.withRestore(
                                                restoreOf(target).in(Restore.Phase.INDEXING)))
                                : Optional.empty());
    }

    /** Deletes the target of a job that has failed or was cancelled. */
    void undo(Job job) {
        change(
                job,
                target -> {
                    TableDescriptor table = target.table();
                    return table.isClosed() && target.status() == TableStatus.ACTIVE
                            ? Optional.of(
                                    target.changed(
                                            table.withSettings(table.settings().withRestore(null))
                                                    .withStatus(TableStatus.DELETING)))
                            : Optional.empty();
                });
    }

    private void change(Job job, Function<TableRecord, Optional<TableRecord>> change) {
        TableRecord target = targets.get(job.id());
        if (target != null && change.apply(target).isPresent() && changing.add(job.id())) {
            context.change(target.id(), change, () -> changing.remove(job.id()));
        }
    }
}
