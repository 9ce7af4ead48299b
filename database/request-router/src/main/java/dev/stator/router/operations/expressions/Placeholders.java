package dev.stator.router.operations.expressions;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.model.expression.ExpressionContext;

/** The placeholders of a request, for its parsers. */
public final class Placeholders {
    private Placeholders() {}

    public static ExpressionContext of(ExpressionAttributes attributes) {
        return attributes.names().isEmpty() && attributes.values().isEmpty()
                ? ExpressionContext.empty()
                : ExpressionContext.of(attributes.names(), attributes.values());
    }
}
