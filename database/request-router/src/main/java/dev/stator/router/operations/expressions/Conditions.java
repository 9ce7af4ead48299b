package dev.stator.router.operations.expressions;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReadFilter;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.ExpressionContext;
import dev.stator.model.expression.ExpressionParser;
import java.util.Optional;

/**
 * Compiles the conditions of writes and the filters of reads, from expressions or legacy
 * parameters.
 */
public final class Conditions {
    private Conditions() {}

    /** Checks a request whose only expression is the condition of a write. */
    public static void checkForm(WriteCondition condition, ExpressionAttributes attributes) {
        new ExpressionForm()
                .legacy("Expected", condition.expected())
                .legacy("ConditionalOperator", condition.conditionalOperator())
                .expressionWithValues("ConditionExpression", condition.expression())
                .check(attributes);
    }

    /** Compiles the condition of a request that has no other expression. */
    public static Optional<Condition> compile(
            WriteCondition condition, ExpressionAttributes attributes) {
        ExpressionContext placeholders = Placeholders.of(attributes);
        Optional<Condition> compiled = compile(condition, placeholders);
        placeholders.refuseUnused();
        return compiled;
    }

    public static Optional<Condition> compile(
            WriteCondition condition, ExpressionContext placeholders) {
        return condition
                .expression()
                .map(text -> ExpressionParser.parseCondition(text, placeholders))
                .or(() -> LegacyForms.expected(condition));
    }

    public static Optional<Condition> compile(ReadFilter filter, ExpressionContext placeholders) {
        return filter.expression()
                .map(text -> ExpressionParser.parseFilter(text, placeholders))
                .or(() -> LegacyForms.filter(filter));
    }
}
