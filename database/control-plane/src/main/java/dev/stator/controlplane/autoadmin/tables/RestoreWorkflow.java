package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.Restore;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Completes one phase of a restored table. It goes on only while the table's job is running, so a
 * table whose job was cancelled never opens.
 *
 * <pre>
 * LOADING   the job loads the items, and ends this phase itself
 * INDEXING  every partition learns of the global indexes and backfills them
 * OPENING   MemDS is notified that the table is open; then the record drops the restore
 * </pre>
 */
final class RestoreWorkflow implements Workflow {
    private final AdminContext context;
    private final TableId table;
    private final Restore restore;
    private final List<TableId> indexes;
    private final DefinitionPush definitionPush;
    private boolean committing;

    private RestoreWorkflow(AdminContext context, TableRecord record, Restore restore) {
        this.context = context;
        this.table = record.id();
        this.restore = restore;
        this.indexes =
                record.table().schema().globalIndexes().stream()
                        .map(index -> index.placement().id())
                        .toList();
        this.definitionPush = new DefinitionPush(context, record);
    }

    /** Returns the workflow if a restore is filling the table. */
    static Optional<Workflow> of(AdminContext context, TableRecord record) {
        return Optional.ofNullable(record.table().settings().restore())
                .map(restore -> new RestoreWorkflow(context, record, restore));
    }

    @Override
    public boolean isFor(TableRecord record) {
        return record.isIn(restore.phase());
    }

    @Override
    public void defined(TableDefined answer) {
        definitionPush.defined(answer);
    }

    @Override
    public void advance() {
        switch (restore.phase()) {
            case LOADING -> {}
            case INDEXING -> {
                if (!indexes.isEmpty()) {
                    definitionPush.ask();
                }
                if (indexes.stream().allMatch(definitionPush::isBackfilled)) {
                    commit(record -> record.withRestore(restore.in(Restore.Phase.OPENING)));
                }
            }
            case OPENING -> {
                if (context.feed().isConfirmed(table)) {
                    commit(this::restored);
                }
            }
        }
    }

    private TableRecord restored(TableRecord record) {
        TableDescriptor filled = record.table();
        return record.changed(
                filled.withSettings(filled.settings().restoredAt(context.wallMillis())));
    }

    private void commit(UnaryOperator<TableRecord> change) {
        if (!committing && isJobRunning()) {
            committing = true;
            context.change(
                    table,
                    record ->
                            isFor(record) && isJobRunning()
                                    ? Optional.of(change.apply(record))
                                    : Optional.empty(),
                    () -> committing = false);
        }
    }

    private boolean isJobRunning() {
        return context.records().jobs().isRunning(table.value());
    }
}
