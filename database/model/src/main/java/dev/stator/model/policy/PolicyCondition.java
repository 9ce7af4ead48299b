package dev.stator.model.policy;

import dev.stator.model.policy.ConditionOperator.Quantifier;
import dev.stator.model.policy.Template.Syntax;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One operator on one key.
 *
 * @param operands as {@link #operand} gives them; one has to match
 */
record PolicyCondition(ConditionOperator operator, ContextKey key, List<Object> operands) {
    /** The cost in steps of parsing a number, a date or an address, whether it is valid or not. */
    private static final int PARSE_STEPS = 256;

    /**
     * Returns null if the text is no value for the operator.
     *
     * @param keys as for {@link Template#of}
     */
    static @Nullable Object operand(
            ConditionOperator operator,
            String text,
            @Nullable Function<String, ContextKey> keys,
            boolean isOfDeny) {
        boolean isBoolean = text.toLowerCase(Locale.ROOT).matches("true|false");
        return switch (operator.type()) {
            case STRING -> Template.of(text, Syntax.EXACT, keys);
            case STRING_IGNORING_CASE -> Template.of(text, Syntax.IGNORING_CASE, keys);
            case STRING_LIKE -> Template.of(text, Syntax.WILDCARDS, keys);
            case ARN ->
                    Template.of(arnPattern(text, isOfDeny, operator.isNegated()), Syntax.ARN, keys);
            case BINARY -> Template.of(text, Syntax.EXACT, null);
            case BOOL ->
                    isBoolean || text.startsWith("${")
                            ? Template.of(text, Syntax.IGNORING_CASE, keys)
                            : null;
            case NULL -> isBoolean ? Boolean.valueOf(text) : null;
            case NUMERIC -> Operands.number(text);
            case DATE -> Operands.epochSeconds(text);
            case IP_ADDRESS -> Operands.addressBits(text);
        };
    }

    /**
     * Returns the pattern for an ARN operand. DynamoDB compares only as many parts of an ARN as the
     * value has, and a bare asterisk matches nothing. Stator follows that, unless it would weaken a
     * Deny, or an exception from an Allow, that holds if the value is read as a whole ARN.
     */
    private static String arnPattern(String text, boolean isOfDeny, boolean isNegated) {
        if (text.equals("*")) {
            return isOfDeny != isNegated ? text : "";
        }
        return isShortArn(text) && !(isOfDeny && isNegated) ? text + ":*" : text;
    }

    static boolean isShortArn(String text) {
        return text.startsWith("arn:")
                && !text.contains("${")
                && !text.endsWith("*")
                && text.split(":", -1).length < 6;
    }

    /**
     * IAM does not define an operator without a set operator on several values. Here an Allow then
     * needs all values to match and a Deny any, so that a batch gets no more than its members.
     */
    boolean holds(AccessRequest request, boolean isOfDeny) {
        // A Deny may rely on this key's being absent, as the manual says.
        return holdsFor(key.valuesIn(request), request, isOfDeny)
                || (isOfDeny
                        && key.known() == ConditionKey.S3_RESOURCE_ACCOUNT
                        && holdsFor(List.of(), request, true));
    }

    private boolean holdsFor(List<String> values, AccessRequest request, boolean isOfDeny) {
        Quantifier quantifier = operator.quantifier();
        if (operator.type() == ConditionOperator.Type.NULL) {
            return operands.contains(values.isEmpty());
        }
        if (values.isEmpty() && quantifier == Quantifier.NONE) {
            return operator.ifExists() || operator.isNegated();
        }
        boolean oneSuffices =
                quantifier == Quantifier.NONE ? isOfDeny : quantifier == Quantifier.FOR_ANY_VALUE;
        for (int i = 0; i < values.size(); i++) {
            boolean satisfies = matches(values.get(i), request) != operator.isNegated();
            if (satisfies == oneSuffices) {
                return oneSuffices;
            }
        }
        return !oneSuffices;
    }

    private boolean matches(String text, AccessRequest request) {
        boolean isText = !operands.isEmpty() && operands.getFirst() instanceof Template;
        request.context().spend(isText ? 1 : PARSE_STEPS + operands.size());
        Object value =
                switch (operator.type()) {
                    case NUMERIC -> Operands.number(text);
                    case DATE -> Operands.epochSeconds(text);
                    case IP_ADDRESS -> text.contains("/") ? null : Operands.addressBits(text);
                    default -> text;
                };
        for (int i = 0; value != null && i < operands.size(); i++) {
            Object operand = operands.get(i);
            boolean matches =
                    operand instanceof Template template
                            ? template.matches(text, request)
                            : value instanceof BigDecimal number
                                    ? operator.relation()
                                            .holds(number.compareTo((BigDecimal) operand))
                                    : ((String) value).startsWith((String) operand);
            if (matches) {
                return true;
            }
        }
        return false;
    }
}
