package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.Operand;
import dev.stator.model.table.KeyAttribute;
import java.util.List;
import java.util.Optional;

/** An equality between a key attribute and a constant. */
record KeyEquality(KeyAttribute attribute, AttributeValue value) {

    /** Returns the equality, if the condition is one on a key attribute. */
    static Optional<KeyEquality> of(Condition condition, KeyAttributes key) {
        if (!(condition instanceof Condition.Comparison(Comparator comparator, var left, var right))
                || comparator != Comparator.EQ) {
            return Optional.empty();
        }
        return of(left, right, key).or(() -> of(right, left, key));
    }

    private static Optional<KeyEquality> of(Operand path, Operand value, KeyAttributes key) {
        if (!(value instanceof Operand.Constant(AttributeValue constant))) {
            return Optional.empty();
        }
        return attribute(path, key).map(attribute -> new KeyEquality(attribute, constant));
    }

    /** The key attribute that an operand names, if it names one. */
    static Optional<KeyAttribute> attribute(Operand operand, KeyAttributes key) {
        if (!(operand instanceof Operand.Path(DocumentPath path)) || !path.isTopLevel()) {
            return Optional.empty();
        }
        return key.attribute(path.attribute());
    }

    /** Returns the key attribute, if the condition compares a path into it with constants only. */
    static Optional<String> comparedInside(Condition condition, KeyAttributes key) {
        return switch (condition) {
            case Condition.Comparison(var _, Operand left, Operand right) ->
                    inside(left, List.of(right), key).or(() -> inside(right, List.of(left), key));
            case Condition.Between(Operand value, Operand low, Operand high) ->
                    inside(value, List.of(low, high), key);
            case Condition.In(Operand value, List<Operand> candidates) ->
                    inside(value, candidates, key);
            case Condition.BeginsWith(Operand value, Operand prefix) ->
                    inside(value, List.of(prefix), key);
            case Condition.Contains(Operand container, Operand content) ->
                    inside(container, List.of(content), key);
            case Condition.AttributeType(Operand value, String _) -> inside(value, List.of(), key);
            case Condition.And _,
                    Condition.Or _,
                    Condition.Not _,
                    Condition.AttributeExists _,
                    Condition.AttributeNotExists _ ->
                    Optional.empty();
        };
    }

    private static Optional<String> inside(
            Operand compared, List<Operand> with, KeyAttributes key) {
        return compared instanceof Operand.Path(DocumentPath path)
                        && !path.isTopLevel()
                        && with.stream().allMatch(Operand.Constant.class::isInstance)
                ? key.attribute(path.attribute()).map(KeyAttribute::name)
                : Optional.empty();
    }

    /**
     * Refuses a value that the attribute can not have.
     *
     * @throws ApiException (validation)
     */
    static void checkType(KeyAttribute attribute, AttributeValue value) {
        if (!(value instanceof AttributeValue.S
                || value instanceof AttributeValue.N
                || value instanceof AttributeValue.B)) {
            throw ApiException.validation(
                    "Key value must be of type S, N, or B. Key name: %s, Key type: %s"
                            .formatted(attribute.name(), value.typeName()));
        }
        if (!attribute.type().matches(value)) {
            throw mismatch(attribute);
        }
    }

    static ApiException mismatch(KeyAttribute attribute) {
        return ApiException.validation(
                "Key attribute's data type should match its data type in table's schema: Key "
                        + attribute.name());
    }
}
