package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.EAST;
import static dev.stator.conformance.clients.Regions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.DataLocation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.process.ClusterLauncher;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.Tag;
import tools.jackson.databind.JsonNode;

/** A server of several regions that begins with a global table. */
class SeededReplicasTest {
    private static final String TEMPLATE =
            """
            Resources:
              people:
                Type: AWS::DynamoDB::GlobalTable
                Properties:
                  KeySchema: [{AttributeName: id, KeyType: HASH}]
                  AttributeDefinitions: [{AttributeName: id, AttributeType: S}]
                  SSESpecification: {SSEEnabled: true}
                  Replicas:
                    - Region: !Ref AWS::Region
                      TableClass: STANDARD_INFREQUENT_ACCESS
                      Tags: [{Key: side, Value: east}]
                    - Region: eu-west-1
                      DeletionProtectionEnabled: true
                      Tags: [{Key: side, Value: west}]
            """;

    @Test
    void eachReplicaHasTheItemsItsSettingsAndItsRegionsKeyAtOnce(@TempDir Path seed)
            throws Exception {
        Files.writeString(seed.resolve("template.yaml"), TEMPLATE);
        Files.writeString(seed.resolve("people.csv"), "id\n1\n2\n");
        EmbeddedConfig config =
                new EmbeddedConfig(
                                new Endpoint("127.0.0.1", 0),
                                new DataLocation.InMemory(),
                                ClientAccess.OPEN,
                                Settings.NONE.with(Setting.REGIONS, EAST + "," + WEST))
                        .withSeed(Optional.of(new SeedConfig(seed, _ -> {})));
        try (RunningServer server = new ClusterLauncher().start(config)) {
            URI endpoint = URI.create("http://127.0.0.1:" + server.httpAddress().getPort());
            check(endpoint, WEST, "west", "STANDARD");
            check(endpoint, EAST, "east", "STANDARD_INFREQUENT_ACCESS");
        }
    }

    private static void check(URI endpoint, String region, String side, String tableClass)
            throws Exception {
        var key = AwsBasicCredentials.create("any", "any");
        try (DynamoDbClient client = Stator.client(endpoint, key, Region.of(region))) {
            assertThat(client.scan(scan -> scan.tableName("people").consistentRead(true)).count())
                    .isEqualTo(2);
            TableDescription table = client.describeTable(it -> it.tableName("people")).table();
            assertThat(table.replicas()).hasSize(1);
            assertThat(table.deletionProtectionEnabled()).isEqualTo(region.equals(WEST));
            assertThat(table.tableClassSummary().tableClassAsString()).isEqualTo(tableClass);
            assertThat(client.listTagsOfResource(it -> it.resourceArn(table.tableArn())).tags())
                    .extracting(Tag::value)
                    .containsExactly(side);

            String shown = table.sseDescription().kmsMasterKeyArn();
            JsonNode managed = JsonCalls.describeKey(endpoint, region, "alias/aws/dynamodb");
            assertThat(managed.path("Arn").asString()).isEqualTo(shown).contains(region);
            assertThat(managed.path("KeyManager").asString()).isEqualTo("AWS");
            assertThat(JsonCalls.describeKey(endpoint, region, shown)).isEqualTo(managed);
        }
    }
}
