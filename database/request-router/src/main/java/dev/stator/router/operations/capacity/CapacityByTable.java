package dev.stator.router.operations.capacity;

import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.capacity.ConsumedCapacity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** What the actions of a transaction consumed, summed up for each table as the request named it. */
public final class CapacityByTable {
    private final SequencedMap<String, ConsumedCapacity> tables = new LinkedHashMap<>();

    public void add(ConsumedCapacity consumed) {
        tables.merge(consumed.tableName(), consumed, ConsumedCapacity::plus);
    }

    /** Returns the response's entries, in the order in which the request first named the tables. */
    public List<dev.stator.api.shapes.ConsumedCapacity> report(ReturnConsumedCapacity requested) {
        return CapacityReport.ofTransaction(requested, List.copyOf(tables.values()));
    }
}
