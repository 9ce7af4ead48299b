package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.BackupRecords;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.controlplane.autoadmin.tables.TableAdmin;
import dev.stator.model.admin.ControlCall;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.messages.Compatibility;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Answers the requests about backups during one term. A backup moves no data: it is a record, and a
 * pin of one point in time in the archive. {@link BackupMaintenance} makes it available.
 */
public final class BackupAdmin {
    /** How long an answer waits, from the request's arrival. A router waits 5 seconds. */
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /**
     * For this long after a term has loaded the records, a listing of losses waits for the archive
     * to be read.
     */
    private static final long FIRST_CHECK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final int LOSS_ID_LENGTH_MAX = 1_024;

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TableAdmin tables;
    private final BackupRecords records;
    private final BackupRules rules;
    private final ArchiveLosses losses;
    private final BackupMaintenance maintenance;

    public BackupAdmin(AdminContext context, ArchiveAdmin archive, TableAdmin tables) {
        this.context = context;
        this.archive = archive;
        this.tables = tables;
        this.records = context.records().backups();
        this.rules = new BackupRules(context, archive);
        HeldDeletions held = new HeldDeletions(context, archive);
        this.losses = new ArchiveLosses(context, archive, held);
        this.maintenance = new BackupMaintenance(context, archive, rules, losses, held);
        archive.addPinSource(maintenance::pins);
        tables.holdDeletions(maintenance::holdsDeletion);
    }

    public void changed(TableRecord record) {
        maintenance.changed(record);
    }

    public void tick() {
        maintenance.tick();
    }

    public boolean isIdle() {
        return maintenance.isIdle();
    }

    /** Returns whether a restore reads the backup, or is about to. */
    public boolean isRead(Backup backup) {
        return rules.isRead(backup);
    }

    public void request(AdminRequest.AboutBackups request, Consumer<AdminResponse> reply) {
        if (context.records().isLoaded() && context.records().level() < FeatureLevel.RESTORES) {
            context.answerAsLeader(() -> Compatibility.answerOfOlder(request), reply);
            return;
        }
        long deadlineNanos = context.nowNanos() + WAIT_NANOS;
        whenLoaded(
                deadlineNanos,
                reply,
                () -> {
                    switch (request) {
                        case AdminRequest.CreateBackup create ->
                                create(create, deadlineNanos, reply);
                        case AdminRequest.DescribeBackup(Backup.Key key) ->
                                context.answerAsLeader(
                                        () ->
                                                AdminResponse.Backups.of(
                                                        records.find(key).map(losses::shown)),
                                        reply);
                        case AdminRequest.ListBackups list ->
                                context.answerAsLeader(() -> list(list), reply);
                        case AdminRequest.DeleteBackup(Backup.Key key) ->
                                context.submit(
                                        new BackupTask.Delete(context, rules, key, reply), reply);
                        case AdminRequest.RestoreBackup restore -> restore(restore, reply);
                    }
                });
    }

    public void answer(ControlCall.AboutBackups<?> call, Consumer<AdminResponse> reply) {
        long deadlineNanos = context.nowNanos() + WAIT_NANOS;
        Runnable answer =
                switch (call) {
                    case ControlCall.ListLosses list ->
                            () -> listLosses(list, deadlineNanos, reply);
                    case ControlCall.AcceptLoss accept -> () -> accept(accept, reply);
                };
        if (context.records().isLoaded() && context.records().level() < FeatureLevel.RESTORES) {
            context.answerAsLeader(() -> Compatibility.answerOfOlder(call), reply);
        } else {
            whenLoaded(deadlineNanos, reply, answer);
        }
    }

    /** Stores the record of an available backup of another cluster, unless it is there. */
    public void adopt(Backup backup, Consumer<AdminResponse> reply) {
        context.submit(new BackupTask.Adopt(context, rules, backup, reply), reply);
    }

    /**
     * Returns whether a request must wait for the manifest. Below the feature level that records
     * losses, only the manifest shows them.
     */
    private boolean awaitsManifest(long deadlineNanos) {
        return !losses.areRecorded()
                && !records.all().isEmpty()
                && archive.isAvailable()
                && archive.status().isEmpty()
                && archive.outage().isEmpty()
                && context.nowNanos() - deadlineNanos < 0;
    }

    private void whenLoaded(long deadlineNanos, Consumer<AdminResponse> reply, Runnable then) {
        if (context.records().isLoaded() && records.isLoaded() && !awaitsManifest(deadlineNanos)) {
            then.run();
        } else if (context.records().isInDoubt() || context.nowNanos() - deadlineNanos >= 0) {
            reply.accept(new AdminResponse.NotLeader(Optional.empty()));
        } else {
            maintenance.load();
            context.after(POLL_NANOS, () -> whenLoaded(deadlineNanos, reply, then));
        }
    }

