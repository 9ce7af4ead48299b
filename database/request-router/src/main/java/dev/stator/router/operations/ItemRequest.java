package dev.stator.router.operations;

import java.util.Collection;

/**
 * A request that reads or writes items, and names their tables in its members. A PartiQL statement
 * is none.
 */
public interface ItemRequest extends ApiRequest {
    /**
     * Returns the tables' names or ARNs. A request that fails before any look-up counts for their
     * availability.
     */
    Collection<String> namedTables();
}
