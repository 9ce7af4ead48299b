package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.StartException;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionFactory;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ReplicaStatus;
import software.amazon.awssdk.services.dynamodb.model.ReplicationGroupUpdate;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;
import software.amazon.awssdk.services.dynamodb.model.TableStatus;

/** A server of {@code stator start --regions}, with a client for each region. */
final class Regions implements AutoCloseable {
    static final String EAST = "us-east-1";
    static final String WEST = "eu-west-1";

    private final Path directory;
    private final Settings settings;
    private final Map<String, DynamoDbClient> clients = new ConcurrentHashMap<>();
    private Stator stator;

    Regions(Path directory, Settings more, String... names)
            throws StartException, InterruptedException {
        this.directory = directory;
        settings = more.with(Setting.REGIONS, String.join(",", names));
        stator = Stator.start(directory, settings);
    }

    static ConditionFactory eventually() {
        return await().atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50));
    }

    /** Returns the server, which a restart replaces. */
    Stator stator() {
        return stator;
    }

    /** Returns the region's client, which a restart replaces. */
    DynamoDbClient in(String region) {
        return clients.computeIfAbsent(
                region,
                _ ->
                        Stator.client(
                                stator.endpoint(),
                                AwsBasicCredentials.create("any", "any"),
                                Region.of(region)));
    }

    TableDescription describe(String region, String table) {
        return in(region).describeTable(request -> request.tableName(table)).table();
    }

    /** Adds a replica, and waits until both regions call it active. */
    void addReplica(String table, String from, String to) {
        ReplicationGroupUpdate create =
                ReplicationGroupUpdate.builder().create(replica -> replica.regionName(to)).build();
        in(from).updateTable(request -> request.tableName(table).replicaUpdates(create));
        for (String region : List.of(from, to)) {
            eventually()
                    .ignoreException(ResourceNotFoundException.class)
                    .untilAsserted(() -> {
                        TableDescription described = describe(region, table);
                        assertThat(described.tableStatus()).isEqualTo(TableStatus.ACTIVE);
                        assertThat(described.replicas())
                                .isNotEmpty()
                                .allMatch(
                                        replica -> replica.replicaStatus() == ReplicaStatus.ACTIVE);
                    });
        }
    }

    /** Returns all items of a table, read from the leaders. */
    Set<Map<String, AttributeValue>> items(String region, String table) {
        return in(region)
                .scanPaginator(request -> request.tableName(table).consistentRead(true))
                .items()
                .stream()
                .collect(Collectors.toSet());
    }

    /** Returns what a command of {@code stator admin} prints in a region. */
    String admin(String region, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream printed = new PrintStream(out, true, UTF_8);
        List<String> all = new ArrayList<>(List.of("admin"));
        all.addAll(List.of(words));
        all.addAll(List.of("--endpoint", stator.endpoint().toString(), "--region", region));
        new ToolsCommand(printed, printed).execute(all.toArray(String[]::new));
        return out.toString(UTF_8);
    }

    void restart() throws StartException, InterruptedException {
        close();
        stator = Stator.start(directory, settings);
    }

    @Override
    public void close() {
        clients.values().forEach(DynamoDbClient::close);
        clients.clear();
        stator.close();
    }
}