    private void create(
            AdminRequest.CreateBackup request, long deadlineNanos, Consumer<AdminResponse> reply) {
        Consumer<AdminResponse> answer =
                response -> {
                    if (response instanceof AdminResponse.Backups created
                            && context.host().canFlushToNow()) {
                        // Clients of DynamoDB count on a small backup being available at once.
                        Backup.Key key = created.backups().getFirst().key();
                        archive.flushUntil(
                                created.backups().getFirst().table().id(),
                                () -> records.find(key).filter(Backup::isCreating).isEmpty(),
                                deadlineNanos - context.nowNanos(),
                                () -> reply.accept(response));
                    } else {
                        reply.accept(response);
                    }
                };
        context.submit(new BackupTask.Create(context, rules, request, answer), reply);
    }

    private AdminResponse list(AdminRequest.ListBackups request) {
        int limit = request.query().limit();
        List<Backup> found =
                records.of(request.accountId())
                        .filter(request.query()::matches)
                        .limit(limit + 1L)
                        .map(losses::shown)
                        .map(Backup::summary)
                        .toList();
        return new AdminResponse.Backups(
                found.subList(0, Math.min(found.size(), limit)), found.size() > limit);
    }

    /**
     * Lists the losses. A new term first waits until it has read the archive, so that it does not
     * report a lost recovery window as intact.
     */
    private void listLosses(
            ControlCall.ListLosses call, long deadlineNanos, Consumer<AdminResponse> reply) {
        if (archive.knowsAllLosses()
                || call.limit() == 0
                || context.nanosSinceLoad() >= FIRST_CHECK_NANOS
                || archive.outage().isPresent()
                || context.nowNanos() - deadlineNanos >= 0) {
            context.answerAsLeader(
                    () -> AdminResponse.Answered.to(call, losses.list(call.limit())), reply);
        } else {
            context.after(POLL_NANOS, () -> listLosses(call, deadlineNanos, reply));
        }
    }

    private void accept(ControlCall.AcceptLoss call, Consumer<AdminResponse> reply) {
        Optional<TableId> table = losses.findWindow(call.id());
        if (call.id().isEmpty() || call.id().length() > LOSS_ID_LENGTH_MAX) {
            reply.accept(
                    new AdminResponse.Failed(
                            new ApiError.Validation(
                                    "Id must name a loss that 'stator admin accept-loss' lists")));
        } else if (!losses.areRecorded()) {
            context.answerAsLeader(() -> Compatibility.answerOfOlder(call), reply);
        } else if (call.equals(ControlCall.AcceptLoss.FUTURE)) {
            archive.confirmClock();
            context.answerAsLeader(() -> AdminResponse.Answered.to(call, losses.list(0)), reply);
        } else if (table.isPresent()) {
            losses.acceptWindow(table.get(), reply);
        } else {
            context.submit(
                    new BackupTask.AcceptLoss(context, rules, losses, call.id(), reply), reply);
        }
    }

    private void restore(AdminRequest.RestoreBackup request, Consumer<AdminResponse> reply) {
        Backup backup =
                records.find(request.key())
                        .filter(found -> !found.hasFailed() && !records.isRemoving(found.key()))
                        .map(losses::withVerdict)
                        .orElse(null);
        if (backup == null) {
            context.answerAsLeader(() -> AdminResponse.Backups.of(Optional.empty()), reply);
            return;
        }
        Optional<ApiError> refusal = rules.refusalToRestore(backup);
        if (refusal.isPresent()) {
            context.answerAsLeader(() -> new AdminResponse.Failed(refusal.get()), reply);
            return;
        }
        RestorePoint restorePoint = backup.restorePoint().orElseThrow();
        Restore restore =
                new Restore(
                        restorePoint.table(),
                        backup.table().name(),
                        TimeUnit.MICROSECONDS.toMillis(restorePoint.atMicros()),
                        Restore.Phase.LOADING,
                        new Restore.FromBackup(
                                backup.id(), restorePoint.epoch(), restorePoint.old()));
        TableDescriptor target = request.target();
        Runnable release = rules.reserve(backup);
        tables.create(
                new AdminRequest.CreateTable(
                        target.withSettings(target.settings().withRestore(restore))),
                response -> {
                    release.run();
                    reply.accept(response);
                });
    }
}
