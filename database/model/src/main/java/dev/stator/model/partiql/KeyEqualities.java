package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The WHERE clause of a write, split into the item's key and the remaining condition. */
public record KeyEqualities(Item key, Optional<Condition> condition) {

    /**
     * Takes a WHERE clause apart.
     *
     * @param key of the table
     * @throws ApiException (validation) if it does not name one item by an equality for each key
     *     attribute, or compares a path into one
     */
    public static KeyEqualities of(Optional<Condition> where, KeyAttributes key) {
        Splitter splitter = new Splitter(key, where);
        if (splitter.refusal != null) {
            throw splitter.refusal;
        }
        return splitter.result()
                .orElseThrow(() ->
                        ApiException.validation(
                                "Where clause does not contain a mandatory equality on all key"
                                        + " attributes"));
    }

    /** Splits the clause of a write in a transaction; empty if it does not name one item. */
    public static Optional<KeyEqualities> ofWrite(Optional<Condition> where, KeyAttributes key) {
        Splitter splitter = new Splitter(key, where);
        return splitter.refusal == null ? splitter.result() : Optional.empty();
    }

    /**
     * Splits the clause of a condition check; empty where it does not name an item. Of two values
     * for a key attribute the first is the key, and the other a condition that does not hold.
     *
     * @throws ApiException (validation) if it compares a path into a key attribute
     */
    public static Optional<KeyEqualities> ofCheck(Optional<Condition> where, KeyAttributes key) {
        Splitter splitter = new Splitter(key, where);
        if (splitter.pathIntoKey != null) {
            throw splitter.pathIntoKey;
        }
        return splitter.result();
    }

    /** Returns whether a key attribute is compared with a value of the wrong type. */
    public static boolean hasKeyTypeMismatch(Optional<Condition> where, KeyAttributes key) {
        return new Splitter(key, where)
                .values.entrySet().stream()
                        .anyMatch(entry ->
                                key.attribute(entry.getKey())
                                        .filter(of -> !of.type().matches(entry.getValue()))
                                        .isPresent());
    }

    /**
     * Refuses values that the key attributes can not have, that of the sort key first.
     *
     * @throws ApiException (validation)
     */
    public void checkTypes(KeyAttributes attributes) {
        for (String name : attributes.names().reversed()) {
            attributes
                    .attribute(name)
                    .ifPresent(attribute ->
                            KeyEquality.checkType(
                                    attribute, Objects.requireNonNull(key.get(name))));
        }
    }

    /** Separates the equalities on key attributes from the rest of a WHERE clause. */
    private static final class Splitter {
        private final KeyAttributes key;
        private final SequencedMap<String, AttributeValue> values = new LinkedHashMap<>();
        private final List<Condition> rest = new ArrayList<>();

        /** The first error that keeps the clause from naming a single item. */
        private @Nullable ApiException refusal;

        private @Nullable ApiException pathIntoKey;

        Splitter(KeyAttributes key, Optional<Condition> where) {
            this.key = key;
            where.ifPresent(this::split);
        }

        private void split(Condition condition) {
            if (condition instanceof Condition.And(List<Condition> terms)) {
                terms.forEach(this::split);
                return;
            }
            Optional<KeyEquality> equality = KeyEquality.of(condition, key);
            if (equality.isEmpty()) {
                KeyEquality.comparedInside(condition, key).ifPresent(this::refusePathInto);
                rest.add(condition);
                return;
            }
            String name = equality.get().attribute().name();
            AttributeValue value = equality.get().value();
            AttributeValue earlier = values.putIfAbsent(name, value);
            if (earlier != null && !earlier.equals(value)) {
                refuse(
                        ApiException.validation(
                                "Multiple conditions on same key "
                                        + name
                                        + ". Only single item Update/Insert/Delete are supported"));
                rest.add(condition);
            }
        }

        private void refusePathInto(String attribute) {
            ApiException reason = KeyAttributes.pathInto(attribute);
            pathIntoKey = pathIntoKey == null ? reason : pathIntoKey;
            refuse(reason);
        }

        private void refuse(ApiException reason) {
            refusal = refusal == null ? reason : refusal;
        }

        Optional<KeyEqualities> result() {
            SequencedMap<String, AttributeValue> ordered = new LinkedHashMap<>();
            for (String name : key.names()) {
                AttributeValue value = values.get(name);
                if (value == null) {
                    return Optional.empty();
                }
                ordered.put(name, value);
            }
            return Optional.of(
                    new KeyEqualities(
                            new Item(ordered),
                            switch (rest.size()) {
                                case 0 -> Optional.empty();
                                case 1 -> Optional.of(rest.getFirst());
                                default -> Optional.of(new Condition.And(rest));
                            }));
        }
    }
}
