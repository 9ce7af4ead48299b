package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.AccountContents;
import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.ImportTableResponse;
import software.amazon.awssdk.services.dynamodb.model.InputCompressionType;
import software.amazon.awssdk.services.dynamodb.model.InputFormat;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three processes share the archive's work, a restore, an export and an import, while workers are
 * killed and frozen.
 */
class DividedWorkTest {
    private static final KeyedTable TABLE = new KeyedTable("large", "p");
    private static final int ITEMS = 30_000;

    /** The node that the tool asks is neither killed nor frozen. */
    private static final List<String> VICTIMS = List.of("alpha", "gamma");

    private final Path directory;
    private final ThreeProcesses cluster;
    private final NumberedItems items;

    DividedWorkTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        cluster = new ThreeProcesses(directory, StagedBackups.JAVA_OPTIONS.toArray(String[]::new));
        items = new NumberedItems(cluster, ITEMS, 1);
        Files.createDirectories(directory.resolve("buckets/own"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        cluster.stop();
    }

    private void start(String name) throws IOException {
        cluster.startWith(
                name,
                "archive: archive\nbucketStore: "
                        + directory.resolve("buckets")
                        + "\nbuckets: [{name: own, accounts: [\"123456789012\"]}]");
    }

    @Test
    void noItemIsLostOrDoubled() throws Exception {
        for (String name : ThreeProcesses.NAMES) {
            start(name);
        }
        cluster.createTable(TABLE);
        try (DynamoDbClient client = cluster.clientBuilder("beta").build();
                ExecutorService calls = Executors.newSingleThreadExecutor()) {
            client.updateContinuousBackups(it ->
                    it.tableName(TABLE.name())
                            .pointInTimeRecoverySpecification(
                                    recovery -> recovery.pointInTimeRecoveryEnabled(true)));
            items.write(TABLE.name());
            String backup = AccountContents.backUp(client, TABLE.name(), "nightly");
            Instant written = Instant.now();
            awaitLong()
                    .until(() ->
                            AccountContents.hasReached(
                                    cluster.tool("admin", "archive", "--json"), written));
            assertThat(
                            admin("archive")
                                    .path("Work")
                                    .path("Workers")
                                    .valueStream()
                                    .map(worker -> worker.path("DoneParts").asLong()))
                    .hasSize(2)
                    .allMatch(parts -> parts > 0);
            assertThat(cluster.tool("admin", "archive"))
                    .contains("uploads to compact", "the archiver: assigns the parts");

            // A job may be done before its call returns.
            Future<?> restore =
                    calls.submit(() ->
                            client.restoreTableFromBackup(
                                    it -> it.backupArn(backup).targetTableName("restored")));
            String killed = awaitWorker();
            cluster.kill(killed);
            start(killed);
            restore.get();
            awaitJobs(1);
            items.assertAreAllOf("restored");

            String table =
                    client.describeTable(it -> it.tableName(TABLE.name())).table().tableArn();
            Future<?> export =
                    calls.submit(() ->
                            client.exportTableToPointInTime(
                                    it -> it.tableArn(table).s3Bucket("own").exportTime(written)));
            String frozen = awaitWorker();
            cluster.hang(frozen);
            awaitJobs(2);
            cluster.goOn(frozen);
            export.get();

            Future<?> imported = calls.submit(() -> importAs(client, "imported"));
            awaitLong()
                    .until(() ->
                            cluster.tool("admin", "jobs")
                                    .matches(
                                            "(?s).*job \\d+: \\d+ of \\d+ parts are done; at work: .*"));
            imported.get();
            awaitJobs(3);
            items.assertAreAllOf("imported");
        }
    }

    private ImportTableResponse importAs(DynamoDbClient client, String table) throws IOException {
        String export;
        try (Stream<Path> exports = Files.list(directory.resolve("buckets/own/AWSDynamoDB"))) {
            export = exports.findFirst().orElseThrow().getFileName().toString();
        }
        return client.importTable(it ->
                it.s3BucketSource(source ->
                                source.s3Bucket("own")
                                        .s3KeyPrefix("AWSDynamoDB/" + export + "/data/"))
                        .inputFormat(InputFormat.DYNAMODB_JSON)
                        .inputCompressionType(InputCompressionType.GZIP)
                        .tableCreationParameters(created ->
                                created.tableName(table)
                                        .billingMode(BillingMode.PAY_PER_REQUEST)
                                        .keySchema(
                                                KeySchemaElement.builder()
                                                        .attributeName("p")
                                                        .keyType(KeyType.HASH)
                                                        .build())
                                        .attributeDefinitions(
                                                AttributeDefinition.builder()
                                                        .attributeName("p")
                                                        .attributeType(ScalarAttributeType.S)
                                                        .build())));
    }

    /** Returns a node that has a part of a job. */
    private String awaitWorker() {
        JsonNode listed =
                awaitLong()
                        .until(
                                () -> admin("jobs"),
                                jobs ->
                                        victimAtWork(jobs).isPresent()
                                                || jobs.findValuesAsString("State")
                                                        .contains("FAILED"));
        return victimAtWork(listed).orElseThrow(() -> new AssertionError(listed));
    }

    private static Optional<String> victimAtWork(JsonNode jobs) {
        return jobs.path("Work")
                .path("Workers")
                .valueStream()
                .filter(worker -> !worker.findValues("Job").isEmpty())
                .map(worker -> worker.path("Node").asString())
                .filter(VICTIMS::contains)
                .findFirst();
    }

    private void awaitJobs(int count) {
        List<JsonNode> jobs =
                awaitLong()
                        .pollInterval(Duration.ofMillis(300))
                        .until(
                                () -> admin("jobs").path("Jobs").valueStream().toList(),
                                all ->
                                        all.size() == count
                                                && all.stream().allMatch(job -> job.has("Ended")));
        assertThat(jobs)
                .allMatch(job ->
                        job.path("State").asString().equals("DONE")
                                && job.path("Items").asInt() == ITEMS);
    }

    /** Returns an empty object while the cluster does not answer. */
    private JsonNode admin(String command) {
        String printed = cluster.tool("admin", command, "--json");
        return JsonMapper.shared().readTree(printed.startsWith("{") ? printed : "{}");
    }

    private static ConditionFactory awaitLong() {
        return await().atMost(Duration.ofMinutes(3))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(SdkException.class);
    }
}
