package dev.stator.model.partiql;

import dev.stator.model.AttributeValue;
import dev.stator.model.expression.Comparator;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.Operand;
import java.util.List;

/**
 * Rewrites key conditions that are compared with a boolean, as in {@code pk = 'a' = true}.
 *
 * <p>If the statement is read by key, DynamoDB ignores whether the operator is {@code =} or {@code
 * <>}. A comparison with true is the condition itself, and one with false matches nothing (observed
 * in November 2026). In other statements they have their usual meaning.
 */
final class BooleanKeyComparisons {
    private static final Condition NEVER =
            new Condition.Comparison(
                    Comparator.EQ,
                    new Operand.Constant(new AttributeValue.Bool(true)),
                    new Operand.Constant(new AttributeValue.Bool(false)));

    private BooleanKeyComparisons() {}

    /** Returns the rewritten clause if that can be read by key, and else the original. */
    static Condition resolve(Condition where, KeyAttributes key) {
        Condition resolved = resolved(where, key);
        return resolved.equals(where) || !KeyBranches.of(resolved, key).isKeyed()
                ? where
                : resolved;
    }

    private static Condition resolved(Condition condition, KeyAttributes key) {
        return switch (condition) {
            case Condition.And(List<Condition> terms) ->
                    new Condition.And(terms.stream().map(term -> resolved(term, key)).toList());
            case Condition.Or(List<Condition> terms) ->
                    new Condition.Or(terms.stream().map(term -> resolved(term, key)).toList());
            case Condition.Comparison(
                            Comparator comparator,
                            Operand.Truth(Condition compared),
                            Operand.Constant(AttributeValue.Bool(boolean truth)))
                    when comparator == Comparator.EQ || comparator == Comparator.NE -> {
                Condition inner = resolved(compared, key);
                if (!isOfKey(inner, key)) {
                    yield condition;
                }
                yield truth ? inner : new Condition.And(List.of(inner, NEVER));
            }
            default -> condition;
        };
    }

    private static boolean isOfKey(Condition condition, KeyAttributes key) {
        KeyRole role = KeyRole.of(condition, key);
        return role instanceof KeyRole.Partition || role instanceof KeyRole.Sort;
    }
}
