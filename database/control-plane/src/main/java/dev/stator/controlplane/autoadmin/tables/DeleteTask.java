package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.admin.AdminRequest.DeleteTable;
import dev.stator.protocol.admin.AdminResponse;
import java.util.Optional;
import java.util.function.Consumer;

/** Marks a table as DELETING unless another change is in progress (API reference, DeleteTable). */
final class DeleteTask extends TableTask {
    private final DeleteTable request;

    DeleteTask(
            AdminContext context,
            TableWorkflows workflows,
            DeleteTable request,
            Consumer<AdminResponse> reply) {
        super(context, workflows, reply);
        this.request = request;
    }

    @Override
    public void start() {
        Optional<TableRecord> found = tables().find(request.accountId(), request.tableName());
        if (found.isEmpty()) {
            fail(AdminErrors.notFound(request.tableName()));
            return;
        }
        TableRecord before = found.get();
        Optional<ApiError> refusal = refusal(before);
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        if (before.table().settings().global() != null) {
            endUnchanged(new AdminResponse.IsGlobal(before.table().header()));
            return;
        }
        if (!mayChangeOneMore()) {
            fail(AdminErrors.TOO_MANY_CHANGING);
            return;
        }
        TableRecord after =
                before.changed(before.table().withStatus(TableStatus.DELETING))
                        .withStreamsOfDeleted(records().level());
        if (beginWriting()) {
            tables().replace(before, after, commit -> committed(commit, after));
        }
    }

    /** Returns why the table cannot be deleted as it is. */
    static Optional<ApiError> refusal(TableRecord record) {
        if (record.table().effectiveStatus() == TableStatus.DELETING) {
            return Optional.of(AdminErrors.beingDeleted(record.table().name()));
        }
        if (record.table().settings().deletionProtection()) {
            return Optional.of(AdminErrors.PROTECTED);
        }
        if (record.status() == TableStatus.CREATING
                || (record.table().isBeingFilled()
                        && !record.table().settings().former().isIncomplete())) {
            return Optional.of(AdminErrors.beingCreated(record.table().name()));
        }
        for (SecondaryIndex.Global index : record.table().schema().globalIndexes()) {
            if (!index.state().equals(SecondaryIndex.State.ACTIVE)) {
                return Optional.of(AdminErrors.INDEXES_CHANGING);
            }
        }
        boolean changesKey = record.table().settings().storage().encryption().change() != null;
        if (record.status() == TableStatus.UPDATING || changesKey) {
            return Optional.of(AdminErrors.beingUpdated(record.table().name()));
        }
        return Optional.empty();
    }
}
