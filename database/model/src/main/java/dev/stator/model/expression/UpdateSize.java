package dev.stator.model.expression;

import dev.stator.model.AttributeValue;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;

/**
 * Computes the size of an update's SET actions. It must not exceed the limit for an item, even if
 * the resulting item is small.
 *
 * <p>Each action counts the name of its attribute and each use of a constant; paths that are read
 * do not count. This is not documented. It was found by bisecting the size at which DynamoDB
 * refuses updates (November 2026).
 */
public final class UpdateSize {
    private UpdateSize() {}

    /** The bytes of an expression. */
    public static long of(UpdateExpression update) {
        long bytes = 0;
        for (UpdateExpression.SetAction set : update.sets()) {
            bytes += Utf8.length(set.path().attribute()) + constantBytes(set.value());
        }
        return bytes;
    }

    private static long constantBytes(UpdateOperand operand) {
        return switch (operand) {
            case UpdateOperand.Path ignored -> 0;
            case UpdateOperand.Constant(AttributeValue value) -> ItemSize.of(value);
            case UpdateOperand.Plus(UpdateOperand left, UpdateOperand right) ->
                    constantBytes(left) + constantBytes(right);
            case UpdateOperand.Minus(UpdateOperand left, UpdateOperand right) ->
                    constantBytes(left) + constantBytes(right);
            case UpdateOperand.ListAppend(UpdateOperand first, UpdateOperand second) ->
                    constantBytes(first) + constantBytes(second);
            case UpdateOperand.IfNotExists(DocumentPath ignored, UpdateOperand otherwise) ->
                    constantBytes(otherwise);
        };
    }
}
