package dev.stator.protocol.items;

import dev.stator.model.table.TableId;

/**
 * The write units that one change of an item costs in one secondary index.
 *
 * @param global the identity of a global index; {@link TableId#NONE} for a local one
 * @param vectorBytes what a vector index reports in place of the units; zero for any other index
 */
public record IndexUnits(String name, TableId global, int units, int vectorBytes) {
    public IndexUnits(String name, TableId global, int units) {
        this(name, global, units, 0);
    }

    public boolean isOfVectors() {
        return vectorBytes != 0;
    }

    public boolean isLocal() {
        return global.equals(TableId.NONE);
    }
}
