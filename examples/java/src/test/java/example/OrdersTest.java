package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.stator.testing.Stator;
import dev.stator.testing.StatorExtension;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.KeysAndAttributes;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/**
 * The extension starts a cluster for the test class and gives it to whoever has a parameter for it.
 */
@ExtendWith(StatorExtension.class)
class OrdersTest {

    @Test
    void anOrderIsStored(Stator stator) {
        try (DynamoDbClient client = client(stator)) {
            createTable(client, "orders");
            client.putItem(
                    put -> put.tableName("orders").item(Map.of("id", AttributeValue.fromS("1"))));
            assertEquals(
                    1, client.scan(scan -> scan.tableName("orders").consistentRead(true)).count());
        }
    }

    @Test
    void aThrottledTableLeavesABatchUnprocessed(Stator stator) {
        try (DynamoDbClient client = client(stator)) {
            createTable(client, "busy");
            createTable(client, "idle");
            KeysAndAttributes one =
                    KeysAndAttributes.builder()
                            .keys(List.of(Map.of("id", AttributeValue.fromS("1"))))
                            .build();
            Map<String, KeysAndAttributes> both = Map.of("busy", one, "idle", one);

            stator.throttleAlways("busy");
            assertEquals(
                    Set.of("busy"),
                    client.batchGetItem(get -> get.requestItems(both)).unprocessedKeys().keySet());

            stator.stopThrottling("busy");
            assertEquals(
                    Set.of(),
                    client.batchGetItem(get -> get.requestItems(both)).unprocessedKeys().keySet());
        }
    }

    @Test
    void anotherClusterIsEmpty() {
        try (Stator stator = Stator.start();
                DynamoDbClient client = client(stator)) {
            assertTrue(client.listTables().tableNames().isEmpty());
        }
    }

    private static DynamoDbClient client(Stator stator) {
        return DynamoDbClient.builder()
                .endpointOverride(stator.endpoint())
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
                .build();
    }

    private static void createTable(DynamoDbClient client, String name) {
        client.createTable(table ->
                table.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .attributeDefinitions(
                                id -> id.attributeName("id").attributeType(ScalarAttributeType.S))
                        .keySchema(id -> id.attributeName("id").keyType(KeyType.HASH)));
        client.waiter().waitUntilTableExists(table -> table.tableName(name));
    }
}
