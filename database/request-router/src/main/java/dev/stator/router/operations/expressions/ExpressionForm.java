package dev.stator.router.operations.expressions;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.model.error.ApiException;
import dev.stator.model.expression.ExpressionContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a request does not mix expressions with legacy parameters (API reference, "Legacy
 * conditional parameters").
 */
public final class ExpressionForm {
    private final List<String> expressions = new ArrayList<>(3);
    private final List<String> legacy = new ArrayList<>(3);

    private boolean mayUseValues;

    /** Records a parameter that holds an expression without values. */
    public ExpressionForm expression(String name, Optional<String> expression) {
        if (expression.isPresent()) {
            expressions.add(name);
        }
        return this;
    }

    /** Records a parameter that holds an expression which may use values. */
    public ExpressionForm expressionWithValues(String name, Optional<String> expression) {
        mayUseValues |= expression.isPresent();
        return expression(name, expression);
    }

    public ExpressionForm legacy(String name, Optional<?> parameter) {
        if (parameter.isPresent()) {
            legacy.add(name);
        }
        return this;
    }

    /**
     * @throws ApiException if the forms are mixed, or there are placeholders for no expression
     */
    public void check(ExpressionAttributes attributes) {
        if (!expressions.isEmpty() && !legacy.isEmpty()) {
            throw ApiException.validation(
                    "Can not use both expression and non-expression parameters in the same"
                            + " request: Non-expression parameters: {"
                            + String.join(", ", legacy)
                            + "} Expression parameters: {"
                            + String.join(", ", expressions)
                            + "}");
        }
        attributes.names().ifPresent(ExpressionContext::refuseEmptyNames);
        if (attributes.names().isPresent() && expressions.isEmpty()) {
            throw ApiException.validation(
                    "ExpressionAttributeNames can only be specified when using expressions");
        }
        if (attributes.values().isPresent() && !mayUseValues) {
            throw ApiException.validation(
                    "ExpressionAttributeValues can only be specified when using expressions");
        }
    }
}
