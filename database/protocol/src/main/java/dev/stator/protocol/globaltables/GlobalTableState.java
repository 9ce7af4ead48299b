package dev.stator.protocol.globaltables;

import dev.stator.model.table.TableDescriptor;

/**
 * A table that has replicas in other regions or remembers a removed one, as auto-admin knows it.
 *
 * @param table its header
 * @param isDefined whether all its partitions know its replicas, its round and its stream
 */
public record GlobalTableState(TableDescriptor table, boolean isDefined) {
    public boolean isGlobal() {
        return table.settings().global() != null;
    }
}
