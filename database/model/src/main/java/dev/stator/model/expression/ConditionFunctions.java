package dev.stator.model.expression;

import static dev.stator.model.expression.OperandTypes.needsPath;
import static dev.stator.model.expression.OperandTypes.notDistinct;
import static dev.stator.model.expression.OperandTypes.wrongNumber;
import static dev.stator.model.expression.OperandTypes.wrongType;

import dev.stator.model.AttributeValue;
import java.util.List;
import java.util.Set;

/**
 * The functions of conditions (developer guide, "Condition and filter expressions, operators, and
 * functions"). Their names are case-sensitive.
 */
final class ConditionFunctions {
    static final String SIZE = "size";
    private static final String ATTRIBUTE_EXISTS = "attribute_exists";
    private static final String ATTRIBUTE_NOT_EXISTS = "attribute_not_exists";
    private static final String ATTRIBUTE_TYPE = "attribute_type";
    private static final String BEGINS_WITH = "begins_with";
    private static final String CONTAINS = "contains";

    /** This set is never iterated, so its order does not matter. */
    private static final Set<String> NAMES =
            Set.of(
                    SIZE,
                    ATTRIBUTE_EXISTS,
                    ATTRIBUTE_NOT_EXISTS,
                    ATTRIBUTE_TYPE,
                    BEGINS_WITH,
                    CONTAINS);

    static boolean isKnown(String function) {
        return NAMES.contains(function);
    }

    /** Returns the error message for an unknown function. */
    static String unknown(String function) {
        return UpdateFunctions.isKnown(function)
                ? "The function is not allowed in a condition expression; function: " + function
                : OperandTypes.unknownFunction(function);
    }

    private static final List<String> TYPE_NAMES =
            List.of("S", "SS", "N", "NS", "B", "BS", "BOOL", "NULL", "L", "M");

    /**
     * The type that DynamoDB's messages give for a path. It includes DynamoDB's internal type
     * names.
     */
    private static final String ANY_TYPE =
            "{"
                    + String.join(",", TYPE_NAMES)
                    + ",HD,DOUBLE,FLOAT,HDS,FS,DOUBLESET,DICT,DECIMAL,INT,DECIMALSET,INTSET}";

    /** Replaces an invalid call, so that parsing can continue. */
    private static final Condition NO_CONDITION = new Condition.And(List.of());

    private static final Operand NO_OPERAND = new Operand.Constant(AttributeValue.Null.INSTANCE);

    private final ExpressionErrors errors;

    ConditionFunctions(ExpressionErrors errors) {
        this.errors = errors;
    }

    Operand size(List<Operand> operands) {
        if (operands.size() != 1) {
            errors.addSemanticError(wrongNumber(SIZE, operands.size()));
            return NO_OPERAND;
        }
        Operand of = operands.getFirst();
        if (of instanceof Operand.Truth) {
            errors.addSemanticError(wrongType(SIZE, "BOOL"));
        } else if (of instanceof Operand.Size) {
            errors.addSemanticError(wrongType(SIZE, "N"));
        } else if (of instanceof Operand.Constant(AttributeValue value)
                && !OperandTypes.hasSize(value)) {
            errors.addSemanticError(wrongType(SIZE, value.typeName()));
        }
        return new Operand.Size(of);
    }

    /** Builds a call of any function except {@code size}. */
    Condition test(String function, List<Operand> operands) {
        boolean isUnary =
                function.equals(ATTRIBUTE_EXISTS) || function.equals(ATTRIBUTE_NOT_EXISTS);
        if (operands.size() != (isUnary ? 1 : 2)) {
            errors.addSemanticError(wrongNumber(function, operands.size()));
            return NO_CONDITION;
        }
        Operand first = operands.getFirst();
        if (isUnary) {
            return existence(function, first);
        }
        Operand second = operands.getLast();
        if (first instanceof Operand.Path(DocumentPath path) && first.equals(second)) {
            errors.addSemanticError(notDistinct(function, path));
        }
        return switch (function) {
            case ATTRIBUTE_TYPE -> attributeType(first, second);
            case BEGINS_WITH -> beginsWith(first, second);
            default -> new Condition.Contains(first, second);
        };
    }

    private Condition existence(String function, Operand operand) {
        if (!(operand instanceof Operand.Path(DocumentPath path))) {
            errors.addSemanticError(needsPath(function));
            return NO_CONDITION;
        }
        return function.equals(ATTRIBUTE_EXISTS)
                ? new Condition.AttributeExists(path)
                : new Condition.AttributeNotExists(path);
    }

    private Condition attributeType(Operand value, Operand type) {
        if (!(type instanceof Operand.Constant(AttributeValue.S(String typeName)))) {
            String actual =
                    switch (type) {
                        case Operand.Constant(AttributeValue constant) -> constant.typeName();
                        case Operand.Size ignored -> "N";
                        case Operand.Truth ignored -> "BOOL";
                        case Operand.Path ignored -> ANY_TYPE;
                    };
            errors.addSemanticError(wrongType(ATTRIBUTE_TYPE, actual));
            return NO_CONDITION;
        }
        if (!TYPE_NAMES.contains(typeName)) {
            errors.addSemanticError(
                    "Invalid attribute type name found; type: "
                            + typeName
                            + ", valid types: {"
                            + String.join(",", TYPE_NAMES)
                            + '}');
        }
        return new Condition.AttributeType(value, typeName);
    }

    private Condition beginsWith(Operand value, Operand prefix) {
        requireText(value);
        requireText(prefix);
        return new Condition.BeginsWith(value, prefix);
    }

    private void requireText(Operand operand) {
        switch (operand) {
            case Operand.Path ignored -> {}
            case Operand.Size ignored -> errors.addSemanticError(wrongType(BEGINS_WITH, "N"));
            case Operand.Truth ignored -> errors.addSemanticError(wrongType(BEGINS_WITH, "BOOL"));
            case Operand.Constant(AttributeValue value) -> {
                if (!(value instanceof AttributeValue.S || value instanceof AttributeValue.B)) {
                    errors.addSemanticError(wrongType(BEGINS_WITH, value.typeName()));
                }
            }
        }
    }
}
