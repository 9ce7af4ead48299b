package dev.stator.conformance.clients;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** A table on demand whose partition key is a string and its only key. */
public record KeyedTable(String name, String key) {

    public void create(DynamoDbClient client) {
        client.createTable(request ->
                request.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName(key)
                                        .keyType(KeyType.HASH)
                                        .build())
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName(key)
                                        .attributeType(ScalarAttributeType.S)
                                        .build()));
    }

    public void createAndWait(DynamoDbClient client) {
        Waiters.createAndWait(client, name, this::create);
    }

    /** The keys of all items, read from the leaders. */
    public Set<String> storedKeys(DynamoDbClient client) {
        Set<String> stored = new HashSet<>();
        client.scanPaginator(request -> request.tableName(name).consistentRead(true))
                .items()
                .forEach(item -> stored.add(Objects.requireNonNull(item.get(key)).s()));
        return stored;
    }
}
