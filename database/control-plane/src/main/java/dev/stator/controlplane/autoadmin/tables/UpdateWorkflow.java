package dev.stator.controlplane.autoadmin.tables;

import dev.stator.api.rules.TableChanges;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Completes a change of a table's or an index's settings. It publishes the change, and sets table
 * and indexes ACTIVE when no router uses the old state. If the stream was enabled or disabled, it
 * also waits until {@link DefinitionWorkflow} has notified all partitions.
 */
final class UpdateWorkflow implements Workflow {
    private final AdminContext context;
    private final TableId table;
    private final TrackedSettings tracked;
    private final RouterWait routerWait;
    private boolean committing;

    /** The settings whose changes this workflow completes. */
    private record TrackedSettings(
            TableSchema schema,
            TableSettings.Billing billing,
            TableSettings.Storage storage,
            TableSettings.@Nullable Stream stream) {
        static TrackedSettings of(TableRecord record) {
            TableSettings settings = record.table().settings();
            return new TrackedSettings(
                    record.table().schema(),
                    settings.billing(),
                    settings.storage(),
                    settings.stream());
        }
    }

    private UpdateWorkflow(AdminContext context, TableRecord record) {
        this.context = context;
        this.table = record.id();
        this.tracked = TrackedSettings.of(record);
        this.routerWait = new RouterWait(context, table);
    }

    /** Returns the workflow if settings are changing; creating or deleting an index needs none. */
    static Optional<Workflow> of(AdminContext context, TableRecord record) {
        return isNeeded(record)
                ? Optional.of(new UpdateWorkflow(context, record))
                : Optional.empty();
    }

    @Override
    public void advance() {
        boolean isStreamConfirmed =
                context.tables().find(table).filter(TableRecord::isStreamConfirmed).isPresent();
        if (!committing && routerWait.isOver() && isStreamConfirmed) {
            committing = true;
            context.change(table, this::activated, () -> {});
        }
    }

    /**
     * A further change of the tracked settings needs a new wait for routers; tags and the like do
     * not.
     */
    @Override
    public boolean isFor(TableRecord record) {
        return isNeeded(record) && tracked.equals(TrackedSettings.of(record));
    }

    private static boolean isNeeded(TableRecord record) {
        boolean changesKey = record.table().settings().storage().encryption().change() != null;
        return isOfTable(record) || isOfIndexes(record) || changesKey;
    }

    private Optional<TableRecord> activated(TableRecord record) {
        if (!isFor(record) || !record.isStreamConfirmed()) {
            return Optional.empty();
        }
        TableDescriptor updated = TableChanges.withUpdateDone(record.table());
        return Optional.of(
                record.changed(
                        isOfTable(record) ? updated.withStatus(TableStatus.ACTIVE) : updated));
    }

    /**
     * Returns whether the table is UPDATING because of its own settings, not because of an index.
     */
    private static boolean isOfTable(TableRecord record) {
        return record.status() == TableStatus.UPDATING && !IndexWorkflow.keepsTableUpdating(record);
    }

    private static boolean isOfIndexes(TableRecord record) {
        return record.table().schema().globalIndexes().stream()
                .anyMatch(index -> index.state().status() == IndexStatus.UPDATING);
    }
}
