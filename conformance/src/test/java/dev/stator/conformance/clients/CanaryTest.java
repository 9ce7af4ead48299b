package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.stator.interchange.canary.Call;
import dev.stator.interchange.json.Json;
import dev.stator.reporter.AvailabilityReporter;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.tools.cli.ToolsCommand;
import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;

/** {@code stator canary}, {@code stator admin upgrade-check} and the reporter, against a server. */
@SuppressWarnings("NullAway.Init")
class CanaryTest {
    private static final String APPLICATION_ACCOUNT = "111122223333";

    @TempDir static Path directory;
    private static Stator stator;
    private static String url;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start() throws Exception {
        stator = Stator.start(directory.resolve("data"));
        url = stator.endpoint().toString();
    }

    @AfterAll
    static void stop() {
        stator.close();
    }

    private int run(String... arguments) {
        out.reset();
        return new ToolsCommand(
                        new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
                .execute(arguments);
    }

    private int canary(String endpoints, String table) {
        return run("canary", "--endpoint", endpoints, "--table", table, "--rounds=1", "--json");
    }

    private Json printed() {
        return Json.parse(out.toString(UTF_8));
    }

    private static String closedUrl() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "http://127.0.0.1:" + free.getLocalPort();
        }
    }

    @Test
    void everyOperationPassesAndAClosedPortFailsAll() throws IOException {
        assertThat(canary(closedUrl() + "," + url, "kept")).as(err.toString(UTF_8)).isEqualTo(1);
        List<Json> endpoints = printed().member("Endpoints").list();
        for (Call call : Call.values()) {
            Json closed = endpoints.get(0).member("Operations").member(call.operation());
            Json open = endpoints.get(1).member("Operations").member(call.operation());
            assertThat(closed.member("Failed")).isEqualTo(closed.member("Requests"));
            assertThat(open.member("Requests").text()).isNotEqualTo("0");
            assertThat(open.member("Failed").text()).as(out.toString(UTF_8)).isEqualTo("0");
        }
        assertThat(stator.client().scan(scan -> scan.tableName("kept")).items()).isEmpty();
    }

    @Test
    void wrongAnswersAreFound() throws IOException {
        List<String> falsified =
                List.of("Scan", "TransactGetItems", "BatchExecuteStatement", "ListTables");
        try (Liar liar =
                new Liar((operation, answer) ->
                        falsified.contains(operation)
                                ? "{}"
                                : answer.replace("\"N\":\"2\"", "\"N\":\"1\""))) {
            assertThat(canary(liar.url(), "falsified")).isEqualTo(1);
        }
        Json endpoint = printed().member("Endpoints").list().getFirst();
        assertThat(endpoint.member("WrongAnswers").text()).isEqualTo("5");
        assertThat(out.toString(UTF_8)).contains("UpdateItem: wrong answer");
        falsified.forEach(
                each -> assertThat(out.toString(UTF_8)).contains(each + ": wrong answer"));
    }

    @Test
    void aTableOfTheUserIsLeftAlone() {
        new KeyedTable("mine", "pk").create(stator.client());
        assertThat(run("canary", "--endpoint", url, "--table=mine")).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("no canary has created it");
    }

    @Test
    void upgradeCheckSaysGoThenStopWhereLatencyHasRisen() throws IOException {
        Path state = directory.resolve("state.json");
        String[] check = {
            "admin", "upgrade-check", "--endpoint", url, "--state=" + state, "--json"
        };
        await().until(() -> run("admin", "health", "--endpoint", url) == 0);
        assertThat(run(check)).as(out + " " + err).isZero();
        assertThat(printed().member("Verdict").text()).isEqualTo("GO");

        // No server is faster than this, however idle the machine.
        String faster =
                Files.readString(state).replaceAll("\"P50Millis\":[0-9.E]+", "\"P50Millis\":-9");
        Files.writeString(state, faster);
        assertThat(run(check)).as(out + " " + err).isEqualTo(3);
        assertThat(out.toString(UTF_8)).contains("writes of the canary at " + url + ": the median");
        assertThat(state).hasContent(faster);
        await().until(() ->
                stator.client().listTables().tableNames().stream()
                        .noneMatch(name -> name.startsWith("stator-canary-")));
    }

    @Test
    void upgradeCheckSaysWaitWhileAnEndpointIsDown() throws IOException {
        String closed = closedUrl();
        String state = "--state=" + directory.resolve("unused.json");
        assertThat(run("admin", "upgrade-check", "--endpoint", url + "," + closed, state))
                .isEqualTo(1);
        assertThat(out.toString(UTF_8)).startsWith("wait: ").contains(closed);
    }

    @Test
    void upgradeCheckSaysWaitIfOnlySomeEndpointsRequireKeys() throws Exception {
        Path keys =
                Files.writeString(
                        directory.resolve("keys.yaml"),
                        "credentials: [{accessKeyId: ada, secretAccessKey: secret}]");
        var access =
                new ClientAccess(
                        CredentialsFile.read(keys),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());
        try (Stator closed = Stator.start(directory.resolve("closed"), access)) {
            String state = "--state=" + directory.resolve("unused.json");
            await().untilAsserted(() -> {
                assertThat(
                                run(
                                        "admin",
                                        "upgrade-check",
                                        "--endpoint",
                                        url + "," + closed.endpoint(),
                                        state))
                        .isEqualTo(1);
                assertThat(out.toString(UTF_8))
                        .startsWith("wait: ")
                        .contains(url + " accepts any key");
            });
        }
    }

    /** The interceptor's figures arrive under the account of the key, also those of an outage. */
    @Test
    void anApplicationReportsWhatItSees() throws IOException {
        AvailabilityReporter reporter = new AvailabilityReporter("checkout", Duration.ZERO);
        KeyedTable table = new KeyedTable("orders", "pk");
        Map<String, AttributeValue> key = Map.of("pk", AttributeValue.fromS("1"));
        try (DynamoDbClient plain = Stator.client(stator.endpoint(), key(APPLICATION_ACCOUNT));
                DynamoDbClient client = reporting(url, reporter);
                DynamoDbClient cutOff = reporting(closedUrl(), reporter)) {
            table.createAndWait(plain);
            client.putItem(put -> put.tableName("orders").item(key));
            client.executeStatement(select -> select.statement(" select * from orders"));
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> cutOff.putItem(put -> put.tableName("orders").item(key)))
                        .isInstanceOf(SdkClientException.class);
            }
            assertThatThrownBy(() -> client.getItem(get -> get.tableName("absent").key(key)))
                    .isInstanceOf(ResourceNotFoundException.class);
            for (String bad : List.of("other r1=99999999", "<b> r1=1", "other r1=1 x")) {
                plain.listTables(list ->
                        list.overrideConfiguration(c -> c.putHeader("X-Stator-Report", bad)));
            }
            client.listTables(); // It carries the last report, and is in none.
        }
        await().untilAsserted(() -> {
            run("admin", "availability", "--endpoint", url, "--measure=application", "--json");
            assertThat(printed().member("Subjects").list())
                    .singleElement()
                    .extracting(subject ->
                            Stream.of(
                                            subject.member("Account"),
                                            subject.member("Name"),
                                            subject.member("Reads").member("Requests"),
                                            subject.member("Reads").member("Failed"),
                                            subject.member("Writes").member("Requests"),
                                            subject.member("Writes").member("Failed"))
                                    .map(Json::text)
                                    .toList())
                    .isEqualTo(List.of(APPLICATION_ACCOUNT, "checkout", "2", "0", "3", "2"));
        });
    }

    private static AwsCredentials key(String account) {
        return AwsBasicCredentials.create(account, "any");
    }

    private static DynamoDbClient reporting(String endpoint, AvailabilityReporter reporter) {
        return DynamoDbClient.builder()
                .endpointOverride(URI.create(endpoint))
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(key(APPLICATION_ACCOUNT)))
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .overrideConfiguration(settings ->
                        settings.retryStrategy(AwsRetryStrategy.doNotRetry())
                                .addExecutionInterceptor(reporter))
                .build();
    }

    /** Passes calls on to the server, and changes its answers. */
    private static final class Liar implements AutoCloseable {
        private final ClientLoop loop = new ClientLoop();
        private final BlockingClient server =
                new BlockingClient(
                        loop,
                        new Endpoint(url, stator.endpoint()),
                        new Credentials(AccessKey.ANY, "", "us-east-1", "dynamodb"));
        private final HttpServer http =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

        /**
         * @param change takes the name of the operation and the true answer
         */
        Liar(BinaryOperator<String> change) throws IOException {
            http.createContext("/", exchange -> answer(exchange, change));
            http.start();
        }

        private void answer(HttpExchange exchange, BinaryOperator<String> change)
                throws IOException {
            String target = String.valueOf(exchange.getRequestHeaders().getFirst("X-Amz-Target"));
            try (exchange) {
                BlockingClient.Response truth =
                        server.call(target, exchange.getRequestBody().readAllBytes());
                String operation = target.substring(target.indexOf('.') + 1);
                byte[] body =
                        change.apply(operation, new String(truth.body(), UTF_8)).getBytes(UTF_8);
                exchange.sendResponseHeaders(truth.status(), body.length);
                exchange.getResponseBody().write(body);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        String url() {
            return "http://127.0.0.1:" + http.getAddress().getPort();
        }

        @Override
        public void close() {
            http.stop(0);
            loop.close();
        }
    }
}
