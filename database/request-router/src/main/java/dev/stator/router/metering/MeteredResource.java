package dev.stator.router.metering;

import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.Tenant;

/**
 * Names a resource with its own capacity: a table with its local indexes, or a global index.
 *
 * @param index empty for a table
 */
public record MeteredResource(String accountId, String table, String index) {
    /** Stands for all that exceed a bound on the number of resources. No table has this name. */
    public static final MeteredResource OTHERS = new MeteredResource("", "(others)", "");

    /** Returns whether the cluster itself owns the table, for its canaries. */
    public boolean isOfProbes() {
        return Tenant.accountOf(accountId) == Tenant.PROBES;
    }

    /**
     * @param owner the identity of the table, or of one of its global indexes
     */
    static MeteredResource of(TableDescriptor table, TableId owner) {
        if (owner.equals(table.id())) {
            return new MeteredResource(table.accountId(), table.name(), "");
        }
        for (SecondaryIndex.Global index : table.schema().globalIndexes()) {
            if (index.placement().id().equals(owner)) {
                return new MeteredResource(table.accountId(), table.name(), index.name());
            }
        }
        return OTHERS;
    }
}
