package dev.stator.api.shapes;

import dev.stator.model.expression.legacy.ConditionalOperator;
import java.util.Collections;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The condition of a single write: an expression, or the legacy Expected with its
 * ConditionalOperator. The operation checks that only one form is used.
 */
public record WriteCondition(
        Optional<String> expression,
        Optional<SequencedMap<String, ExpectedAttributeValue>> expected,
        Optional<EnumChoice<ConditionalOperator>> conditionalOperator,
        ReturnValuesOnConditionCheckFailure returnValuesOnFailure) {
    public static final WriteCondition NONE =
            new WriteCondition(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    ReturnValuesOnConditionCheckFailure.NONE);

    public WriteCondition {
        expected = expected.map(Collections::unmodifiableSequencedMap);
    }

    /** A condition given as an expression. */
    public static WriteCondition of(String expression) {
        return new WriteCondition(
                Optional.of(expression),
                Optional.empty(),
                Optional.empty(),
                ReturnValuesOnConditionCheckFailure.NONE);
    }
}
