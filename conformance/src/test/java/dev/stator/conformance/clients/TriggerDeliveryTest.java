package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import tools.jackson.databind.JsonNode;

/** One stream goes to functions that work, fail, stall and lie, and the server is restarted. */
class TriggerDeliveryTest {
    private static final TriggeredTable TABLE = new TriggeredTable("orders");
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final String SECRET = "choose-your-own";
    private static final Pattern AUTHORIZATION =
            Pattern.compile(
                    "AWS4-HMAC-SHA256 Credential=AKID/(\\d{8}/us-east-1/lambda/aws4_request), SignedHeaders=(.*), Signature=(.*)");

    /** The functions that never succeed, and what their mappings say of that. */
    private static final Map<String, String> FAILURES =
            Map.of(
                    "header", "returned an error",
                    "emulator", "returned an error",
                    "silent", "did not answer within 1 s",
                    "redirect", "redirects are not followed",
                    "endless", "larger than 6 MiB");

    private final Receiver receiver = new Receiver();
    private final CountDownLatch stallEnds = new CountDownLatch(1);
    private final AtomicBoolean hasFailedItem = new AtomicBoolean();

    @TempDir private Path directory;

    TriggerDeliveryTest() throws IOException {}

    @AfterEach
    void close() {
        receiver.close();
    }

    private String functions() {
        String error = "{\"errorType\":\"Error\",\"errorMessage\":\"no\"}";
        return "functions:\n"
                + receiver.serve(
                        "signed",
                        "concurrency: 4, accessKeyId: AKID, secretAccessKey: " + SECRET,
                        call -> call.answer(isSigned(call) ? 200 : 403, ""))
                + receiver.serve("filtered", "", call -> call.answer(204, ""))
                + receiver.serve(
                        "stalled",
                        "",
                        call -> {
                            stallEnds.await();
                            call.answer(200, "");
                        })
                + receiver.serve("partial", "", this::failOneItem)
                + receiver.serve("poisoned", "", call -> call.answer(200, error))
                + receiver.serve("emulator", "", call -> call.answer(200, error))
                + receiver.serve("silent", "timeout: 1s", _ -> new CountDownLatch(1).await())
                + receiver.serve(
                        "header",
                        "",
                        call -> {
                            call.exchange()
                                    .getResponseHeaders()
                                    .set("X-Amz-Function-Error", "Unhandled");
                            call.answer(200, "{}");
                        })
                + receiver.serve("target", "", call -> call.answer(200, ""))
                + receiver.serve(
                        "redirect",
                        "",
                        call -> {
                            call.exchange().getResponseHeaders().set("Location", "/target");
                            call.answer(307, "");
                        })
                + receiver.serve(
                        "endless",
                        "",
                        call -> {
                            call.exchange().sendResponseHeaders(200, 0);
                            while (true) {
                                call.exchange().getResponseBody().write(new byte[1 << 16]);
                            }
                        });
    }

    /** Fails the second version of the key b, once. */
    private void failOneItem(Receiver.Call call) throws IOException {
        for (JsonNode record : call.records()) {
            if (TriggeredTable.versionsOf(List.of(record)).equals(Map.of("b", List.of(2L)))
                    && !hasFailedItem.getAndSet(true)) {
                call.answer(
                        200,
                        "{\"batchItemFailures\":[{\"itemIdentifier\":"
                                + record.at("/dynamodb/SequenceNumber")
                                + "}]}");
                return;
            }
        }
        call.answer(200, "{\"batchItemFailures\":[]}");
    }

    private Settings settings(String file) {
        return ConfigFile.parse(file, directory.resolve("stator.yaml"))
                .embedded(Settings.NONE)
                .settings();
    }

    @Test
    void recordsArriveInOrderWhateverOtherFunctionsDo() throws Exception {
        Path data = directory.resolve("data");
        Path bucket = Files.createDirectories(directory.resolve("buckets/failed"));
        Settings settings = settings("bucketStore: buckets\n" + functions());
        try (Stator stator = Stator.start(data, settings);
                DynamoDbClient client = stator.client()) {
            TABLE.create(client);
            write(client, 1, 2, 3);
            createMappings(directory, stator);

            awaitVersions("signed", 1, 2, 3);
            eventually(() ->
                    assertThat(versionsOf("filtered")).isEqualTo(Map.of("a", List.of(1L, 3L))));
            eventually(() ->
                    assertThat(versionsOf("partial"))
                            .containsEntry("b", List.of(1L, 2L, 3L, 2L, 3L)));
            eventually(() -> checkFailedBatches(bucket));
            eventually(() -> checkFailures(stator));
            assertThat(receiver.recordsOf("target")).isEmpty();
            assertThat(receiver.recordsOf("stalled")).hasSize(1);
            assertThat(stator.metric("stator_trigger_iterator_age_seconds")).isPositive();
            assertThat(stator.metric("stator_trigger_errors_total")).isPositive();
            assertThat(stator.metric("stator_trigger_discarded_records_total")).isPositive();

            stallEnds.countDown();
            write(client, 4);
        }
        try (Stator stator = Stator.start(data, settings);
                DynamoDbClient client = stator.client()) {
            write(client, 5);

            awaitVersions("signed", 1, 2, 3, 4, 5);
            awaitVersions("stalled", 1, 2, 3, 4, 5);
        }
    }

