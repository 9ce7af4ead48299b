package dev.stator.model.expression;

import dev.stator.model.AttributeValue;
import dev.stator.model.ItemSize;
import dev.stator.model.Utf8;

/**
 * How much the SET actions of UpdateItem would write if each of their values came into the item: no
 * more than an item may hold, however small it stays. For each action that is the name of the
 * attribute and every value given, as often as it is used; paths that are read do not count. Not
 * documented; found by bisecting the size at which the service refuses updates (November 2026).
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
