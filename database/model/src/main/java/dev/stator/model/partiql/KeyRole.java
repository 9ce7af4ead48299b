package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.KeyCondition;
import dev.stator.model.expression.KeyCondition.OnAttribute;
import dev.stator.model.expression.Operand;
import dev.stator.model.table.KeyAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Classifies one condition of a WHERE clause, other than an AND, by how it uses the key. */
sealed interface KeyRole {

    /** An equality of the partition key. */
    record Partition(AttributeValue value) implements KeyRole {}

    /** A condition on the sort key that a range of keys meets. */
    record Sort(OnAttribute condition) implements KeyRole {}

    /** Any other condition on a key attribute. It rules out a read by key. */
    record NotIndexable() implements KeyRole {}

    /** A comparison of a key attribute with a non-constant, which no filter may have. */
    record Compared(String attribute) implements KeyRole {}

    /** A path into a key attribute. It is invalid, since keys are scalars. */
    record IntoKey(String attribute) implements KeyRole {}

    /** A condition that uses no key attribute. */
    record Filter() implements KeyRole {}

    /** Returns whether an OR with this operand becomes two reads rather than a filter. */
    default boolean splits() {
        return !(this instanceof Filter);
    }

    static KeyRole of(Condition condition, KeyAttributes key) {
        return switch (condition) {
            case Condition.Comparison(Comparator comparator, Operand left, Operand right) -> {
                if (right instanceof Operand.Constant(AttributeValue value)
                        && KeyEquality.attribute(left, key).isPresent()) {
                    yield comparison(comparator, left, value, key);
                }
                yield left instanceof Operand.Constant(AttributeValue value)
                                && KeyEquality.attribute(right, key).isPresent()
                        ? comparison(comparator.reversed(), right, value, key)
                        : ofNonConstant(condition, List.of(left, right), key);
            }
            case Condition.Between(Operand value, Operand low, Operand high) -> {
                if (low instanceof Operand.Constant(AttributeValue lowest)
                        && high instanceof Operand.Constant(AttributeValue highest)) {
                    yield isSortKey(value, key)
                            ? new Sort(new KeyCondition.Between(sortKey(key), lowest, highest))
                            : other(condition, key);
                }
                yield ofNonConstant(condition, List.of(value, low, high), key);
            }
            case Condition.BeginsWith(Operand value, Operand prefix) -> {
                if (prefix instanceof Operand.Constant(AttributeValue start)) {
                    yield isSortKey(value, key)
                            ? new Sort(new KeyCondition.BeginsWith(sortKey(key), start))
                            : other(condition, key);
                }
                yield ofNonConstant(condition, List.of(value, prefix), key);
            }
            case Condition.Or _ -> compound(condition, key);
            case Condition.Not(Condition term) ->
                    term instanceof Condition.And || term instanceof Condition.Or
                            ? compound(condition, key)
                            : other(condition, key);
            default -> other(condition, key);
        };
    }

    private static KeyRole comparison(
            Comparator comparator, Operand attribute, AttributeValue value, KeyAttributes key) {
        if (!isSortKey(attribute, key)) {
            return comparator == Comparator.EQ ? new Partition(value) : new NotIndexable();
        }
        String name = sortKey(key);
        return switch (comparator) {
            case EQ -> new Sort(new KeyCondition.Equal(name, value));
            case LT -> new Sort(new KeyCondition.LessThan(name, value));
            case LE -> new Sort(new KeyCondition.LessOrEqual(name, value));
            case GT -> new Sort(new KeyCondition.GreaterThan(name, value));
            case GE -> new Sort(new KeyCondition.GreaterOrEqual(name, value));
            case NE -> new NotIndexable();
        };
    }

    /** Classifies a comparison with a non-constant. */
    private static KeyRole ofNonConstant(
            Condition condition, List<Operand> operands, KeyAttributes key) {
        for (Operand operand : operands) {
            Optional<KeyAttribute> attribute = KeyEquality.attribute(operand, key);
            if (attribute.isPresent()) {
                return new Compared(attribute.get().name());
            }
        }
        return other(condition, key);
    }

    /**
     * Classifies a compound condition that is not expanded. If it uses both keys, the result names
     * the sort key.
     */
    private static KeyRole compound(Condition condition, KeyAttributes key) {
        List<String> named = named(condition, key);
        if (named.isEmpty()) {
            return new Filter();
        }
        boolean isSorted = !key.sort().isEmpty() && named.contains(sortKey(key));
        return new Compared(isSorted ? sortKey(key) : named.getFirst());
    }

    private static KeyRole other(Condition condition, KeyAttributes key) {
        if (named(condition, key).isEmpty()) {
            return new Filter();
        }
        return condition.paths().stream()
                .filter(path -> !path.isTopLevel() && key.attribute(path.attribute()).isPresent())
                .findFirst()
                .<KeyRole>map(path -> new IntoKey(path.attribute()))
                .orElseGet(NotIndexable::new);
    }

    private static List<String> named(Condition condition, KeyAttributes key) {
        List<String> named = new ArrayList<>();
        for (DocumentPath path : condition.paths()) {
            key.attribute(path.attribute()).ifPresent(attribute -> named.add(attribute.name()));
        }
        return named;
    }

    private static boolean isSortKey(Operand operand, KeyAttributes key) {
        return !key.sort().isEmpty()
                && KeyEquality.attribute(operand, key).equals(Optional.of(key.sort().getFirst()));
    }

    private static String sortKey(KeyAttributes key) {
        return key.sort().getFirst().name();
    }
}
