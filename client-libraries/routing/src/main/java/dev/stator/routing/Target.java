package dev.stator.routing;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.Condition;
import software.amazon.awssdk.services.dynamodb.model.DeleteItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.model.QueryRequest;
import software.amazon.awssdk.services.dynamodb.model.UpdateItemRequest;

/**
 * What a request for one partition key reads or writes.
 *
 * @param source the table, and after a space the index
 * @param keyOf finds the partition key's value by its name, which only the server knows
 */
record Target(
        String source, Function<String, @Nullable AttributeValue> keyOf, boolean needsLeader) {
    /** An equality of a key condition, either way round. */
    private static final Pattern EQUALITY =
            Pattern.compile("(?<![#:\\w])([#:]?+\\w++)[\\s)]*+=[\\s(]*+([#:]?+\\w++)");

    /** Returns null for a request that any node serves equally well. */
    static @Nullable Target of(SdkRequest request) {
        if (request instanceof GetItemRequest get) {
            return of(get.tableName(), get.key(), Boolean.TRUE.equals(get.consistentRead()));
        } else if (request instanceof PutItemRequest put) {
            return of(put.tableName(), put.item(), true);
        } else if (request instanceof UpdateItemRequest update) {
            return of(update.tableName(), update.key(), true);
        } else if (request instanceof DeleteItemRequest delete) {
            return of(delete.tableName(), delete.key(), true);
        } else if (request instanceof QueryRequest query) {
            String index = query.indexName() == null ? "" : " " + query.indexName();
            return new Target(
                    query.tableName() + index,
                    name -> keyOf(query, name),
                    Boolean.TRUE.equals(query.consistentRead()));
        }
        return null;
    }

    private static Target of(
            @Nullable String table, Map<String, AttributeValue> item, boolean needsLeader) {
        return new Target(Objects.requireNonNullElse(table, ""), item::get, needsLeader);
    }

    private static @Nullable AttributeValue keyOf(QueryRequest query, String name) {
        if (query.keyConditionExpression() == null) {
            Condition condition = query.keyConditions().get(name);
            return condition == null || condition.attributeValueList().isEmpty()
                    ? null
                    : condition.attributeValueList().get(0);
        }
        Matcher equality = EQUALITY.matcher(query.keyConditionExpression());
        while (equality.find()) {
            int value = equality.group(1).startsWith(":") ? 1 : 2;
            String path = equality.group(3 - value);
            if (name.equals(query.expressionAttributeNames().getOrDefault(path, path))) {
                return query.expressionAttributeValues().get(equality.group(value));
            }
        }
        return null;
    }
}
