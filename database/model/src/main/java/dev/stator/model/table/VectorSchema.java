package dev.stator.model.table;

import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.NumberList;
import dev.stator.model.error.ApiException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What makes a global index a vector index.
 *
 * @param attribute holds an item's vector, as a list of numbers
 */
public record VectorSchema(
        String attribute, int dimensions, DistanceFunction distance, List<Element> searchSchema) {
    public static final int DIMENSIONS_MAX = 4_096;

    /** An attribute of the SearchSchema: the HASH attribute, or an inline filter. */
    public record Element(KeyAttribute attribute, boolean isHash) {}

    public VectorSchema {
        searchSchema = List.copyOf(searchSchema);
    }

    public Optional<KeyAttribute> hash() {
        return searchSchema.stream().filter(Element::isHash).map(Element::attribute).findFirst();
    }

    public List<KeyAttribute> searchAttributes() {
        return searchSchema.stream().map(Element::attribute).toList();
    }

    /** Returns the key of the index: the HASH attribute, or else the key of its table. */
    public IndexKeySchema indexKey(KeySchema table) {
        return hash().map(hash -> new IndexKeySchema(List.of(hash), List.of()))
                .orElseGet(() ->
                        new IndexKeySchema(
                                List.of(table.partitionKey()),
                                Optional.ofNullable(table.sortKey()).stream().toList()));
    }

    /**
     * Returns an item's encoded vector; null if it has none, or if {@link #check} would refuse it.
     */
    @Nullable Bytes vectorOf(Item item) {
        for (Element element : searchSchema) {
            AttributeValue value = item.get(element.attribute().name());
            if (value != null && !element.attribute().type().matches(value)) {
                return null;
            }
        }
        return item.get(attribute) instanceof AttributeValue.L(var elements)
                        && elements.size() == dimensions
                ? Vectors.encode(elements)
                : null;
    }

    /**
     * Checks the attributes that a write changes. The others may be older than the index.
     *
     * @throws ApiException (validation) if the index cannot take one
     */
    public void check(String indexName, Item before, Item after) {
        AttributeValue vector = after.get(attribute);
        if (vector != null && !vector.equals(before.get(attribute))) {
            checkVector(indexName, vector);
        }
        for (Element element : searchSchema) {
            KeyAttribute typed = element.attribute();
            AttributeValue value = after.get(typed.name());
            if (value != null
                    && !typed.type().matches(value)
                    && !value.equals(before.get(typed.name()))) {
                throw invalid(
                        indexName,
                        "Attribute '%s' type mismatch. Expected: %s, Actual: %s."
                                .formatted(typed.name(), typed.type(), value.typeName()));
            }
        }
    }

    private void checkVector(String indexName, AttributeValue vector) {
        if (!(vector instanceof AttributeValue.L(var elements))) {
            throw invalid(
                    indexName,
                    "Invalid type for parameter %s, Expected: 32-bit floating point number list"
                            .formatted(attribute));
        }
        if (elements.size() != dimensions) {
            throw invalid(
                    indexName,
                    "Invalid size for parameter %s, Expected: %s, Actual: %s"
                            .formatted(attribute, dimensions, elements.size()));
        }
        if (elements instanceof NumberList) {
            return; // Its numbers are far below the largest float.
        }
        for (int i = 0; i < dimensions; i++) {
            AttributeValue element = elements.get(i);
            if (!Float.isFinite(Vectors.toFloat(element))) {
                String place = " for parameter " + attribute + "[" + i + "], ";
                throw invalid(
                        indexName,
                        element instanceof AttributeValue.N(var number)
                                ? "Invalid value%sValue: %s is outside valid range [-3.4028235E38, 3.4028235E38]."
                                        .formatted(place, number.value())
                                : "Invalid type%sExpected: 32-bit floating point number, Actual: %s."
                                        .formatted(place, element.typeName()));
            }
        }
    }

    private static ApiException invalid(String indexName, String problem) {
        return ApiException.validation(
                "One or more parameter values were invalid. "
                        + problem
                        + " IndexName: "
                        + indexName);
    }
}
