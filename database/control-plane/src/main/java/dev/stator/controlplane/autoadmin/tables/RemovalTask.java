package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableStatus;
import dev.stator.replication.Invariants;

/**
 * Removes the record of a deleted table. A table with streams is first copied to the dropped
 * tables, so that its streams stay readable.
 */
final class RemovalTask implements ChangeQueue.Task {
    private final AdminContext context;
    private final TableId table;

    RemovalTask(AdminContext context, TableId table) {
        this.context = context;
        this.table = table;
    }

    @Override
    public void start() {
        context.tables().find(table).ifPresentOrElse(this::remove, context.changeQueue()::finished);
    }

    private void remove(TableRecord record) {
        Invariants.check(
                record.status() == TableStatus.DELETING,
                "a table is removed that was not deleted",
                table,
                record.status());
        if (record.streams().isEmpty()) {
            context.tables().remove(record, this::removed);
            return;
        }
        context.tables()
                .drop(
                        record,
                        commit -> {
                            if (commit == Commit.REFUSED) {
                                removed(commit);
                            } else {
                                context.tables().remove(record, this::removed);
                            }
                        });
    }

    private void removed(Commit commit) {
        if (commit == Commit.DONE) {
            context.removed(table);
            context.changeQueue().finished();
        } else {
            context.reload(commit, this::start);
        }
    }
}
