package dev.stator.core.wire;

import dev.stator.model.table.TableId;

/**
 * The write units that one change of an item costs in one secondary index.
 *
 * @param global the identity of a global index; {@link TableId#NONE} for a local one
 */
public record IndexUnits(String name, TableId global, int units) {
    public boolean isLocal() {
        return global.equals(TableId.NONE);
    }
}
