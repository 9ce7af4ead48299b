package dev.stator.controlplane.autoadmin.tables;

import dev.stator.model.table.Encryption;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reports, once for each table, that its settings name a key for encryption at rest. Stator
 * encrypts nothing, and the operator should know that a client expects it to.
 */
public final class NamedKeys {
    private final Consumer<TableDescriptor> tell;
    private final Set<TableId> told = new TreeSet<>();

    public NamedKeys(Consumer<TableDescriptor> tell) {
        this.tell = tell;
    }

    void note(TableDescriptor table) {
        boolean named = !table.settings().storage().encryption().equals(Encryption.NONE);
        if (named && told.add(table.id())) {
            tell.accept(table);
        }
    }

    void forget(TableId table) {
        told.remove(table);
    }
}
