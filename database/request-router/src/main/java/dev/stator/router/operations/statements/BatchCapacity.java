package dev.stator.router.operations.statements;

import dev.stator.api.shapes.Capacity;
import dev.stator.api.shapes.ConsumedCapacity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.BinaryOperator;

/**
 * Sums what the statements of a batch have consumed, for each table. As in DynamoDB, a write that
 * has failed on its item counts in its table's total alone, and a table on which no statement has
 * succeeded is left out.
 */
final class BatchCapacity {
    private final Map<String, ConsumedCapacity> succeeded = new LinkedHashMap<>();
    private final Map<String, Double> failedUnits = new LinkedHashMap<>();

    void add(ConsumedCapacity consumed) {
        succeeded.merge(consumed.tableName(), consumed, BatchCapacity::sum);
    }

    void addFailed(String tableName, double units) {
        failedUnits.merge(tableName, units, Double::sum);
    }

    List<ConsumedCapacity> report() {
        return succeeded.values().stream().map(this::withFailed).toList();
    }

    private ConsumedCapacity withFailed(ConsumedCapacity consumed) {
        return new ConsumedCapacity(
                consumed.tableName(),
                sum(
                        consumed.total(),
                        Capacity.of(failedUnits.getOrDefault(consumed.tableName(), 0.0))),
                consumed.table(),
                consumed.localSecondaryIndexes(),
                consumed.globalSecondaryIndexes(),
                consumed.vectorWriteBytes());
    }

    private static ConsumedCapacity sum(ConsumedCapacity one, ConsumedCapacity other) {
        return new ConsumedCapacity(
                one.tableName(),
                sum(one.total(), other.total()),
                one.table().map(table -> sum(table, other.table().orElseThrow())),
                merged(
                        one.localSecondaryIndexes(),
                        other.localSecondaryIndexes(),
                        BatchCapacity::sum),
                merged(
                        one.globalSecondaryIndexes(),
                        other.globalSecondaryIndexes(),
                        BatchCapacity::sum),
                merged(one.vectorWriteBytes(), other.vectorWriteBytes(), Long::sum));
    }

    private static Capacity sum(Capacity one, Capacity other) {
        return Capacity.of(one.capacityUnits() + other.capacityUnits());
    }

    private static <T> SequencedMap<String, T> merged(
            Map<String, T> one, Map<String, T> other, BinaryOperator<T> sum) {
        SequencedMap<String, T> both = new LinkedHashMap<>(one);
        other.forEach((index, units) -> both.merge(index, units, sum));
        return both;
    }
}
