package dev.stator.api.rules;

import dev.stator.api.shapes.AttributeDefinition;
import dev.stator.api.shapes.GlobalSecondaryIndex;
import dev.stator.api.shapes.KeySchemaElement;
import dev.stator.api.shapes.KeyType;
import dev.stator.api.shapes.LocalSecondaryIndex;
import dev.stator.api.shapes.VectorIndex;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.Throughput;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;

/** Converts the members of a validated request into the model's types for tables. */
public final class TableConversion {
    private TableConversion() {}

    public static SequencedMap<String, ScalarType> definitions(
            List<AttributeDefinition> definitions) {
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>();
        for (AttributeDefinition definition : definitions) {
            types.put(definition.attributeName(), definition.attributeType());
        }
        return types;
    }

    public static KeySchema keySchema(
            List<KeySchemaElement> schema, Map<String, ScalarType> definitions) {
        KeyAttribute partitionKey = attribute(schema.getFirst().attributeName(), definitions);
        return schema.size() == 1
                ? KeySchema.of(partitionKey)
                : new KeySchema(
                        partitionKey, attribute(schema.getLast().attributeName(), definitions));
    }

    public static SecondaryIndex.Local localIndex(
            LocalSecondaryIndex index, Map<String, ScalarType> definitions) {
        return new SecondaryIndex.Local(
                index.indexName(),
                indexKey(index.keySchema(), definitions),
                projection(index.projection()));
    }

    public static SecondaryIndex.Global globalIndex(
            GlobalSecondaryIndex index,
            Map<String, ScalarType> definitions,
            SecondaryIndex.State state,
            Throughput throughput) {
        return new SecondaryIndex.Global(
                index.indexName(),
                indexKey(index.keySchema(), definitions),
                projection(index.projection()),
                state,
                throughput);
    }

    public static SecondaryIndex.Global vectorIndex(
            VectorIndex index, KeySchema tableKey, Map<String, ScalarType> definitions) {
        return SecondaryIndex.Global.ofVectors(
                index.indexName(),
                tableKey,
                projection(index.projection()),
                VectorIndexRules.schemaOf(index, definitions));
    }

    private static IndexKeySchema indexKey(
            List<KeySchemaElement> schema, Map<String, ScalarType> definitions) {
        return new IndexKeySchema(
                attributes(KeySchemaRules.namesOf(schema, KeyType.HASH), definitions),
                attributes(KeySchemaRules.namesOf(schema, KeyType.RANGE), definitions));
    }

    private static List<KeyAttribute> attributes(
            List<String> names, Map<String, ScalarType> definitions) {
        List<KeyAttribute> attributes = new ArrayList<>(names.size());
        for (String name : names) {
            attributes.add(attribute(name, definitions));
        }
        return attributes;
    }

    private static KeyAttribute attribute(String name, Map<String, ScalarType> definitions) {
        return new KeyAttribute(name, Objects.requireNonNull(definitions.get(name), name));
    }

    static IndexProjection projection(dev.stator.api.shapes.IndexProjection projection) {
        return new IndexProjection(
                projection.projectionType().orElseThrow(),
                projection.nonKeyAttributes().orElse(List.of()));
    }
}
