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
 * UpdateWork} makes it ACTIVE afterwards.
 */
final class DefiningWork implements Work {
    private final AdminContext context;
    private final TableId table;
    private final TableDefinition definition;
    private final TableDefining defining;
    private boolean committing;

    private DefiningWork(AdminContext context, TableRecord record) {
        this.context = context;
        this.table = record.id();
        this.definition = record.definition();
        this.defining = new TableDefining(context, record);
    }

    /** Returns the work if a partition may not know the table's current definition. */
    static Optional<Work> of(AdminContext context, TableRecord record) {
        return record.isDefined()
                ? Optional.empty()
                : Optional.of(new DefiningWork(context, record));
    }

    /** Ignores changes of the record that leave the definition as it is. */
    @Override
    public boolean isFor(TableRecord record) {
        return !record.isDefined() && record.definition().equals(definition);
    }

    @Override
    public void defined(TableDefined answer) {
        defining.defined(answer);
    }

    @Override
    public void advance() {
        defining.ask();
        if (!committing && defining.isKnown()) {
            committing = true;
            context.change(table, this::noted, () -> committing = false);
        }
    }

    private Optional<TableRecord> noted(TableRecord record) {
        return isFor(record) ? Optional.of(defining.noted(record)) : Optional.empty();
    }
}
