package dev.stator.storagenode.vector;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.Operand;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.VectorSchema;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Evaluates a search condition. Unlike other conditions, it compares numbers as doubles. */
interface SearchFilter {
    SearchFilter ALL = (_, _) -> true;

    /** Tests the entry whose {@linkplain VectorRow#filters values} begin at this offset. */
    boolean matches(@Nullable Object[] values, int at);

    static Object valueOf(AttributeValue value) {
        return value instanceof AttributeValue.N(var number)
                ? (Object) number.value().doubleValue()
                : value;
    }

    /**
     * @param condition that {@code SearchCondition} has bound to the index
     */
    static SearchFilter of(Condition condition, VectorSchema index) {
        return switch (condition) {
            case Condition.And(var terms) -> decidedBy(false, terms, index);
            case Condition.Or(var terms) -> decidedBy(true, terms, index);
            case Condition.Not(var term) -> {
                SearchFilter negated = of(term, index);
                yield (values, at) -> !negated.matches(values, at);
            }
            default -> {
                List<String> names =
                        index.searchAttributes().stream().map(KeyAttribute::name).toList();
                int position = names.indexOf(condition.paths().getFirst().attribute());
                Predicate<@Nullable Object> test = testOf(condition);
                yield (values, at) -> test.test(values[at + position]);
            }
        };
    }

    /** Returns a filter that gives this result if any term does: false for AND, true for OR. */
    private static SearchFilter decidedBy(
            boolean result, List<Condition> terms, VectorSchema index) {
        SearchFilter[] filters =
                terms.stream().map(term -> of(term, index)).toArray(SearchFilter[]::new);
        return (values, at) -> {
            for (SearchFilter filter : filters) {
                if (filter.matches(values, at) == result) {
                    return result;
                }
            }
            return !result;
        };
    }

    private static Predicate<@Nullable Object> testOf(Condition term) {
        return switch (term) {
            case Condition.Comparison(var comparator, Operand.Constant left, var _) ->
                    comparison(comparator.reversed(), left);
            case Condition.Comparison(var comparator, var _, var right) ->
                    comparison(comparator, right);
            case Condition.Between(var _, var low, var high) ->
                    comparison(Comparator.GE, low).and(comparison(Comparator.LE, high));
            case Condition.In(var _, var candidates) ->
                    new HashSet<>(candidates.stream().map(SearchFilter::constant).toList())
                            ::contains;
            case Condition.AttributeExists _ -> Objects::nonNull;
            case Condition.AttributeNotExists _ -> Objects::isNull;
            default -> throw new IllegalArgumentException("not a search condition");
        };
    }

    private static Predicate<@Nullable Object> comparison(Comparator comparator, Operand operand) {
        Object given = constant(operand);
        return switch (comparator) {
            case EQ -> given::equals;
            case NE -> value -> !given.equals(value);
            case LT -> value -> value instanceof Double number && number < (Double) given;
            case LE -> value -> value instanceof Double number && number <= (Double) given;
            case GT -> value -> value instanceof Double number && number > (Double) given;
            case GE -> value -> value instanceof Double number && number >= (Double) given;
        };
    }

    private static Object constant(Operand operand) {
        return valueOf(((Operand.Constant) operand).value());
    }
}
