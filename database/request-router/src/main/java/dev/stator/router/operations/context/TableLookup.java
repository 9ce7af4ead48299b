package dev.stator.router.operations.context;

import dev.stator.api.rules.Refusal;
import dev.stator.model.table.TableDescriptor;
import java.util.function.Consumer;

/** Finds the tables of requests that read and write items. */
public final class TableLookup {
    private TableLookup() {}

    /**
     * Continues with the table. The operation fails if it is missing or does not serve items yet.
     */
    public static void find(
            OperationContext context, TableReference reference, Consumer<TableDescriptor> then) {
        reference.checkItemAccess(context);
        context.findTable(
                reference.name(),
                found -> {
                    TableDescriptor table = found.orElseThrow(Refusal::noSuchTable);
                    if (!table.servesItems()) {
                        throw Refusal.noSuchTable();
                    }
                    then.accept(table);
                });
    }
}
