package dev.stator.api.rules;

import dev.stator.api.shapes.KeyType;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import java.util.ArrayList;
import java.util.List;

/** Checks that a key attribute has the same type in the table and in all its indexes. */
final class KeyTypes {
    private KeyTypes() {}

    /** Refuses the key of a new index where the table, or another index, has it as another type. */
    static void check(TableSchema table, SecondaryIndex index) {
        IndexKeySchema wanted = index.keySchema();
        for (IndexKeySchema existing : keys(table)) {
            if (differ(existing, wanted)) {
                throw redefined(describe(existing), describe(wanted));
            }
        }
        for (KeyAttribute attribute : index.definedAttributes()) {
            ScalarType type =
                    table.attributeDefinitions().getOrDefault(attribute.name(), attribute.type());
            if (type != attribute.type()) {
                throw redefined(
                        attribute.name() + ":" + type, attribute.name() + ":" + attribute.type());
            }
        }
    }

    private static ApiException redefined(String existing, String wanted) {
        return Refusal.invalid(
                "Attributes cannot be redefined. Please check that your attribute has the"
                        + " same type as previously defined. Existing schema: "
                        + existing
                        + " New schema: "
                        + wanted);
    }

    private static List<IndexKeySchema> keys(TableSchema table) {
        List<IndexKeySchema> keys = new ArrayList<>();
        KeyAttribute sortKey = table.key().sortKey();
        keys.add(
                new IndexKeySchema(
                        List.of(table.key().partitionKey()),
                        sortKey == null ? List.of() : List.of(sortKey)));
        for (SecondaryIndex index : table.localIndexes()) {
            keys.add(index.keySchema());
        }
        for (SecondaryIndex index : table.globalIndexes()) {
            keys.add(index.keySchema());
        }
        return keys;
    }

    private static boolean differ(IndexKeySchema existing, IndexKeySchema wanted) {
        for (KeyAttribute attribute : wanted.attributes()) {
            if (existing.isKey(attribute.name()) && !existing.attributes().contains(attribute)) {
                return true;
            }
        }
        return false;
    }

    private static String describe(IndexKeySchema key) {
        List<String> elements = new ArrayList<>();
        key.partitionKey().forEach(attribute -> elements.add(describe(attribute, KeyType.HASH)));
        key.sortKey().forEach(attribute -> elements.add(describe(attribute, KeyType.RANGE)));
        return "Schema:" + elements;
    }

    private static String describe(KeyAttribute attribute, KeyType type) {
        return "SchemaElement: key{" + attribute.name() + ":" + attribute.type() + ":" + type + "}";
    }
}
