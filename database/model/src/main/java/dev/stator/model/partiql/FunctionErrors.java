package dev.stator.model.partiql;

import dev.stator.model.error.ApiException;
import dev.stator.model.expression.ConditionBuilder;
import dev.stator.model.expression.UpdateBuilder;
import java.util.Set;

/** The refusals of functions that are called where they do not belong. */
final class FunctionErrors {
    private static final Set<String> AGGREGATES = Set.of("avg", "count", "max", "min", "sum");

    private FunctionErrors() {}

    static boolean isAggregate(String function) {
        return AGGREGATES.contains(function);
    }

    /** Refuses an aggregate function. This check must precede those of the arguments. */
    static void refuseAggregate(Term.Call call) {
        if (isAggregate(call.function())) {
            throw ApiException.validation(
                    "Unsupported token in expression: "
                            + call.function()
                            + " at "
                            + call.position());
        }
    }

    static ApiException notInCondition(Term.Call call) {
        return UpdateBuilder.isFunction(call.function())
                ? notAllowed(call, "a condition")
                : unrecognized(call);
    }

    static ApiException notInUpdate(Term.Call call) {
        return ConditionBuilder.isFunction(call.function())
                ? notAllowed(call, "an update")
                : unrecognized(call);
    }

    private static ApiException notAllowed(Term.Call call, String where) {
        return ApiException.validation(
                "The function is not allowed in "
                        + where
                        + " expression; function: "
                        + call.function());
    }

    private static ApiException unrecognized(Term.Call call) {
        return ApiException.validation(
                "Unrecognized function: " + call.function() + " at " + call.position());
    }
}
