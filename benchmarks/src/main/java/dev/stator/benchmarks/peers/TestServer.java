package dev.stator.benchmarks.peers;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A server in memory, as an application's tests use it: each begins with three tables, which have
 * two global indexes and 20 items each. Stator loads them from its seed, and a peer by the API.
 */
final class TestServer implements AutoCloseable {
    private static final List<String> TABLES = List.of("people", "orders", "events");
    private static final int ITEMS = 20;
    private static final int TIMEOUT_SECONDS = 60;
    private static final String ACCOUNT = "000000000042";

    private final boolean isStator;
    private final MemberProcesses members;
    private final ClientLoop loop = new ClientLoop();
    private final BlockingClient client;

    TestServer(boolean isStator, MemberProcesses members) {
        this.isStator = isStator;
        this.members = members;
        Endpoint endpoint = new Endpoint("api", URI.create("http://" + members.clientAddress(0)));
        Credentials credentials = new Credentials(ACCOUNT, "any", "us-east-1", "dynamodb");
        client = new BlockingClient(loop, endpoint, credentials, TIMEOUT_SECONDS);
    }

    /**
     * Starts the program, and returns at its first answer.
     *
     * @param isSeeded whether Stator gets the tables as its seed
     */
    void start(List<String> program, boolean isSeeded)
            throws IOException, InterruptedException, BenchException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--host", MemberProcesses.HOST));
        command.addAll(List.of("--port", Integer.toString(members.clientPort(0))));
        if (isStator && isSeeded) {
            command.addAll(List.of("--seed=" + writeSeed(), "--seed-each-account"));
        }
        members.start(command, Map.of());
        members.await(
                "the server",
                Duration.ofMillis(2),
                () -> client.ask("ListTables", "{}").isPresent());
    }

    private Path writeSeed() throws IOException {
        Path seed = Files.createDirectories(members.directory().resolve("seed"));
        for (String table : TABLES) {
            Files.writeString(seed.resolve(table + ".json"), definition(table));
            Files.write(seed.resolve(table + ".jsonl"), items("{\"Item\":%s}"));
        }
        return seed;
    }

    /** Returns once the tables have their items. */
    void create() throws IOException, InterruptedException, BenchException {
        if (isStator) {
            client.ask("ListTables", "{}"); // An account gets the seed at its first request.
            return;
        }
        for (String table : TABLES) {
            client.ask("CreateTable", definition(table));
        }
        for (String table : TABLES) {
            members.await(
                    "the table " + table,
                    Duration.ZERO,
                    () ->
                            client.ask("DescribeTable", named(table))
                                    .at("/Table/TableStatus")
                                    .text()
                                    .equals("ACTIVE"));
            String puts = String.join(",", items("{\"PutRequest\":{\"Item\":%s}}"));
            client.ask("BatchWriteItem", "{\"RequestItems\":{\"%s\":[%s]}}".formatted(table, puts));
        }
    }

    /** Returns once the tables are gone. */
    void drop() throws IOException, InterruptedException, BenchException {
        if (isStator) {
            client.ask("StatorAdmin_20261221.DropAccount", "{}");
            return;
        }
        for (String table : client.ask("ListTables", "{}").member("TableNames").texts("")) {
            client.ask("DeleteTable", named(table));
        }
        members.await(
                "the end of the tables",
                Duration.ZERO,
                () -> !client.ask("ListTables", "{}").member("TableNames").hasValues());
    }

    /** Checks that each table and index has just the first items, and then writes one more. */
    void runTest() throws IOException, InterruptedException, BenchException {
        for (String table : TABLES) {
            for (String index :
                    List.of("", ",\"IndexName\":\"byTown\"", ",\"IndexName\":\"byAge\"")) {
                String scan = "{\"TableName\":\"%s\"%s}".formatted(table, index);
                long found = client.ask("Scan", scan).member("Count").number();
                if (found != ITEMS) {
                    throw new BenchException(
                            "Scan %s finds %d items, not %d".formatted(scan, found, ITEMS));
                }
            }
            client.ask(
                    "PutItem", "{\"TableName\":\"%s\",\"Item\":%s}".formatted(table, item(ITEMS)));
        }
    }

    private static String named(String table) {
        return "{\"TableName\":\"" + table + "\"}";
    }

    private static String definition(String table) {
        return """
        {"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
         "KeySchema":[{"AttributeName":"id","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},
          {"AttributeName":"town","AttributeType":"S"},{"AttributeName":"age","AttributeType":"N"}],
         "GlobalSecondaryIndexes":[
          {"IndexName":"byTown","KeySchema":[{"AttributeName":"town","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}},
          {"IndexName":"byAge","KeySchema":[{"AttributeName":"age","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"}}]}
        """
                .formatted(table);
    }

    private static List<String> items(String envelope) {
        return IntStream.range(0, ITEMS).mapToObj(id -> envelope.formatted(item(id))).toList();
    }

    private static String item(int id) {
        return "{\"id\":{\"S\":\"%d\"},\"town\":{\"S\":\"town %d\"},\"age\":{\"N\":\"%d\"}}"
                .formatted(id, id % 3, id);
    }

    @Override
    public void close() {
        client.close();
        loop.close();
    }
}
