package dev.stator.api.shapes;

import dev.stator.model.AttributeValue;
import dev.stator.model.error.ApiError;
import java.util.List;
import java.util.Optional;

/**
 * An unparsed PartiQL statement with its parameters.
 *
 * @param badParameter the error of the first invalid parameter. The operation raises it, because in
 *     a batch it fails only this statement
 */
public record StatementText(
        String statement,
        List<AttributeValue> parameters,
        boolean consistentRead,
        ReturnValuesOnConditionCheckFailure returnValuesOnFailure,
        Optional<ApiError> badParameter) {
    public StatementText {
        parameters = List.copyOf(parameters);
    }
}