    private static void createMappings(Path directory, Stator stator)
            throws IOException, InterruptedException {
        List<String> functions = new ArrayList<>(FAILURES.keySet());
        functions.addAll(
                List.of(
                        "stalled 'BatchSize':1",
                        "signed 'BatchSize':2, 'ParallelizationFactor':2",
                        "filtered 'FilterCriteria':{'Filters':[{'Pattern':'{`dynamodb`:{`NewImage`:{`k`:{`S`:[`a`]},`v`:{`N`:[{`anything-but`:`2`}]}}}}'}]}",
                        "partial 'FunctionResponseTypes':['ReportBatchItemFailures']",
                        "poisoned 'MaximumRetryAttempts':1, 'DestinationConfig':{'OnFailure':{'Destination':'arn:aws:s3:::failed'}}"));
        TABLE.map(
                directory,
                stator.endpoint(),
                functions.stream()
                        .map(text -> text.replace('\'', '"').replace("`", "\\\""))
                        .toArray(String[]::new));
    }

    private static void write(DynamoDbClient client, long... versions) {
        for (long version : versions) {
            KEYS.forEach(key -> TABLE.put(client, key, version));
        }
    }

    private static void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(check);
    }

    private Map<String, List<Long>> versionsOf(String function) {
        return TriggeredTable.versionsOf(receiver.recordsOf(function));
    }

    private void awaitVersions(String function, long... versions) {
        List<Long> all = LongStream.of(versions).boxed().toList();
        eventually(() ->
                assertThat(versionsOf(function)).isEqualTo(Map.of("a", all, "b", all, "c", all)));
    }

    private static void checkFailures(Stator stator) throws IOException {
        URLConnection list =
                stator.endpoint()
                        .resolve("/2015-03-31/event-source-mappings")
                        .toURL()
                        .openConnection();
        list.setRequestProperty("X-Amz-Date", "20300101T000000Z");
        list.setRequestProperty(
                "Authorization",
                "AWS4-HMAC-SHA256 Credential=any/20300101/us-east-1/lambda/aws4_request, SignedHeaders=host, Signature=0");
        Map<String, String> results = new HashMap<>();
        try (InputStream in = list.getInputStream()) {
            for (JsonNode mapping : Receiver.JSON.readTree(in).get("EventSourceMappings")) {
                results.put(
                        mapping.get("FunctionArn").asString().replaceAll(".*:", ""),
                        mapping.get("LastProcessingResult").asString());
            }
        }
        FAILURES.forEach(
                (function, cause) -> assertThat(results.get(function)).contains("PROBLEM", cause));
        assertThat(results).containsEntry("signed", "OK");
    }

    private static void checkFailedBatches(Path bucket) throws IOException {
        List<JsonNode> records = new ArrayList<>();
        try (Stream<Path> files = Files.walk(bucket)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(bucket.relativize(file).toString())
                        .matches(
                                "aws/lambda/[\\w-]{36}/shardId-[\\w-]+/\\d{4}/\\d\\d/\\d\\d/[\\d-]{10}T[\\d.]{8}-[\\w-]{36}");
                JsonNode failure = Receiver.JSON.readTree(file);
                JsonNode batch =
                        Receiver.JSON.readTree(failure.get("payload").asString()).get("Records");
                assertThat(failure.at("/requestContext/condition").asString())
                        .isEqualTo("RetryAttemptsExhausted");
                assertThat(failure.at("/requestContext/approximateInvokeCount").asInt())
                        .isEqualTo(2);
                assertThat(failure.at("/DDBStreamBatchInfo/batchSize").asInt())
                        .isEqualTo(batch.size());
                assertThat(failure.at("/DDBStreamBatchInfo/streamArn"))
                        .isEqualTo(batch.at("/0/eventSourceARN"));
                batch.forEach(records::add);
            }
        } catch (UncheckedIOException e) {
            throw new AssertionError("a file is being written", e);
        }
        assertThat(records).hasSize(3 * KEYS.size()).doesNotHaveDuplicates();
    }

    /** Verifies Signature Version 4 as its specification says, without the SDK that has signed. */
    private static boolean isSigned(Receiver.Call call) {
        Headers headers = call.exchange().getRequestHeaders();
        Matcher given = AUTHORIZATION.matcher(headers.getFirst("Authorization"));
        if (!given.matches()) {
            return false;
        }
        URI target = call.exchange().getRequestURI();
        StringBuilder canonical =
                new StringBuilder(
                        "POST\n%s\n%s\n".formatted(target.getRawPath(), target.getRawQuery()));
        for (String name : given.group(2).split(";", -1)) {
            canonical.append(name).append(':').append(headers.getFirst(name)).append('\n');
        }
        try {
            canonical.append('\n').append(given.group(2)).append('\n').append(hashOf(call.body()));
            List<String> steps = new ArrayList<>(List.of(given.group(1).split("/", -1)));
            steps.add(
                    String.join(
                            "\n",
                            "AWS4-HMAC-SHA256",
                            headers.getFirst("X-Amz-Date"),
                            given.group(1),
                            hashOf(canonical.toString().getBytes(UTF_8))));
            byte[] key = ("AWS4" + SECRET).getBytes(UTF_8);
            for (String step : steps) {
                Mac mac = Mac.getInstance("HmacSHA256");
                mac.init(new SecretKeySpec(key, "HmacSHA256"));
                key = mac.doFinal(step.getBytes(UTF_8));
            }
            return HexFormat.of().formatHex(key).equals(given.group(3));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String hashOf(byte[] bytes) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }
}
