package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;

import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.ExportConflictException;
import software.amazon.awssdk.services.dynamodb.model.ExportDescription;
import software.amazon.awssdk.services.dynamodb.model.ExportStatus;
import software.amazon.awssdk.services.dynamodb.model.ExportTableToPointInTimeRequest;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.ImportConflictException;
import software.amazon.awssdk.services.dynamodb.model.ImportStatus;
import software.amazon.awssdk.services.dynamodb.model.ImportTableDescription;
import software.amazon.awssdk.services.dynamodb.model.ImportTableRequest;
import software.amazon.awssdk.services.dynamodb.model.InputFormat;
import software.amazon.awssdk.services.dynamodb.model.InvalidExportTimeException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;

/** Exports and imports of the API, with the default buckets of an embedded cluster. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketImportExportTest {
    private static final String SOURCE = "source";
    private static final String PERIOD = "stator.incrementMillisMin";
    private static final Map<String, AttributeValue> ALL_TYPES =
            Map.ofEntries(
                    Map.entry("pk", fromS("all")),
                    Map.entry("$ion_1_0", fromS("line\n\"水𝄞\\,")),
                    Map.entry(
                            "$10",
                            AttributeValue.fromN(
                                    "-0.000000012345678901234567890123456789012345678")),
                    Map.entry("null", AttributeValue.fromNul(true)),
                    Map.entry(
                            "a b",
                            AttributeValue.fromB(SdkBytes.fromByteArray(new byte[] {-1, -1, 0}))),
                    Map.entry("ss", AttributeValue.fromSs(List.of("x"))),
                    Map.entry("ns", AttributeValue.fromNs(List.of("600"))),
                    Map.entry("bs", AttributeValue.fromBs(List.of(SdkBytes.fromUtf8String("y")))),
                    Map.entry(
                            "l",
                            AttributeValue.fromL(
                                    List.of(
                                            AttributeValue.fromBool(false),
                                            AttributeValue.fromM(Map.of("}", fromS("")))))));

    private final Path directory;
    private final Path bucket;
    private final Stator stator;
    private final DynamoDbClient client;
    private final Set<Map<String, AttributeValue>> items =
            new HashSet<>(List.of(ALL_TYPES, item("a", "1"), item("b", "2")));

    BucketImportExportTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        stator = Stator.start(directory.resolve("data"));
        bucket = Files.createDirectories(directory.resolve("data/buckets/own"));
        client = stator.client();
        createRecoverable(SOURCE);
        items.forEach(item -> client.putItem(put -> put.tableName(SOURCE).item(item)));
    }

    @AfterAll
    void stop() {
        client.close();
        stator.close();
    }

    private void createRecoverable(String table) {
        new KeyedTable(table, "pk").createAndWait(client);
        client.updateContinuousBackups(request ->
                request.tableName(table)
                        .pointInTimeRecoverySpecification(
                                it -> it.pointInTimeRecoveryEnabled(true)));
    }

    private static Map<String, AttributeValue> item(String key, String value) {
        return Map.of("pk", fromS(key), "v", fromS(value));
    }

    private static String arnOf(String table) {
        return "arn:aws:dynamodb:us-east-1:123456789012:table/" + table;
    }

    private Set<Map<String, AttributeValue>> itemsOf(String table) {
        return new HashSet<>(
                client.scan(scan -> scan.tableName(table).consistentRead(true)).items());
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
    }

    private ExportDescription export(Consumer<ExportTableToPointInTimeRequest.Builder> more) {
        ExportDescription begun =
                client.exportTableToPointInTime(request ->
                                more.accept(request.tableArn(arnOf(SOURCE)).s3Bucket("own")))
                        .exportDescription();
        return soon().until(
                        () ->
                                client.describeExport(
                                                request -> request.exportArn(begun.exportArn()))
                                        .exportDescription(),
                        found -> found.exportStatus() != ExportStatus.IN_PROGRESS);
    }

    private static ImportTableRequest.Builder importOf(String table, String prefix) {
        return ImportTableRequest.builder()
                .inputFormat(InputFormat.DYNAMODB_JSON)
                .s3BucketSource(source -> source.s3Bucket("own").s3KeyPrefix(prefix))
                .tableCreationParameters(it ->
                        it.tableName(table)
                                .billingMode(BillingMode.PAY_PER_REQUEST)
                                .keySchema(
                                        KeySchemaElement.builder()
                                                .attributeName("pk")
                                                .keyType("HASH")
                                                .build())
                                .attributeDefinitions(
                                        AttributeDefinition.builder()
                                                .attributeName("pk")
                                                .attributeType("S")
                                                .build()));
    }

    private ImportTableDescription run(ImportTableRequest.Builder request) {
        String arn = client.importTable(request.build()).importTableDescription().importArn();
        return soon().until(
                        () ->
                                client.describeImport(it -> it.importArn(arn))
                                        .importTableDescription(),
                        found -> found.importStatus() != ImportStatus.IN_PROGRESS);
    }

    private void tool(String command, String table, String... more) {
        List<String> arguments =
                new ArrayList<>(
                        List.of(command, "--endpoint=" + stator.endpoint(), "--table=" + table));
        arguments.addAll(List.of(more));
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(text, true, UTF_8);
        int status = new ToolsCommand(both, both).execute(arguments.toArray(String[]::new));
        assertThat(status).as(text.toString(UTF_8)).isZero();
    }

    private void load(String table, ExportDescription export) {
        tool(
                "import",
                table,
                "--key=pk",
                "--state=" + directory.resolve("state"),
                bucket.resolve(export.exportManifest()).resolveSibling("").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"DYNAMODB_JSON", "ION"})
    void bothImportsReadAnExport(String format) {
        ExportDescription export =
                export(request -> request.exportFormat(format).s3Prefix("full/" + format));

        assertThat(export.itemCount()).as("%s", export).isEqualTo(items.size());
        assertThat(bucket.resolve(export.exportManifest()))
                .content()
                .contains("\"exportArn\":\"" + export.exportArn(), "\"outputFormat\":\"" + format);
        load("by-tool-" + format, export);
        assertThat(itemsOf("by-tool-" + format)).isEqualTo(items);
        String data = export.exportManifest().replace("manifest-summary.json", "data/");
        ImportTableDescription loaded =
                run(
                        importOf("by-api-" + format, data)
                                .inputFormat(format)
                                .inputCompressionType("GZIP"));
        assertThat(loaded.importStatus()).as("%s", loaded).isEqualTo(ImportStatus.COMPLETED);
        assertThat(itemsOf("by-api-" + format)).isEqualTo(items);
    }

    @ParameterizedTest
    @CsvSource({"jsonl,DYNAMODB_JSON", "csv,CSV"})
    void anImportReadsTheFilesOfTheCommand(String ending, String format) {
        tool("export", SOURCE, "--consistent", "--output=" + bucket.resolve("tool." + ending));

        ImportTableDescription loaded =
                run(importOf("of-" + ending, "tool." + ending).inputFormat(format));

        assertThat(loaded.importedItemCount()).as("%s", loaded).isEqualTo(items.size());
        assertThat(itemsOf("of-" + ending)).isEqualTo(items);
    }

    /** Returns a time behind all writes so far, and before all later ones. */
    private static Instant boundary() {
        Instant time = Instant.ofEpochMilli(System.currentTimeMillis() + 2);
        soon().until(() -> Instant.now().isAfter(time.plusMillis(2)));
        return time;
    }

    @Test
    void aFullExportAndAnIncrementGiveTheLaterTable() {
        String table = "changing";
        createRecoverable(table);
        Consumer<Map<String, AttributeValue>> put =
                item -> client.putItem(it -> it.tableName(table).item(item));
        Consumer<String> delete =
                key -> client.deleteItem(it -> it.tableName(table).key(Map.of("pk", fromS(key))));
        List.of(item("stays", "0"), item("changes", "0"), item("goes", "0")).forEach(put);
        Instant from = boundary();
        List.of(item("changes", "1"), item("changes", "2"), item("comes", "1"), item("passes", "1"))
                .forEach(put);
        List.of("goes", "passes").forEach(delete);
        Instant to = boundary();
        put.accept(item("late", "3"));
        Consumer<ExportTableToPointInTimeRequest.Builder> incremental =
                request ->
                        request.tableArn(arnOf(table))
                                .exportType("INCREMENTAL_EXPORT")
                                .incrementalExportSpecification(
                                        it -> it.exportFromTime(from).exportToTime(to));
        assertThatThrownBy(() -> export(incremental))
                .isInstanceOf(InvalidExportTimeException.class)
                .hasMessageContaining("less than 15 minutes");

        load("replayed", export(request -> request.tableArn(arnOf(table)).exportTime(from)));
        System.setProperty(PERIOD, "1");
        ExportDescription increment;
        try {
            increment = export(incremental);
        } finally {
            System.clearProperty(PERIOD);
        }
        load("replayed", increment);

        assertThat(increment.itemCount()).isEqualTo(3);
        assertThat(itemsOf("replayed"))
                .containsExactlyInAnyOrder(
                        item("stays", "0"), item("changes", "2"), item("comes", "1"));
    }

    @Test
    void leadingAndRepeatedSlashesAreLeftOutOfKeys() {
        ExportDescription export = export(request -> request.s3Prefix("/a//b"));
        assertThat(export.s3Prefix()).isEqualTo("/a//b");
        assertThat(export.exportManifest()).startsWith("a/b/AWSDynamoDB/");

        String data = "/" + export.exportManifest().replace("manifest-summary.json", "data/");
        run(importOf("slashes", data).inputCompressionType("GZIP"));
        assertThat(itemsOf("slashes")).isEqualTo(items);
        assertThat(run(importOf("no-slashes", "/nothing")).failureCode()).isEqualTo("S3Error");
    }

    @Test
    void anImportWithAnInvalidKeyTypeInAnIndexIsRefused() {
        GlobalSecondaryIndex index =
                GlobalSecondaryIndex.builder()
                        .indexName("index")
                        .keySchema(
                                KeySchemaElement.builder()
                                        .attributeName("pk")
                                        .keyType("PARTITION")
                                        .build())
                        .projection(it -> it.projectionType("ALL"))
                        .build();
        ImportTableRequest.Builder request = importOf("bad-index", "nothing");
        request.tableCreationParameters(
                request.build().tableCreationParameters().toBuilder()
                        .globalSecondaryIndexes(index)
                        .build());

        assertThatThrownBy(() -> client.importTable(request.build()))
                .hasMessageContaining("globalSecondaryIndexes.1.member.keySchema.1.member.keyType");
    }

    @Test
    void anImportIsDescribedAsByTheService() {
        ImportTableRequest.Builder request =
                importOf("described", "nothing").clientToken("described");
        request.tableCreationParameters(
                request.build().tableCreationParameters().toBuilder()
                        .sseSpecification(
                                it -> it.enabled(true).sseType("KMS").kmsMasterKeyId("alias/mine"))
                        .build());

        assertThat(
                        client.importTable(request.build())
                                .importTableDescription()
                                .processedSizeBytes())
                .isNull();
        ImportTableDescription ended = run(request);
        assertThat(ended.processedSizeBytes()).isZero();
        assertThat(ended.s3BucketSource().s3BucketOwner()).isEqualTo("123456789012");
        assertThat(ended.tableCreationParameters().sseSpecification().kmsMasterKeyId())
                .isEqualTo("alias/mine");
    }

    @Test
    void aTokenNamesOneExportAndListsHavePages() {
        ExportDescription first = export(request -> request.clientToken("once"));
        ExportDescription failed = export(request -> request.s3Bucket("missing"));

        assertThat(failed.failureCode()).isEqualTo("S3NoSuchBucket");
        assertThat(export(request -> request.clientToken("once"))).isEqualTo(first);
        assertThatThrownBy(() -> export(request -> request.clientToken("once").s3Prefix("other")))
                .isInstanceOf(ExportConflictException.class);
        assertThat(
                        client
                                .listExportsPaginator(
                                        list -> list.tableArn(arnOf(SOURCE)).maxResults(1))
                                .stream()
                                .map(page -> page.exportSummaries().getFirst().exportArn()))
                .startsWith(failed.exportArn(), first.exportArn());
    }

    @Test
    void invalidItemsFailTheImportAndLeaveTheOthers() throws IOException {
        Files.writeString(
                bucket.resolve("some-bad"),
                "{\"Item\":{\"v\":{\"S\":\"1\"}}}\n{\"Item\":{\"pk\":{\"S\":\"a\"},\"v\":{\"S\":\"1\"}}}\n");
        ImportTableRequest.Builder request = importOf("some-bad", "some-").clientToken("twice");

        ImportTableDescription loaded = run(request);

        assertThat(loaded.failureCode()).isEqualTo("ItemValidationError");
        assertThat(loaded.failureMessage()).contains("item 1 of 'some-bad'");
        assertThat(
                        List.of(
                                loaded.processedItemCount(),
                                loaded.importedItemCount(),
                                loaded.errorCount()))
                .containsExactly(2L, 1L, 1L);
        assertThat(itemsOf("some-bad")).containsExactly(item("a", "1"));
        assertThat(run(request)).isEqualTo(loaded);
        assertThatThrownBy(() -> run(importOf("another", "some-").clientToken("twice")))
                .isInstanceOf(ImportConflictException.class);
        assertThatThrownBy(() -> run(importOf("some-bad", "some-")))
                .isInstanceOf(ResourceInUseException.class);
    }

    @Test
    void noRequestLeavesItsBucket() throws IOException {
        Files.createSymbolicLink(bucket.resolve("link"), directory.resolve("data/archive"));

        assertThat(run(importOf("linked", "link/")).failureCode()).isEqualTo("S3AccessDenied");
        assertThat(client.listTables().tableNames()).doesNotContain("linked");
        assertThat(export(request -> request.s3Prefix("link")).failureCode())
                .isEqualTo("S3AccessDenied");
        assertThatThrownBy(() -> run(importOf("climbing", "../../archive/")))
                .hasMessageContaining("no part '.' or '..'");
        assertThatThrownBy(() -> export(request -> request.s3Bucket("../archive")))
                .hasMessageContaining("at 's3Bucket' failed");
    }
}
