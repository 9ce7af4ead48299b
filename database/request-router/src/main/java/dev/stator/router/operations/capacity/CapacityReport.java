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

/** What requests consumed, and how much of it a response says (API reference, ConsumedCapacity). */
public final class CapacityReport {
    private CapacityReport() {}

    /** Returns what a charge takes of the table and of each index. */
    public static ConsumedCapacity of(TableReference reference, ConsumedUnits charge) {
        double tableUnits = charge.units();
        ConsumedCapacity consumed = ConsumedCapacity.none(reference.given());
        for (IndexUnits index : charge.indexes()) {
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
                charge.access() == Access.WRITE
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

    /** What a response says; nothing unless it was asked for. */
    public static Optional<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity asked, ConsumedCapacity consumed) {
        return of(asked, consumed, CapacityReport::sum);
    }

    /** What the response to a batch says, table by table. */
    public static List<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity asked, List<ConsumedCapacity> consumed) {
        return of(asked, consumed, CapacityReport::sum);
    }

    /** What the response to a transaction says, table by table, read and write units apart. */
    static List<dev.stator.api.shapes.ConsumedCapacity> ofTransaction(
            ReturnConsumedCapacity asked, List<ConsumedCapacity> consumed) {
        return of(asked, consumed, CapacityReport::apart);
    }

    private static List<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity asked, List<ConsumedCapacity> consumed, Form form) {
        List<dev.stator.api.shapes.ConsumedCapacity> report = new ArrayList<>();
        for (ConsumedCapacity ofTable : consumed) {
            of(asked, ofTable, form).ifPresent(report::add);
        }
        return report;
    }

    private static Optional<dev.stator.api.shapes.ConsumedCapacity> of(
            ReturnConsumedCapacity asked, ConsumedCapacity consumed, Form form) {
        return switch (asked) {
            case NONE -> Optional.empty();
            case TOTAL -> Optional.of(total(consumed, form));
            case INDEXES -> Optional.of(byIndex(consumed, form));
        };
    }

    private static dev.stator.api.shapes.ConsumedCapacity total(
            ConsumedCapacity consumed, Form form) {
        return new dev.stator.api.shapes.ConsumedCapacity(
                consumed.tableName(),
                form.of(consumed.total()),
                Optional.empty(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>(),
                new LinkedHashMap<>());
    }

    private static dev.stator.api.shapes.ConsumedCapacity byIndex(
            ConsumedCapacity consumed, Form form) {
        return new dev.stator.api.shapes.ConsumedCapacity(
                consumed.tableName(),
                form.of(consumed.total()),
                Optional.of(form.of(consumed.table())),
                units(consumed.localIndexes(), form),
                units(consumed.globalIndexes(), form),
                consumed.vectorWriteBytes());
    }

    private static SequencedMap<String, Capacity> units(
            SequencedMap<String, dev.stator.model.capacity.ReadWriteUnits> indexes, Form form) {
        SequencedMap<String, Capacity> units = new LinkedHashMap<>();
        indexes.forEach((name, capacity) -> units.put(name, form.of(capacity)));
        return units;
    }

    /** How units are told. */
    private interface Form {
        Capacity of(dev.stator.model.capacity.ReadWriteUnits capacity);
    }

    private static Capacity sum(dev.stator.model.capacity.ReadWriteUnits capacity) {
        return Capacity.of(capacity.total());
    }

    private static Capacity apart(dev.stator.model.capacity.ReadWriteUnits capacity) {
        return new Capacity(
                capacity.total(), present(capacity.readUnits()), present(capacity.writeUnits()));
    }

    private static OptionalDouble present(double units) {
        return units == 0 ? OptionalDouble.empty() : OptionalDouble.of(units);
    }
}
