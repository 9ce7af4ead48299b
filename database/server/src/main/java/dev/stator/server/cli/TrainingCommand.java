package dev.stator.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.catalogue.Operation;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.startup.launch.RunningServer;
import dev.stator.server.startup.launch.ServerLauncher;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code stator train-start-up}: runs {@code stator start} for a throw-away cluster on disk and for
 * a seeded one in memory, has each answer a few requests, and ends. The launcher runs it once after
 * a build, while the virtual machine records which classes a start and a first request load, so
 * that later starts find them linked (JEP 483, JEP 514).
 *
 * <p>With {@code --then-node FILE NAME} it goes on as that node of that cluster. bin/train puts
 * that node under load, and so records the profiles of its methods too (JEP 515).
 */
final class TrainingCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ANSWER_BYTES_MAX = 1 << 20;
    private static final int ROUNDS = 20;
    private static final int ATTEMPTS_MAX = 100;
    private static final int PAUSE_MILLIS = 50;

    private static final String KEY =
            "\"TableName\":\"training\",\"Key\":{\"p\":{\"S\":\"a\"},\"s\":{\"N\":\"1\"}}";
    private static final SampleRequest CREATE =
            new SampleRequest(
                    Operation.CREATE_TABLE,
                    """
                    {"TableName":"training","BillingMode":"PAY_PER_REQUEST",
                     "KeySchema":[{"AttributeName":"p","KeyType":"HASH"},{"AttributeName":"s","KeyType":"RANGE"}],
                     "AttributeDefinitions":[{"AttributeName":"p","AttributeType":"S"},
                                             {"AttributeName":"s","AttributeType":"N"}],
                     "GlobalSecondaryIndexes":[{"IndexName":"by-s","Projection":{"ProjectionType":"ALL"},
                                                "KeySchema":[{"AttributeName":"s","KeyType":"HASH"}]}],
                     "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"}}\
                    """);
    private static final SampleRequest DESCRIBE =
            new SampleRequest(Operation.DESCRIBE_TABLE, "{\"TableName\":\"training\"}");
    private static final List<SampleRequest> REQUESTS =
            List.of(
                    new SampleRequest(Operation.LIST_TABLES, "{}"),
                    DESCRIBE,
                    new SampleRequest(
                            Operation.PUT_ITEM,
                            """
                            {"TableName":"training","ReturnConsumedCapacity":"TOTAL",
                             "Item":{"p":{"S":"a"},"s":{"N":"1"},"m":{"M":{"l":{"L":[{"BOOL":true},{"NULL":true}]}}}}}\
                            """),
                    new SampleRequest(Operation.GET_ITEM, "{" + KEY + ",\"ConsistentRead\":true}"),
                    new SampleRequest(Operation.GET_ITEM, "{" + KEY + "}"),
                    new SampleRequest(
                            Operation.UPDATE_ITEM,
                            "{"
                                    + KEY
                                    + """
                                    ,"UpdateExpression":"SET #c = if_not_exists(#c, :z) + :o","ConditionExpression":"attribute_exists(p)",
                                     "ExpressionAttributeNames":{"#c":"count"},"ReturnValues":"ALL_NEW",
                                     "ExpressionAttributeValues":{":z":{"N":"0"},":o":{"N":"1"}}}\
                                    """),
                    new SampleRequest(
                            Operation.QUERY,
                            """
                            {"TableName":"training","KeyConditionExpression":"p = :p AND s > :s",
                             "ExpressionAttributeValues":{":p":{"S":"a"},":s":{"N":"0"}}}\
                            """),
                    new SampleRequest(Operation.SCAN, "{\"TableName\":\"training\"}"),
                    new SampleRequest(
                            Operation.QUERY,
                            """
                            {"TableName":"training","IndexName":"by-s","KeyConditionExpression":"s = :s",
                             "ExpressionAttributeValues":{":s":{"N":"1"}}}\
                            """),
                    new SampleRequest(
                            Operation.BATCH_WRITE_ITEM,
                            """
                            {"RequestItems":{"training":[{"PutRequest":{"Item":{"p":{"S":"b"},"s":{"N":"1"}}}},
                                                         {"DeleteRequest":{"Key":{"p":{"S":"c"},"s":{"N":"1"}}}}]}}\
                            """),
                    new SampleRequest(
                            Operation.BATCH_GET_ITEM,
                            "{\"RequestItems\":{\"training\":{\"Keys\":[{\"p\":{\"S\":\"b\"},\"s\":{\"N\":\"1\"}}]}}}"),
                    new SampleRequest(
                            Operation.TRANSACT_WRITE_ITEMS,
                            """
                            {"TransactItems":[{"Put":{"TableName":"training","Item":{"p":{"S":"d"},"s":{"N":"1"}}}},
                                              {"Delete":{"TableName":"training","Key":{"p":{"S":"e"},"s":{"N":"1"}}}}]}\
                            """),
                    new SampleRequest(
                            Operation.TRANSACT_GET_ITEMS,
                            "{\"TransactItems\":[{\"Get\":{" + KEY + "}}]}"),
                    new SampleRequest(Operation.DELETE_ITEM, "{" + KEY + "}"));

    /** The files of a seed, by their names. */
    private static final Map<String, String> SEED =
            Map.of(
                    "seeded.json",
                    """
                    {"TableName":"seeded","BillingMode":"PAY_PER_REQUEST",
                     "KeySchema":[{"AttributeName":"p","KeyType":"HASH"}],
                     "AttributeDefinitions":[{"AttributeName":"p","AttributeType":"S"}],
                     "TimeToLiveSpecification":{"AttributeName":"expires","Enabled":true}}\
                    """,
                    "seeded.csv",
                    "p,expires\na,1\n",
                    "seeded.jsonl",
                    "{\"Item\":{\"p\":{\"S\":\"b\"}}}\n");

    /** These are sent once: the profiles of a node should not tell of stores in memory. */
    private static final List<SampleRequest> CALLS_FOR_TESTS =
            List.of(
                    new SampleRequest(Operation.SCAN, "{\"TableName\":\"seeded\"}"),
                    new SampleRequest(Operation.SET_TIME, "{\"AdvanceSeconds\":1}"),
                    new SampleRequest(Operation.GET_REQUESTS, "{}"),
                    new SampleRequest(Operation.DROP_ACCOUNT, "{}"),
                    new SampleRequest(Operation.LIST_TABLES, "{}"));

    private final ServerLauncher launcher;
    private final Console console;

    private final OptionSpec thenNode =
            OptionSpec.builder("--then-node").type(String[].class).arity("2").build();

    private record SampleRequest(Operation operation, String body) {}

    TrainingCommand(ServerLauncher launcher, Console console) {
        this.launcher = launcher;
        this.console = console;
    }

    CommandSpec spec() {
        CommandSpec spec = CommandSpec.wrapWithoutInspection(this).name("train-start-up");
        spec.addOption(thenNode);
        spec.usageMessage().hidden(true);
        return spec;
    }

    @Override
    public Integer call() throws IOException {
        int code = trainStart();
        String[] flags = thenNode.getValue();
        return code != 0 || flags == null
                ? code
                : new StatorCommand(launcher, console)
                        .execute("node", "--config", flags[0], "--name", flags[1]);
    }

    private int trainStart() throws IOException {
        Path directory = Files.createTempDirectory("stator-training");
        try {
            Path seed = Files.createDirectory(directory.resolve("seed"));
            for (Map.Entry<String, String> file : SEED.entrySet()) {
                Files.writeString(seed.resolve(file.getKey()), file.getValue());
            }
            int code = start("--data-dir", directory.resolve("data").toString());
            return code != 0
                    ? code
                    : start("--in-memory", "--json", "--seed=" + seed, "--seed-each-account");
        } finally {
            deleteAll(directory);
        }
    }

    private int start(String... flags) {
        Stream<String> command = Stream.of("start", "--host", "127.0.0.1", "--port", "0");
        return new StatorCommand(new Trainer(), console)
                .execute(Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
    }

    /**
     * Starts a server, sends it the sample requests, and stops it before returning it to the
     * command.
     */
    private final class Trainer implements ServerLauncher {
        @Override
        public RunningServer start(EmbeddedConfig config)
                throws StartException, InterruptedException {
            return trained(launcher.start(config), config.isInMemory());
        }

        @Override
        public RunningServer start(NodeConfig config) throws StartException, InterruptedException {
            return trained(launcher.start(config), /* isForTests= */ false);
        }

        private static RunningServer trained(RunningServer started, boolean isForTests)
                throws StartException, InterruptedException {
            try (started) {
                if (isForTests) {
                    sendAll(started.httpAddress(), CALLS_FOR_TESTS);
                } else {
                    train(started.httpAddress());
                }
            } catch (IOException e) {
                throw new StartException(new StartFailure.Other("training: " + e));
            }
            return started;
        }
    }

    private static void train(InetSocketAddress http) throws IOException, InterruptedException {
        send(http, CREATE);
        for (int i = 0; i < ATTEMPTS_MAX && !send(http, DESCRIBE).contains("\"ACTIVE\""); i++) {
            Thread.sleep(PAUSE_MILLIS);
        }
        for (int i = 0; i < ROUNDS; i++) {
            sendAll(http, REQUESTS);
        }
    }

    private static void sendAll(InetSocketAddress http, List<SampleRequest> requests)
            throws IOException {
        for (SampleRequest request : requests) {
            send(http, request);
        }
    }

    private static String send(InetSocketAddress http, SampleRequest request) throws IOException {
        Map<String, String> headers =
                Map.of(
                        "Content-Type",
                        "application/x-amz-json-1.0",
                        "X-Amz-Target",
                        request.operation().target(),
                        "X-Amz-Date",
                        "20260101T000000Z",
                        "Authorization",
                        "AWS4-HMAC-SHA256 Credential=any/20260101/us-east-1/dynamodb/aws4_request,"
                                + " SignedHeaders=host;x-amz-date;x-amz-target, Signature="
                                + "0".repeat(64));
        URI url = URI.create("http://" + new Endpoint(http.getHostString(), http.getPort()));
        try (ClientConnection connection =
                new ClientConnection(
                        url, ClientConnection.Route.OWN_NODE, TIMEOUT, ANSWER_BYTES_MAX)) {
            return new String(
                    connection.post(headers, request.body().getBytes(UTF_8)).body(), UTF_8);
        }
    }

    private static void deleteAll(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            paths.sorted(Comparator.reverseOrder())
                    .forEach(path -> {
                        try {
                            Files.delete(path);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
    }
}
