package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpectedAttributeValue;
import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.api.shapes.ReturnItemCollectionMetrics;
import dev.stator.api.shapes.ReturnValue;
import dev.stator.api.shapes.ReturnValuesOnConditionCheckFailure;
import dev.stator.api.shapes.WriteCondition;
import dev.stator.api.shapes.WriteReturns;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The members that PutItem, UpdateItem and DeleteItem have in common. */
final class WriteMembers {

    private static final String BAD_RETURN_VALUES =
            "Failed to satisfy constraint: Member must satisfy enum value set: [ALL_OLD,"
                    + " UPDATED_OLD, ALL_NEW, UPDATED_NEW, NONE]";

    private final Violations nested = new Violations();
    private @Nullable String tableName;
    private @Nullable SequencedMap<String, ExpectedAttributeValue> expected;
    private @Nullable String conditionalOperator;
    private @Nullable String conditionExpression;
    private @Nullable SequencedMap<String, String> names;
    private @Nullable SequencedMap<String, AttributeValue> values;
    private @Nullable String returnValues;
    private @Nullable String returnConsumedCapacity;
    private @Nullable String returnItemCollectionMetrics;
    private @Nullable String returnValuesOnFailure;

    /** Reads the member if it is a common one, and otherwise skips it. */
    void read(String member, RequestReader in) {
        switch (member) {
            case "TableName" -> tableName = in.string();
            case "Expected" -> expected = LegacyReader.expected(in, nested);
            case "ConditionalOperator" -> conditionalOperator = in.string();
            case "ConditionExpression" -> conditionExpression = in.string();
            case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
            case "ExpressionAttributeValues" -> values = in.values().expressionValues();
            case "ReturnValues" -> returnValues = in.string();
            case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
            case "ReturnItemCollectionMetrics" -> returnItemCollectionMetrics = in.string();
            case "ReturnValuesOnConditionCheckFailure" -> returnValuesOnFailure = in.string();
            default -> in.skip();
        }
    }

    /** Returns the collector for the violations of nested members. */
    Violations nested() {
        return nested;
    }

    /**
     * Checks the constraints, then the attribute values.
     *
     * @param key the item or key, which is required
     * @param keyName its name in error messages
     * @param violations an empty collector
     * @return the item or key
     */
    Item check(@Nullable Item key, String keyName, Violations violations, RequestReader in) {
        TableNames.check(tableName, violations);
        if (returnValues != null && MemberConstraints.RETURN_VALUES.find(returnValues).isEmpty()) {
            violations.add(BAD_RETURN_VALUES);
        }
        MemberConstraints.RETURN_VALUES_ON_CONDITION_CHECK_FAILURE.check(
                returnValuesOnFailure, violations);
        MemberConstraints.RETURN_ITEM_COLLECTION_METRICS.check(
                returnItemCollectionMetrics, violations);
        MemberConstraints.RETURN_CONSUMED_CAPACITY.check(returnConsumedCapacity, violations);
        violations.addAll(nested);
        if (key == null) {
            violations.addNull(keyName);
        }
        violations.throwIfAny();
        in.valueErrors().throwAsViolation();
        return Objects.requireNonNull(key);
    }

    String tableName() {
        return Objects.requireNonNull(tableName);
    }

    WriteCondition condition() {
        return new WriteCondition(
                Optional.ofNullable(conditionExpression),
                Optional.ofNullable(expected),
                MemberConstraints.CONDITIONAL_OPERATOR.choice(conditionalOperator),
                MemberConstraints.RETURN_VALUES_ON_CONDITION_CHECK_FAILURE
                        .find(returnValuesOnFailure)
                        .orElse(ReturnValuesOnConditionCheckFailure.NONE));
    }

    ExpressionAttributes expressionAttributes() {
        return new ExpressionAttributes(Optional.ofNullable(names), Optional.ofNullable(values));
    }

    WriteReturns returns() {
        return new WriteReturns(
                MemberConstraints.RETURN_VALUES.find(returnValues).orElse(ReturnValue.NONE),
                MemberConstraints.RETURN_CONSUMED_CAPACITY
                        .find(returnConsumedCapacity)
                        .orElse(ReturnConsumedCapacity.NONE),
                MemberConstraints.RETURN_ITEM_COLLECTION_METRICS
                        .find(returnItemCollectionMetrics)
                        .orElse(ReturnItemCollectionMetrics.NONE));
    }
}
