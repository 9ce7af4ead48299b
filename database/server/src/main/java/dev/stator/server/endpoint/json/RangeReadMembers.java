package dev.stator.server.endpoint.json;

import dev.stator.api.shapes.ExpressionAttributes;
import dev.stator.api.shapes.LegacyCondition;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.ReadFilter;
import dev.stator.api.shapes.ReadProjection;
import dev.stator.api.shapes.ReturnConsumedCapacity;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** The members that Query and Scan have in common. */
final class RangeReadMembers {
    private final String filterName;
    private @Nullable String tableName;
    private @Nullable String indexName;
    private @Nullable String select;
    private @Nullable Integer limit;
    private @Nullable Item exclusiveStartKey;
    private boolean consistentRead;
    private @Nullable List<String> attributesToGet;
    private @Nullable String projectionExpression;
    private @Nullable String filterExpression;
    private @Nullable SequencedMap<String, LegacyCondition> filter;
    private final Violations filterViolations = new Violations();
    private @Nullable String conditionalOperator;
    private @Nullable SequencedMap<String, String> names;
    private @Nullable SequencedMap<String, AttributeValue> values;
    private @Nullable String returnConsumedCapacity;

    /**
     * Creates the members of one request.
     *
     * @param filterName QueryFilter or ScanFilter
     */
    RangeReadMembers(String filterName) {
        this.filterName = filterName;
    }

    /** Reads the member if it is a common one, and otherwise skips it. */
    void read(String member, RequestReader in) {
        switch (member) {
            case "TableName" -> tableName = in.string();
            case "IndexName" -> indexName = in.string();
            case "Select" -> select = in.string();
            case "Limit" -> limit = in.integer();
            case "ExclusiveStartKey" -> {
                in.valueErrors().inStartKey(true);
                exclusiveStartKey = in.values().item();
                in.valueErrors().inStartKey(false);
            }
            case "ConsistentRead" -> consistentRead = in.bool();
            case "AttributesToGet" -> attributesToGet = LegacyReader.attributesToGet(in);
            case "ProjectionExpression" -> projectionExpression = in.string();
            case "FilterExpression" -> filterExpression = in.string();
            case "ConditionalOperator" -> conditionalOperator = in.string();
            case "ExpressionAttributeNames" -> names = LegacyReader.names(in);
            case "ExpressionAttributeValues" -> values = in.values().expressionValues();
            case "ReturnConsumedCapacity" -> returnConsumedCapacity = in.string();
            default -> readFilterOrSkip(member, in);
        }
    }

    private void readFilterOrSkip(String member, RequestReader in) {
        if (member.equals(filterName)) {
            filter = LegacyReader.conditions(in, lowerFirst(filterName), filterViolations);
        } else {
            in.skip();
        }
    }

    private static String lowerFirst(String name) {
        return Character.toLowerCase(name.charAt(0)) + name.substring(1);
    }

    String tableName() {
        return Objects.requireNonNull(tableName);
    }

    /** Checks the common members, and throws their violations together with the given ones. */
    void check(Violations violations, RequestReader in) {
        MemberConstraints.LIMIT.checkUnquoted(limit, violations);
        TableNames.check(tableName, violations);
        MemberConstraints.RETURN_CONSUMED_CAPACITY.check(returnConsumedCapacity, violations);
        LegacyReader.checkAttributesToGet(attributesToGet, violations);
        MemberConstraints.INDEX_NAME.check(indexName, violations);
        violations.addAll(filterViolations);
        violations.throwIfAny();
        in.valueErrors().throwIfAny();
    }

    /** Returns the members as a record. They must have been checked. */
    RangeRead toRangeRead() {
        return new RangeRead(
                Optional.ofNullable(indexName),
                MemberConstraints.SELECT.choice(select),
                limit == null ? OptionalInt.empty() : OptionalInt.of(limit),
                Optional.ofNullable(exclusiveStartKey),
                consistentRead,
                new ReadProjection(
                        Optional.ofNullable(projectionExpression),
                        Optional.ofNullable(attributesToGet)),
                new ReadFilter(
                        Optional.ofNullable(filterExpression),
                        Optional.ofNullable(filter),
                        MemberConstraints.CONDITIONAL_OPERATOR.choice(conditionalOperator)),
                new ExpressionAttributes(Optional.ofNullable(names), Optional.ofNullable(values)),
                MemberConstraints.RETURN_CONSUMED_CAPACITY
                        .find(returnConsumedCapacity)
                        .orElse(ReturnConsumedCapacity.NONE));
    }
}
