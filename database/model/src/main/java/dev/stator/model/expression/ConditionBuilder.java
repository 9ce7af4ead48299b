package dev.stator.model.expression;

import static dev.stator.model.expression.OperandTypes.notDistinct;
import static dev.stator.model.expression.OperandTypes.wrongType;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiException;
import java.util.List;

/**
 * Builds conditions from operators and operands, for expressions and for PartiQL statements. It
 * checks the operands of each operator, and {@link #refuseAny} throws the first error at the end.
 */
public final class ConditionBuilder {
    private static final int MAX_OPERATORS = 300;
    private static final int MAX_IN_OPERANDS = 100;

    private final ExpressionErrors errors;
    private final ConditionFunctions functions;
    private final int reportedOperatorsMax;
    private int operators;

    ConditionBuilder(ExpressionErrors errors) {
        this(errors, Integer.MAX_VALUE);
    }

    /**
     * @param reportedOperatorsMax the highest count that the error for too many operators reports
     */
    private ConditionBuilder(ExpressionErrors errors, int reportedOperatorsMax) {
        this.errors = errors;
        this.reportedOperatorsMax = reportedOperatorsMax;
        functions = new ConditionFunctions(errors);
    }

    /** Returns a builder for a PartiQL statement, whose messages name no expression parameter. */
    public static ConditionBuilder forStatement() {
        return new ConditionBuilder(
                new ExpressionErrors(ExpressionKind.STATEMENT), MAX_OPERATORS + 1);
    }

    /** Whether there is a function of that name. */
    public static boolean isFunction(String name) {
        return ConditionFunctions.isKnown(name);
    }

    /** Whether a function returns a value, and not a condition. */
    public static boolean returnsValue(String function) {
        return function.equals(ConditionFunctions.SIZE);
    }

    /**
     * Completes the checks, after the whole condition is built.
     *
     * @throws ApiException (validation) if something was wrong
     */
    public void refuseAny() {
        errors.refuseAny();
        if (operators > MAX_OPERATORS) {
            throw errors.refusal(
                    "The expression contains too many operators; operator count: "
                            + Math.min(operators, reportedOperatorsMax));
        }
    }

    /** Counts one operator. AND, OR and NOT count too. */
    public void countOperator() {
        operators++;
    }

    public Condition comparison(Comparator comparator, Operand left, Operand right) {
        String symbol = comparator.symbol();
        if (comparator != Comparator.EQ && comparator != Comparator.NE) {
            requireOrder(symbol, left);
            requireOrder(symbol, right);
        }
        requireDistinct(symbol, left, right);
        countOperator();
        return new Condition.Comparison(comparator, left, right);
    }

    public Condition between(Operand value, Operand low, Operand high) {
        requireOrder("BETWEEN", value);
        requireOrder("BETWEEN", low);
        requireOrder("BETWEEN", high);
        requireDistinct("BETWEEN", value, low);
        requireDistinct("BETWEEN", value, high);
        if (low instanceof Operand.Constant(AttributeValue lowest)
                && high instanceof Operand.Constant(AttributeValue highest)) {
            checkBounds(lowest, highest);
        }
        countOperator();
        return new Condition.Between(value, low, high);
    }

    public Condition in(Operand value, List<Operand> candidates) {
        for (Operand candidate : candidates) {
            requireDistinct("IN", value, candidate);
        }
        if (candidates.size() > MAX_IN_OPERANDS) {
            errors.addSemanticError(
                    "The IN operator is provided with too many operands; number of operands: "
                            + candidates.size());
        }
        countOperator();
        return new Condition.In(value, candidates);
    }

    /**
     * Builds the call of a function that returns a condition. The caller counts it as an operator.
     */
    public Condition test(String function, List<Operand> operands) {
        return functions.test(function, operands);
    }

    /** Builds a call of {@code size}. The caller counts it as an operator. */
    public Operand size(List<Operand> operands) {
        return functions.size(operands);
    }

    /** Records the error of a size where AND, OR or NOT needs a condition, and returns a dummy. */
    public Condition sizeAsCondition(String operator) {
        errors.addSemanticError(OperandTypes.wrongType(operator, "N"));
        return new Condition.And(List.of());
    }

    private void checkBounds(AttributeValue low, AttributeValue high) {
        String problem = null;
        if (!low.typeName().equals(high.typeName())) {
            problem = "same data type for lower and upper bounds";
        } else if (ValueOrder.areComparable(low, high) && ValueOrder.compare(low, high) > 0) {
            problem = "upper bound to be greater than or equal to lower bound";
        }
        if (problem != null) {
            errors.addSemanticError(
                    "The BETWEEN operator requires "
                            + problem
                            + "; lower bound operand: AttributeValue: "
                            + Values.describe(low)
                            + ", upper bound operand: AttributeValue: "
                            + Values.describe(high));
        }
    }

    private void requireOrder(String operator, Operand operand) {
        if (operand instanceof Operand.Constant(AttributeValue value)
                && !ValueOrder.isOrdered(value)) {
            errors.addSemanticError(wrongType(operator, value.typeName()));
        }
        if (operand instanceof Operand.Truth) {
            errors.addSemanticError(wrongType(operator, "BOOL"));
        }
    }

    /** A path is never compared with itself; constants and sizes may be. */
    private void requireDistinct(String operator, Operand first, Operand other) {
        if (first instanceof Operand.Path(DocumentPath path) && first.equals(other)) {
            errors.addSemanticError(notDistinct(operator, path));
        }
    }
}
