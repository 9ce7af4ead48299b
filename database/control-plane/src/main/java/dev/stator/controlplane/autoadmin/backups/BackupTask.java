package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.replication.Invariants;
import java.util.Optional;
import java.util.function.Consumer;

/** A client's change of the record of a backup. */
abstract class BackupTask extends ClientTask {
    final BackupRules rules;

    private BackupTask(AdminContext context, BackupRules rules, Consumer<AdminResponse> reply) {
        super(context, reply);
        this.rules = rules;
    }

    /** Decides on the change, once the records are loaded. */
    abstract void decide();

    @Override
    public final void start() {
        records().backups().load(this::decide);
    }

    final void write(Backup backup) {
        if (beginWriting()) {
            records().backups().put(backup, answerWith(backup));
        }
    }

    final Consumer<Commit> answerWith(Backup backup) {
        return commit -> {
            if (commit == Commit.DONE) {
                end(AdminResponse.Backups.of(Optional.of(backup)));
            } else {
                notCommitted(commit);
            }
        };
    }

    /** Begins a backup (API reference, CreateBackup). */
    static final class Create extends BackupTask {
        private final AdminRequest.CreateBackup request;

        Create(
                AdminContext context,
                BackupRules rules,
                AdminRequest.CreateBackup request,
                Consumer<AdminResponse> reply) {
            super(context, rules, reply);
            this.request = request;
        }

        @Override
        void decide() {
            TableRecord source =
                    tables().find(request.accountId(), request.tableName())
                            .filter(found ->
                                    found.status() != TableStatus.CREATING
                                            && !found.table().isBeingFilled())
                            .orElse(null);
            if (source == null) {
                fail(AdminErrors.sourceNotFound(request.tableName()));
                return;
            }
            rules.refusalToCreate(source)
                    .ifPresentOrElse(
                            this::fail,
                            () -> write(rules.newBackup(source, Backup.Type.USER, request.name())));
        }
    }

    /** Removes a backup, and with it its pin (API reference, DeleteBackup). */
    static final class Delete extends BackupTask {
        private final Backup.Key key;

        Delete(
                AdminContext context,
                BackupRules rules,
                Backup.Key key,
                Consumer<AdminResponse> reply) {
            super(context, rules, reply);
            this.key = key;
        }

        @Override
        void decide() {
            Optional<Backup> found = records().backups().find(key);
            if (found.isEmpty() || found.get().hasFailed()) {
                endUnchanged(AdminResponse.Backups.of(found));
                return;
            }
            Optional<ApiError> refusal = rules.refusalToDelete(found.get());
            if (refusal.isPresent()) {
                fail(refusal.get());
            } else if (beginWriting()) {
                Invariants.check(
                        !rules.isRead(found.get()),
                        "a backup is deleted that a restore reads",
                        key,
                        found.get().state());
                records().backups().remove(found.get(), answerWith(found.get()));
            }
        }
    }

    /**
     * Accepts the loss of a backup and releases its pin, if the backup is still lost when the task
     * runs.
     */
    static final class AcceptLoss extends BackupTask {
        private final ArchiveLosses losses;
        private final String id;

        AcceptLoss(
                AdminContext context,
                BackupRules rules,
                ArchiveLosses losses,
                String id,
                Consumer<AdminResponse> reply) {
            super(context, rules, reply);
            this.losses = losses;
            this.id = id;
        }

        @Override
        void decide() {
            Backup backup = losses.findBackup(id).orElse(null);
            if (backup == null || !(backup.state() instanceof Backup.Lost lost)) {
                fail(
                        new ApiError.Validation(
                                "'%s' is not lost: 'stator admin accept-loss' lists what is"
                                        .formatted(id)));
            } else if (rules.isRead(backup)) {
                fail(
                        new ApiError.BackupInUse(
                                "A restore reads %s: cancel its job first"
                                        .formatted(BackupRules.nameOf(backup))));
            } else if (beginWriting()) {
                Backup accepted =
                        backup.in(new Backup.LossAccepted(lost.cause(), context().wallMillis()));
                records().backups().put(accepted, commit -> written(commit, accepted));
            }
        }

        private void written(Commit commit, Backup backup) {
            if (commit == Commit.DONE) {
                context().eventLog().log("an operator has given up " + BackupRules.nameOf(backup));
                end(new AdminResponse.Answered(losses.list(0)));
            } else {
                notCommitted(commit);
            }
        }
    }

    /** Stores a backup of another cluster. */
    static final class Adopt extends BackupTask {
        private final Backup backup;

        Adopt(
                AdminContext context,
                BackupRules rules,
                Backup backup,
                Consumer<AdminResponse> reply) {
            super(context, rules, reply);
            this.backup = backup;
        }

        @Override
        void decide() {
            Optional<Backup> known = records().backups().find(backup.key());
            if (known.isPresent()) {
                endUnchanged(AdminResponse.Backups.of(known));
            } else if (backup.type() == Backup.Type.USER) {
                rules.quotaError(backup.table().accountId())
                        .ifPresentOrElse(this::fail, () -> write(backup));
            } else {
                write(backup);
            }
        }
    }
}
