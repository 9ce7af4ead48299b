package dev.stator.router.operations.expressions;

import dev.stator.api.shapes.AttributeAction;
import dev.stator.api.shapes.AttributeValueUpdate;
import dev.stator.api.shapes.EnumChoice;
import dev.stator.api.shapes.ExpectedAttributeValue;
import dev.stator.api.shapes.ItemUpdate;
import dev.stator.api.shapes.QueryKeyCondition;
import dev.stator.api.shapes.ReadFilter;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.expression.UpdateExpression;
import dev.stator.model.expression.legacy.AttributeUpdate;
import dev.stator.model.expression.legacy.ConditionalOperator;
import dev.stator.model.expression.legacy.ExpectedAttribute;
import dev.stator.model.expression.legacy.LegacyCondition;
import dev.stator.model.expression.legacy.LegacyConditions;
import dev.stator.model.expression.legacy.LegacyUpdates;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * Converts legacy parameters into the equivalent conditions and updates (developer guide, "Legacy
 * conditional parameters").
 */
public final class LegacyForms {
    private LegacyForms() {}

    public static Optional<Condition> expected(WriteCondition condition) {
        Optional<ConditionalOperator> operator =
                operator(condition.conditionalOperator(), condition.expected());
        return LegacyConditions.ofExpected(
                converted(condition.expected(), LegacyForms::expected), operator);
    }

    private static ExpectedAttribute expected(ExpectedAttributeValue expected) {
        return new ExpectedAttribute(
                expected.value(),
                expected.exists(),
                expected.comparisonOperator(),
                expected.attributeValueList());
    }

    public static Optional<Condition> filter(ReadFilter filter) {
        Optional<ConditionalOperator> operator =
                operator(filter.conditionalOperator(), filter.conditions());
        return LegacyConditions.ofFilter(
                converted(filter.conditions(), LegacyForms::condition), operator);
    }

    public static Optional<UpdateExpression> update(ItemUpdate update) {
        if (update.attributeUpdates().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                LegacyUpdates.of(converted(update.attributeUpdates(), LegacyForms::update)));
    }

    private static AttributeUpdate update(AttributeValueUpdate update) {
        AttributeUpdate.Action action =
                switch (update.action().orElse(AttributeAction.PUT)) {
                    case PUT -> AttributeUpdate.Action.PUT;
                    case ADD -> AttributeUpdate.Action.ADD;
                    case DELETE -> AttributeUpdate.Action.DELETE;
                };
        return new AttributeUpdate(action, update.value());
    }

    public static Optional<UnboundKeyCondition> keyCondition(QueryKeyCondition condition) {
        if (condition.conditions().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                LegacyConditions.ofKeyConditions(
                        converted(condition.conditions(), LegacyForms::condition)));
    }

    private static LegacyCondition condition(dev.stator.api.shapes.LegacyCondition condition) {
        return new LegacyCondition(
                condition.comparisonOperator().orRefuse(),
                condition.attributeValueList().orElse(List.of()));
    }

    /**
     * Returns the operator that joins a parameter's conditions. It must be valid, and have
     * conditions to join.
     */
    private static Optional<ConditionalOperator> operator(
            Optional<EnumChoice<ConditionalOperator>> operator,
            Optional<? extends SequencedMap<String, ?>> joined) {
        if (operator.isEmpty()) {
            return Optional.empty();
        }
        LegacyConditions.checkJoined(joined.isEmpty() ? 0 : joined.get().size());
        return Optional.of(operator.get().orRefuse());
    }

    /** Converts the values of a parameter; an absent one is an empty one. */
    private static <A, M> SequencedMap<String, M> converted(
            Optional<SequencedMap<String, A>> parameter, Function<A, M> conversion) {
        SequencedMap<String, M> converted = new LinkedHashMap<>();
        parameter.ifPresent(present ->
                present.forEach((name, value) -> converted.put(name, conversion.apply(value))));
        return converted;
    }
}
