package dev.stator.controlplane.autoadmin.accounts;

import dev.stator.api.rules.TableChanges;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.tables.TableChange;
import dev.stator.replication.Invariants;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Removes one record of an account: a table, a backup, an export or an import, or a deleted table
 * that still has streams. It waits for a table that is changing, because the change's workflow has
 * writes in the queue. An index that is being filled is deleted first, since it may wait for
 * memory.
 */
final class ClearTask extends ClientTask {
    private final String accountId;
    private final Predicate<Backup> isRead;

    /** The first thing that cannot be removed yet. */
    private Optional<String> awaited = Optional.empty();

    /**
     * @param isRead whether a restore reads a backup
     */
    ClearTask(
            AdminContext context,
            String accountId,
            Predicate<Backup> isRead,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.accountId = accountId;
        this.isRead = isRead;
    }

    @Override
    public void start() {
        records().backups().load(() -> records().importExports().load(this::decide));
    }

    private void decide() {
        awaited = Optional.empty();
        if (!(removesTable() || removesBackup() || removesImportExport() || removesStreams())) {
            endUnchanged(new AdminResponse.AccountCleared(awaited, false));
        }
    }

    private boolean removesTable() {
        for (TableRecord before : tables().tablesOf(accountId)) {
            if (before.status() == TableStatus.ACTIVE
                    && before.changingIndex().isEmpty()
                    && !before.table().isRestoring()) {
                replace(before, before.discarded());
                return true;
            }
            Optional<TableRecord> withoutIndex = droppingNewIndex(before);
            if (withoutIndex.isPresent()) {
                replace(before, withoutIndex.get());
                return true;
            }
            await("table " + before.table().name());
        }
        return false;
    }

    private void replace(TableRecord before, TableRecord after) {
        checkOwner(before.table());
        AdminResponse answer = changed("table " + before.table().name());
        if (beginWriting()) {
            tables().replace(before, after, commit -> committed(commit, after, answer));
        }
    }

    /** Returns the record as UpdateTable would write it; empty if that would refuse. */
    private Optional<TableRecord> droppingNewIndex(TableRecord record) {
        SecondaryIndex.Global index = record.changingIndex().orElse(null);
        if (index == null
                || !index.state().backfilling()
                || index.state().status() != IndexStatus.CREATING) {
            return Optional.empty();
        }
        TableChange drop =
                index.vector().isPresent()
                        ? new TableChange.DropVectorIndex(index.name())
                        : new TableChange.DropIndex(index.name());
        try {
            TableDescriptor after =
                    TableChanges.apply(record.table(), drop, context().wallMillis());
            return Optional.of(record.changed(after.withStatus(TableStatus.UPDATING)));
        } catch (ApiException _) {
            return Optional.empty();
        }
    }

    private boolean removesBackup() {
        for (Backup backup : records().backups().of(accountId).toList()) {
            String name = "backup " + backup.id();
            // A table that is being deleted would get its system backup again.
            boolean isNeeded =
                    backup.type() == Backup.Type.SYSTEM
                            && tables().find(backup.table().id()).isPresent();
            if (!isNeeded && !isRead.test(backup)) {
                checkOwner(backup.table());
                if (beginWriting()) {
                    records().backups().remove(backup, removed(name));
                }
                return true;
            }
            await(name);
        }
        return false;
    }

    private boolean removesImportExport() {
        for (ImportExport each : records().importExports().all()) {
            if (each.table().accountId().equals(accountId)) {
                String name = "export or import " + each.name();
                if (each.hasEnded()) {
                    if (beginWriting()) {
                        records().importExports().remove(each, removed(name));
                    }
                    return true;
                }
                await(name);
            }
        }
        return false;
    }

    private boolean removesStreams() {
        for (TableRecord dropped : tables().dropped()) {
            if (dropped.table().accountId().equals(accountId)
                    && tables().find(dropped.id()).isEmpty()) {
                String name = "the streams of table " + dropped.table().name();
                if (beginWriting()) {
                    tables().forgetDropped(dropped, () -> end(changed(name)));
                }
                return true;
            }
        }
        return false;
    }

    /** The records were found by a prefix of their keys. */
    private void checkOwner(TableDescriptor table) {
        Invariants.check(
                table.accountId().equals(accountId),
                "another account is cleared",
                table.accountId(),
                accountId);
    }

    private void await(String name) {
        if (awaited.isEmpty()) {
            awaited = Optional.of(name);
        }
    }

    private Consumer<Commit> removed(String name) {
        return commit -> {
            if (commit == Commit.DONE) {
                end(changed(name));
            } else {
                notCommitted(commit);
            }
        };
    }

    private static AdminResponse changed(String name) {
        return new AdminResponse.AccountCleared(Optional.of(name), true);
    }
}
