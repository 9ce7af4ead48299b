package dev.stator.model.capacity;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * What a request, or a part of one, consumed of a table and its indexes. The request chooses what
 * its response reports: nothing, the total, or each index too. Only transactions report read and
 * write units separately.
 *
 * @param tableName as the request named it, name or ARN
 * @param table the table alone; zero for a read of a global index
 * @param localIndexes by name, only those that consumed something
 * @param globalIndexes by name, only those that consumed something
 * @param vectorWriteBytes by the name of the vector index; they are no part of the total
 */
public record ConsumedCapacity(
        String tableName,
        ReadWriteUnits table,
        SequencedMap<String, ReadWriteUnits> localIndexes,
        SequencedMap<String, ReadWriteUnits> globalIndexes,
        SequencedMap<String, Long> vectorWriteBytes) {
    public ConsumedCapacity {
        localIndexes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(localIndexes));
        globalIndexes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(globalIndexes));
        vectorWriteBytes =
                Collections.unmodifiableSequencedMap(new LinkedHashMap<>(vectorWriteBytes));
    }

    public static ConsumedCapacity none(String tableName) {
        return ofTable(tableName, ReadWriteUnits.NONE);
    }

    public static ConsumedCapacity ofTable(String tableName, ReadWriteUnits table) {
        return new ConsumedCapacity(
                tableName,
                table,
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>());
    }

    /** Returns the sum over the table and all indexes. */
    public ReadWriteUnits total() {
        ReadWriteUnits total = table;
        for (ReadWriteUnits index : localIndexes.values()) {
            total = total.plus(index);
        }
        for (ReadWriteUnits index : globalIndexes.values()) {
            total = total.plus(index);
        }
        return total;
    }

    public ConsumedCapacity plusTable(ReadWriteUnits more) {
        return new ConsumedCapacity(
                tableName, table.plus(more), localIndexes, globalIndexes, vectorWriteBytes);
    }

    public ConsumedCapacity plusLocalIndex(String name, ReadWriteUnits more) {
        return new ConsumedCapacity(
                tableName, table, added(localIndexes, name, more), globalIndexes, vectorWriteBytes);
    }

    public ConsumedCapacity plusGlobalIndex(String name, ReadWriteUnits more) {
        return new ConsumedCapacity(
                tableName, table, localIndexes, added(globalIndexes, name, more), vectorWriteBytes);
    }

    public ConsumedCapacity plusVectorIndex(String name, long bytes) {
        SequencedMap<String, Long> sum = new LinkedHashMap<>(vectorWriteBytes);
        sum.merge(name, bytes, Long::sum);
        return new ConsumedCapacity(tableName, table, localIndexes, globalIndexes, sum);
    }

    /** The sum with what another part of the request consumed of the same table. */
    public ConsumedCapacity plus(ConsumedCapacity other) {
        ConsumedCapacity sum = plusTable(other.table);
        for (var index : other.localIndexes.entrySet()) {
            sum = sum.plusLocalIndex(index.getKey(), index.getValue());
        }
        for (var index : other.globalIndexes.entrySet()) {
            sum = sum.plusGlobalIndex(index.getKey(), index.getValue());
        }
        for (var index : other.vectorWriteBytes.entrySet()) {
            sum = sum.plusVectorIndex(index.getKey(), index.getValue());
        }
        return sum;
    }

    private static SequencedMap<String, ReadWriteUnits> added(
            SequencedMap<String, ReadWriteUnits> indexes, String name, ReadWriteUnits more) {
        SequencedMap<String, ReadWriteUnits> sum = new LinkedHashMap<>(indexes);
        sum.merge(name, more, ReadWriteUnits::plus);
        return sum;
    }
}
