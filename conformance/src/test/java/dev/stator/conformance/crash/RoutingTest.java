package dev.stator.conformance.crash;

import static dev.stator.conformance.crash.ThreeProcesses.NAMES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.stator.routing.LeaderRouting;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.GetItemRequest;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** The plug-in of the AWS SDK, with three processes that check signatures. */
@Tag("slow")
class RoutingTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String KEYS =
            "credentials: [{accessKeyId: OWNER, secretAccessKey: secret}, {accessKeyId: OTHER, secretAccessKey: secret, account: '000000000002'}]";
    private static final List<AttributeValue> TEXTS =
            IntStream.range(0, 60)
                    .mapToObj(i -> AttributeValue.fromS("schl\u00fcssel" + i))
                    .toList();

    private final Queue<String> hosts = new ConcurrentLinkedQueue<>();
    private final Queue<String> routes = new ConcurrentLinkedQueue<>();
    private final Queue<String> listings = new ConcurrentLinkedQueue<>();
    private ThreeProcesses cluster;

    private final ExecutionInterceptor observer =
            new ExecutionInterceptor() {
                @Override
                public void beforeTransmission(
                        Context.BeforeTransmission context, ExecutionAttributes attributes) {
                    int port = context.httpRequest().port();
                    NAMES.stream()
                            .filter(name ->
                                    cluster.endpoint(name).getPort() == port
                                            && cluster.endpoint(name)
                                                    .getHost()
                                                    .equals(context.httpRequest().host()))
                            .forEach(hosts::add);
                }

                @Override
                public void afterTransmission(
                        Context.AfterTransmission context, ExecutionAttributes attributes) {
                    context.httpResponse()
                            .firstMatchingHeader("x-stator-route")
                            .ifPresent(routes::add);
                    context.httpResponse()
                            .firstMatchingHeader("x-stator-nodes")
                            .ifPresent(listings::add);
                }
            };

    @BeforeEach
    void create(@TempDir Path directory) throws Exception {
        cluster = new ThreeProcesses(directory);
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private void start(List<String> published) throws Exception {
        cluster.publish(published);
        startNodes(published.size());
    }

    private void startNodes(int published) throws Exception {
        for (String name : NAMES) {
            cluster.startWith(name, KEYS);
        }
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(SdkException.class)
                .until(() -> {
                    try (DynamoDbClient client = client(LeaderRouting.create())) {
                        listings.clear();
                        client.listTables();
                        return String.join("", listings).split("node=", -1).length == published + 1;
                    }
                });
    }

    private <B extends AwsClientBuilder<B, ?>> B configure(B builder, String key, String secret) {
        return builder.endpointOverride(cluster.endpoint("alpha"))
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret)))
                .overrideConfiguration(options -> options.addExecutionInterceptor(observer));
    }

    private DynamoDbClient client(LeaderRouting routing) {
        return configure(DynamoDbClient.builder(), "OWNER", "secret").addPlugin(routing).build();
    }

    private static void createTable(DynamoDbClient client, String name, ScalarAttributeType type) {
        client.createTable(table ->
                table.tableName(name)
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("the k\u00e9y")
                                        .keyType(KeyType.HASH)
                                        .build())
                        .attributeDefinitions(
                                AttributeDefinition.builder()
                                        .attributeName("the k\u00e9y")
                                        .attributeType(type)
                                        .build()));
        await().atMost(TIMEOUT)
                .until(() ->
                        client.describeTable(table -> table.tableName(name))
                                .table()
                                .tableStatusAsString()
                                .equals("ACTIVE"));
    }

    private static Map<String, AttributeValue> item(AttributeValue key) {
        return Map.of("the k\u00e9y", key);
    }

    private static Consumer<AttributeValue> put(DynamoDbClient client, String table) {
        return key -> client.putItem(put -> put.tableName(table).item(item(key)));
    }

    /** Waits until a pass over all keys is answered without a route, so none was forwarded. */
    private void awaitDirect(
            List<AttributeValue> keys, Consumer<AttributeValue> call, String... expected) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    hosts.clear();
                    routes.clear();
                    keys.forEach(call);
                    assertThat(routes).isEmpty();
                    assertThat(hosts).hasSameSizeAs(keys).containsOnly(expected);
                });
    }

    private static List<AttributeValue> numbers(Random random) {
        List<String> texts =
                new ArrayList<>(
                        List.of(
                                "0", "-0.00", "1", "-1", "100", "1e2", "0.01", "0.1", "-1E-130",
                                "9.9e125"));
        for (int i = 0; i < 100; i++) {
            BigInteger digits =
                    new BigInteger(random.nextBoolean() ? 126 : 1 + random.nextInt(126), random);
            texts.add(
                    new BigDecimal(
                                    random.nextBoolean() ? digits : digits.negate(),
                                    random.nextInt(-40, 40))
                            .toString());
        }
        return texts.stream().map(AttributeValue::fromN).toList();
    }

    @Test
    void requestsGoStraightToTheirNodesAndLeaveThoseThatFail() throws Exception {
        start(NAMES);
        try (DynamoDbClient client = client(LeaderRouting.create().inZone("b"))) {
            goStraight(client);
            leaveAKilledNode(client);
            leaveAFrozenNode(client);
        }
    }

    private void goStraight(DynamoDbClient client) {
        long seed = Long.getLong("stator.seed", new Random().nextLong());
        System.out.println("RoutingTest: -Dstator.seed=" + seed);
        String[] all = NAMES.toArray(String[]::new);
        createTable(client, "texts", ScalarAttributeType.S);
        createTable(client, "numbers", ScalarAttributeType.N);
        createTable(client, "bytes", ScalarAttributeType.B);
        awaitDirect(TEXTS, put(client, "texts"), all);
        awaitDirect(numbers(new Random(seed)), put(client, "numbers"), all);
        awaitDirect(
                TEXTS.stream()
                        .map(text -> AttributeValue.fromB(SdkBytes.fromUtf8String(text.s())))
                        .toList(),
                put(client, "bytes"),
                all);
        awaitDirect(
                TEXTS,
                key ->
                        assertThat(
                                        client.query(query ->
                                                        query.tableName("texts")
                                                                .consistentRead(true)
                                                                .keyConditionExpression("#k = :k")
                                                                .expressionAttributeNames(
                                                                        Map.of(
                                                                                "#k",
                                                                                "the k\u00e9y"))
                                                                .expressionAttributeValues(
                                                                        Map.of(":k", key)))
                                                .items())
                                .containsExactly(item(key)),
                all);
        awaitDirect(
                TEXTS, key -> client.getItem(get -> get.tableName("texts").key(item(key))), "beta");
        try (DynamoDbAsyncClient async =
                configure(DynamoDbAsyncClient.builder(), "OWNER", "secret")
                        .addPlugin(LeaderRouting.create())
                        .build()) {
            awaitDirect(
                    TEXTS,
                    key ->
                            async.getItem(get ->
                                            get.tableName("texts")
                                                    .key(item(key))
                                                    .consistentRead(true))
                                    .join(),
                    all);
        }
    }

    private void leaveAKilledNode(DynamoDbClient client) throws Exception {
        cluster.kill("alpha");
        hosts.clear();
        TEXTS.forEach(put(client, "texts"));
        assertThat(hosts).filteredOn("alpha"::equals).hasSizeLessThanOrEqualTo(1);
        awaitDirect(TEXTS, put(client, "texts"), "beta", "gamma");
        try (DynamoDbClient late =
                client(LeaderRouting.create().withEndpoint(cluster.endpoint("gamma")))) {
            assertThat(late.listTables().tableNames()).contains("texts");
        }
        cluster.startWith("alpha", KEYS);
        awaitDirect(TEXTS, put(client, "texts"), "alpha", "beta", "gamma");
    }

    private void leaveAFrozenNode(DynamoDbClient client) throws Exception {
        cluster.hang("gamma");
        hosts.clear();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        await().atMost(TIMEOUT)
                .until(() -> {
                    AttributeValue key = TEXTS.get(calls.size() % TEXTS.size());
                    calls.add(
                            CompletableFuture.runAsync(
                                    () -> put(client, "texts").accept(key),
                                    Thread.ofVirtual()::start));
                    return hosts.contains("gamma")
                            && hosts.stream().toList().reversed().stream()
                                    .limit(30)
                                    .noneMatch("gamma"::equals);
                });
        awaitDirect(TEXTS, put(client, "texts"), "alpha", "beta");
        cluster.goOn("gamma");
        calls.forEach(CompletableFuture::join);
    }

    @Test
    void anAddressThatLeadsElsewhereCostsOnlyARetry() throws Exception {
        AtomicInteger strays = new AtomicInteger();
        HttpServer stranger =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        stranger.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        exchange.getResponseHeaders().add("Retry-After", "3600");
                        exchange.sendResponseHeaders(
                                strays.getAndIncrement() % 2 == 0 ? 200 : 404, -1);
                    }
                });
        stranger.start();
        try {
            cluster.publish(List.of("alpha", "beta"));
            cluster.publish(
                    "gamma", URI.create("http://127.0.0.1:" + stranger.getAddress().getPort()));
            startNodes(NAMES.size());
            readWhatWasPutBeside(strays);
        } finally {
            stranger.stop(0);
        }
        assertThat(post("X-Stator-Cluster", "another").statusCode()).isEqualTo(421);
        HttpResponse<Void> unsigned = post("Origin", "http://page.test");
        assertThat(unsigned.statusCode()).isEqualTo(400);
        assertThat(unsigned.headers().firstValue("X-Stator-Cluster")).isPresent();
        assertThat(unsigned.headers().allValues("access-control-expose-headers").toString())
                .contains("X-Stator-Cluster");
        HttpResponse<Void> probe = send(request("/ready"));
        assertThat(probe.statusCode()).isEqualTo(200);
        assertThat(probe.headers().firstValue("X-Stator-Nodes")).isEmpty();
    }

    /** The clients prefer the stranger's zone, and each meets both of its answers. */
    private void readWhatWasPutBeside(AtomicInteger strays) {
        LeaderRouting routing = LeaderRouting.create().inZone("c");
        try (DynamoDbClient client = client(routing);
                DynamoDbAsyncClient async =
                        configure(DynamoDbAsyncClient.builder(), "OWNER", "secret")
                                .addPlugin(routing)
                                .build()) {
            createTable(client, "texts", ScalarAttributeType.S);
            TEXTS.forEach(put(client, "texts"));
            List<Function<GetItemRequest, GetItemResponse>> readers =
                    List.of(client::getItem, get -> async.getItem(get).join());
            for (var reader : readers) {
                int before = strays.get();
                await().atMost(TIMEOUT)
                        .until(() -> {
                            for (AttributeValue key : TEXTS) {
                                GetItemRequest get =
                                        GetItemRequest.builder()
                                                .tableName("texts")
                                                .key(item(key))
                                                .consistentRead(true)
                                                .build();
                                assertThat(reader.apply(get).item()).isEqualTo(item(key));
                            }
                            return strays.get() >= before + 2;
                        });
            }
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(cluster.endpoint("alpha").resolve(path))
                .timeout(TIMEOUT)
                .header("X-Stator-Routing", "nodes");
    }

    private HttpResponse<Void> post(String header, String value) throws Exception {
        return send(
                request("/")
                        .header(header, value)
                        .header("Content-Type", "application/x-amz-json-1.0")
                        .header("X-Amz-Target", "DynamoDB_20120810.ListTables")
                        .POST(HttpRequest.BodyPublishers.ofString("{}")));
    }

    private static HttpResponse<Void> send(HttpRequest.Builder request) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.discarding());
        }
    }

    @Test
    void clientsLearnOnlyOfPublishedAddressesAndOfTheirOwnTables() throws Exception {
        start(List.of("alpha", "beta"));
        try (DynamoDbClient client = client(LeaderRouting.create())) {
            createTable(client, "texts", ScalarAttributeType.S);
        }
        // Gamma may lead all partitions at first.
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    try (DynamoDbClient client = client(LeaderRouting.create())) {
                        TEXTS.forEach(put(client, "texts"));
                    }
                    assertThat(String.join(" ", routes)).contains("leader=");
                });
        assertThat(hosts).containsOnly("alpha", "beta");
        assertThat(String.join(" ", routes) + listings)
                .doesNotContain(cluster.endpoint("gamma").getAuthority());
        routes.clear();
        listings.clear();
        for (var key : Map.of("OTHER", "secret", "OWNER", "wrong").entrySet()) {
            try (DynamoDbClient stranger =
                    configure(DynamoDbClient.builder(), key.getKey(), key.getValue())
                            .addPlugin(LeaderRouting.create())
                            .build()) {
                assertThatThrownBy(() -> put(stranger, "texts").accept(TEXTS.getFirst()))
                        .isInstanceOf(DynamoDbException.class);
            }
        }
        try (DynamoDbClient unchanged =
                configure(DynamoDbClient.builder(), "OWNER", "secret").build()) {
            TEXTS.forEach(put(unchanged, "texts"));
        }
        assertThat(routes).isEmpty();
        assertThat(listings).isEmpty();
    }
}
