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
public final class EncryptionKeyWarnings {
    private final Consumer<TableDescriptor> warn;
    private final Set<TableId> warned = new TreeSet<>();

    public EncryptionKeyWarnings(Consumer<TableDescriptor> warn) {
        this.warn = warn;
    }

    void note(TableDescriptor table) {
        boolean named = !table.settings().storage().encryption().equals(Encryption.NONE);
        if (named && warned.add(table.id())) {
            warn.accept(table);
        }
    }

    void forget(TableId table) {
        warned.remove(table);
    }
}
