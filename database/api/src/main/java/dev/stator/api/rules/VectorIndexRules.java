package dev.stator.api.rules;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.tables.TableChange;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Validates the vector indexes of a table (API reference, CreateTable: VectorIndexes). */
public final class VectorIndexRules {
    static final int INDEXES_MAX = 5;
    private static final int INLINE_FILTERS_MAX = 18;

    private VectorIndexRules() {}

    /** Checks an index by itself, and returns its schema. */
    static VectorSchema schemaOf(VectorIndex index, Map<String, ScalarType> definitions) {
        if (index.dimensions() < 1 || index.dimensions() > VectorSchema.DIMENSIONS_MAX) {
            throw Refusal.invalid(
                    "Number of dimensions must be between 1 and "
                            + VectorSchema.DIMENSIONS_MAX
                            + " inclusive.");
        }
        SequencedMap<String, VectorSchema.Element> elements = new LinkedHashMap<>();
        for (VectorIndex.Element element : index.searchSchema()) {
            String name = element.attributeName();
            ScalarType type = definitions.get(name);
            if (type == null) {
                throw Refusal.invalid(
                        "One element in SearchSchema is not defined in attribute definitions");
            }
            boolean isHash = element.type() == VectorIndex.ElementType.HASH;
            if (elements.put(name, new VectorSchema.Element(new KeyAttribute(name, type), isHash))
                    != null) {
                throw Refusal.invalid("SearchSchema contains a duplicate AttributeName");
            }
        }
        long hashes = elements.values().stream().filter(VectorSchema.Element::isHash).count();
        if (hashes > 1 || elements.size() - hashes > INLINE_FILTERS_MAX) {
            throw Refusal.invalid(
                    "SearchSchema can have at most 1 HASH and "
                            + INLINE_FILTERS_MAX
                            + " INLINE_FILTER elements");
        }
        return new VectorSchema(
                index.attribute(),
                index.dimensions(),
                index.distance(),
                List.copyOf(elements.values()));
    }

    /**
     * Checks the vector indexes against each other and against their table, and returns the schema.
     */
    public static TableSchema checked(TableSchema schema, BillingMode mode) {
        List<SecondaryIndex.Global> indexes = schema.vectorIndexes();
        if (!indexes.isEmpty() && mode != BillingMode.PAY_PER_REQUEST) {
            throw onDemandOnly();
        }
        if (indexes.size() > INDEXES_MAX) {
            throw Refusal.invalid(
                    "VectorIndex count exceeds the per-table limit of " + INDEXES_MAX);
        }
        if (schema.globalIndexes().size() > IndexRules.MAX_GLOBAL_INDEXES) {
            throw Refusal.invalid(
                    "GlobalSecondaryIndex and VectorIndex count exceeds the per-table limit of "
                            + IndexRules.MAX_GLOBAL_INDEXES);
        }
        Map<String, Integer> dimensions = new HashMap<>();
        for (SecondaryIndex.Global index : indexes) {
            VectorSchema vector = index.vector().orElseThrow();
            if (schema.attributeDefinitions().containsKey(vector.attribute())) {
                throw conflict(
                        vector,
                        "A VectorAttribute cannot be a key or an element of a SearchSchema.");
            }
            if (dimensions.computeIfAbsent(vector.attribute(), _ -> vector.dimensions())
                    != vector.dimensions()) {
                throw conflict(
                        vector,
                        "All VectorIndexes on the same vector attribute must use the same dimensions.");
            }
        }
        return schema;
    }

    static ApiException onDemandOnly() {
        return Refusal.invalid("Vector indexes are only supported for PAY_PER_REQUEST tables");
    }

    private static ApiException conflict(VectorSchema vector, String rule) {
        return Refusal.invalid(
                "Conflicting attribute definition for '" + vector.attribute() + "'. " + rule);
    }

    /** Returns the change that one of the VectorIndexUpdates asks for. */
    public static TableChange.IndexChange changeOf(
            VectorIndex.Update update, List<AttributeDefinition> definitions) {
        if (update.create().isPresent() == update.delete().isPresent()) {
            throw Refusal.invalid(
                    "Exactly one of VectorIndexUpdate.Create and VectorIndexUpdate.Delete must be specified");
        }
        if (update.delete().isPresent()) {
            return new TableChange.DropVectorIndex(update.delete().get());
        }
        VectorIndex index = update.create().orElseThrow();
        new IndexRules(new KeySchemaRules(definitions), List.of(), BillingMode.PAY_PER_REQUEST)
                .checkVector(List.of(index));
        return new TableChange.AddVectorIndex(
                index.indexName(),
                TableConversion.projection(index.projection()),
                schemaOf(index, TableConversion.definitions(definitions)));
    }
}
