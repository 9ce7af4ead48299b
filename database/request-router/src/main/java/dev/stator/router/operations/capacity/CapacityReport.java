package dev.stator.router.operations.capacity;

import dev.stator.api.shapes.Capacity;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.capacity.ConsumedCapacity;
import dev.stator.model.capacity.ReadKind;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SequencedMap;

/**
 * Converts consumed capacity into the form and detail that a request asks for (API reference,
 * ConsumedCapacity).
 */
public final class CapacityReport {
    private CapacityReport() {}

    /** Splits consumed units between the table and its indexes. */
    public static ConsumedCapacity of(TableReference reference, ConsumedUnits consumedUnits) {
        double tableUnits = consumedUnits.units();
        ConsumedCapacity consumed = ConsumedCapacity.none(reference.given());
        for (IndexUnits index : consumedUnits.indexes()) {
            if (index.isLocal()) {
                tableUnits -= index.units();
                consumed = consumed.plusLocalIndex(index.name(), write(index.units()));
            } else if (index.isOfVectors()) {
                consumed = consumed.plusVectorIndex(index.name(), index.vectorBytes());
            } else {
                consumed = consumed.plusGlobalIndex(index.name(), write(index.units()));
            }
        }
        return consumed.plusTable(
                consumedUnits.access() == Access.WRITE
                        ? write(tableUnits)
                        : dev.stator.model.capacity.ReadWriteUnits.read(tableUnits));
    }

    /** Returns what the read of one item, or of none, consumes. */
    public static ConsumedCapacity ofRead(TableReference reference, int sizeBytes, ReadKind kind) {
        return of(reference, ConsumedUnits.ofRead(sizeBytes, kind));
    }

    private static dev.stator.model.capacity.ReadWriteUnits write(double units) {
        return dev.stator.model.capacity.ReadWriteUnits.write(units);
    }

    /** Returns the response's ConsumedCapacity; empty unless it was requested. */
    public static Optional<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity requested, ConsumedCapacity consumed) {
        return of(requested, consumed, CapacityReport::sum);
    }

    /** Returns an entry for each table of a batch. */
    public static List<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity requested, List<ConsumedCapacity> consumed) {
        return of(requested, consumed, CapacityReport::sum);
    }

    /** Returns an entry for each table of a transaction, with separate read and write units. */
    static List<dev.stator.api.shapes.ConsumedCapacity> ofTransaction(
            ReturnConsumedCapacity requested, List<ConsumedCapacity> consumed) {
        return of(requested, consumed, CapacityReport::separated);
    }

    private static List<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity requested, List<ConsumedCapacity> consumed, UnitsFormat format) {
        List<dev.stator.api.shapes.ConsumedCapacity> report = new ArrayList<>();
        for (ConsumedCapacity ofTable : consumed) {
            of(requested, ofTable, format).ifPresent(report::add);
        }
        return report;
    }

    private static Optional<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity requested, ConsumedCapacity consumed, UnitsFormat format) {
        return switch (requested) {
            case NONE -> Optional.empty();
            case TOTAL -> Optional.of(total(consumed, format));
            case INDEXES -> Optional.of(byIndex(consumed, format));
        };
    }

    private static dev.stator.api.shapes.ConsumedCapacity total(
            ConsumedCapacity consumed, UnitsFormat format) {
        return new dev.stator.api.shapes.ConsumedCapacity(
                consumed.tableName(),
                format.of(consumed.total()),
                Optional.empty(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>());
    }

    private static dev.stator.api.shapes.ConsumedCapacity byIndex(
            ConsumedCapacity consumed, UnitsFormat format) {
        return new dev.stator.api.shapes.ConsumedCapacity(
                consumed.tableName(),
                format.of(consumed.total()),
                Optional.of(format.of(consumed.table())),
                units(consumed.localIndexes(), format),
                units(consumed.globalIndexes(), format),
                consumed.vectorWriteBytes());
    }

    private static SequencedMap<String, Capacity> units(
            SequencedMap<String, dev.stator.model.capacity.ReadWriteUnits> indexes,
            UnitsFormat format) {
        SequencedMap<String, Capacity> units = new LinkedHashMap<>();
        indexes.forEach((name, capacity) -> units.put(name, format.of(capacity)));
        return units;
    }

    /** Reports read and write units either summed or separately. */
    private interface UnitsFormat {
        Capacity of(dev.stator.model.capacity.ReadWriteUnits capacity);
    }

    private static Capacity sum(dev.stator.model.capacity.ReadWriteUnits capacity) {
        return Capacity.of(capacity.total());
    }

    private static Capacity separated(dev.stator.model.capacity.ReadWriteUnits capacity) {
        return new Capacity(
                capacity.total(), present(capacity.readUnits()), present(capacity.writeUnits()));
    }

    private static OptionalDouble present(double units) {
        return units == 0 ? OptionalDouble.empty() : OptionalDouble.of(units);
    }
}
