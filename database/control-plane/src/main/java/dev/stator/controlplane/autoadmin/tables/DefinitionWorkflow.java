package dev.stator.controlplane.autoadmin.tables;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import java.util.Optional;

/**
 * Sends a table's changed definition, such as its stream or time to live, to its partitions until
 * all have confirmed it. During a change of the stream the table is UPDATING, and {@link
 * UpdateWorkflow} makes it ACTIVE afterwards.
 */
final class DefinitionWorkflow implements Workflow {
    private final AdminContext context;
    private final TableId table;
    private final TableDefinition definition;
    private final DefinitionPush definitionPush;
    private boolean committing;

    private DefinitionWorkflow(AdminContext context, TableRecord record) {
        this.context = context;
        this.table = record.id();
        this.definition = record.definition();
        this.definitionPush = new DefinitionPush(context, record);
    }

    /** Returns the workflow if a partition may not know the table's current definition. */
    static Optional<Workflow> of(AdminContext context, TableRecord record) {
        return record.isDefined()
                ? Optional.empty()
                : Optional.of(new DefinitionWorkflow(context, record));
    }

    /** Ignores changes of the record that leave the definition as it is. */
    @Override
    public boolean isFor(TableRecord record) {
        return !record.isDefined() && record.definition().equals(definition);
    }

    @Override
    public void defined(TableDefined answer) {
        definitionPush.defined(answer);
    }

    @Override
    public void advance() {
        definitionPush.ask();
        if (!committing && definitionPush.isConfirmed()) {
            committing = true;
            context.change(table, this::markDefined, () -> committing = false);
        }
    }

    private Optional<TableRecord> markDefined(TableRecord record) {
        return isFor(record) ? Optional.of(definitionPush.markDefined(record)) : Optional.empty();
    }
}
