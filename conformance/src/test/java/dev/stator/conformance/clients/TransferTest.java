package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.BillingMode;
import software.amazon.awssdk.services.dynamodb.model.GlobalSecondaryIndex;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;
import software.amazon.awssdk.services.dynamodb.model.KeyType;
import software.amazon.awssdk.services.dynamodb.model.ScalarAttributeType;

/** Files into tables of a running server, and back. */
class TransferTest {
    @TempDir private static Path data;
    private static Stator stator;
    private static DynamoDbClient client;

    @TempDir private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeAll
    static void start() throws Exception {
        stator = Stator.start(data);
        client = stator.client();
    }

    @AfterAll
    static void stop() {
        client.close();
        stator.close();
    }

    private int run(String... arguments) {
        return new ToolsCommand(
                        new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8))
                .execute(arguments);
    }

    /** Makes the table where it is not there. */
    private int load(String table, Path file, String... more) {
        List<String> arguments = new ArrayList<>(List.of("import", "--key=id"));
        arguments.addAll(List.of("--endpoint=" + stator.endpoint(), "--table=" + table));
        arguments.add("--state=" + directory.resolve("state"));
        arguments.addAll(List.of(more));
        arguments.add(file.toString());
        return run(arguments.toArray(String[]::new));
    }

    private Set<Map<String, AttributeValue>> items(String table) {
        return client
                .scanPaginator(scan -> scan.tableName(table).consistentRead(true))
                .items()
                .stream()
                .map(TransferTest::withoutOrder)
                .collect(Collectors.toSet());
    }

    /** Sets come in any order, and the SDK has lists of them. */
    private static Map<String, AttributeValue> withoutOrder(Map<String, AttributeValue> item) {
        Map<String, AttributeValue> sorted = new HashMap<>();
        item.forEach((name, value) -> sorted.put(name, withoutOrder(value)));
        return sorted;
    }

    private static AttributeValue withoutOrder(AttributeValue value) {
        if (value.hasSs()) {
            return AttributeValue.fromSs(value.ss().stream().sorted().toList());
        }
        if (value.hasNs()) {
            return AttributeValue.fromNs(value.ns().stream().sorted().toList());
        }
        if (value.hasBs()) {
            return AttributeValue.fromBs(
                    value.bs().stream()
                            .sorted(
                                    Comparator.comparing(
                                            bytes -> HexFormat.of().formatHex(bytes.asByteArray())))
                            .toList());
        }
        return value.hasM() ? AttributeValue.fromM(withoutOrder(value.m())) : value;
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static Map<String, AttributeValue> item(String table, String id) {
        return client.getItem(get ->
                        get.tableName(table)
                                .consistentRead(true)
                                .key(Map.of("id", AttributeValue.fromS(id))))
                .item();
    }

    @Test
    void badRowsAreNamedAndTakeNoOtherWithThem() throws Exception {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 1_000; i++) {
            lines.append("{\"id\":").append(i == 500 ? "5" : "\"" + i + "\"").append("}\n");
        }
        assertThat(load("bad-rows", file("rows.jsonl", lines.toString()))).isEqualTo(1);
        assertThat(err.toString(UTF_8))
                .contains("rows.jsonl:501:1: ", "expected: S actual: N", "--key id:N");
        assertThat(out.toString(UTF_8)).contains("1,000 rows: 999 in bad-rows, 1 bad");
        assertThat(client.scan(scan -> scan.tableName("bad-rows").consistentRead(true)).count())
                .isEqualTo(999);
    }

    @Test
    void theLastRowWithAKeyStays() throws Exception {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 5_000; i++) {
            lines.append("{\"id\":\"%d\",\"n\":%d}\n".formatted(i % 7, i));
        }
        assertThat(load("last-stays", file("rows.jsonl", lines.toString()))).isZero();
        assertThat(out.toString(UTF_8))
                .contains("5,000 rows: 7 in last-stays, 4,993 replaced", "--sort-key");
        for (int i = 4_993; i < 5_000; i++) {
            assertThat(item("last-stays", "" + i % 7))
                    .containsEntry("n", AttributeValue.fromN("" + i));
        }
    }

    @Test
    void aTableThatIsNotThereIsNamed() throws Exception {
        Path file = file("rows.jsonl", "{\"id\":\"1\"}");
        int code = run("import", "--endpoint=" + stator.endpoint(), "--table=nowhere", "" + file);
        assertThat(code).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("nowhere", "not found");
    }

    @Test
    void aWrongKeyLeavesNoTableBehind() throws Exception {
        assertThat(load("late", file("rows.csv", "name,n\na,1\n"))).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("no column is named \"id\"");
        assertThat(load("late", file("rows.jsonl", "{\"id\":1}"))).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("created no table late");
        assertThat(client.listTables().tableNames()).doesNotContain("late");
        assertThat(load("late", file("rows.jsonl", "{\"id\":\"1\"}"))).isZero();
        assertThat(items("late")).hasSize(1);
    }

    @Test
    void everyFormatHoldsEveryValue() throws Exception {
        Path values = Path.of("src/test/resources/dev/stator/conformance/clients/items.jsonl");
        assertThat(load("values", values)).as(err.toString(UTF_8)).isZero();
        Set<Map<String, AttributeValue>> items = items("values");
        assertThat(items).hasSize(17);
        for (String format : List.of("jsonl", "csv", "tsv", "csv.gz", "service")) {
            Path file = directory.resolve("out." + format);
            String form = format.equals("service") ? "--format=service" : "--consistent";
            assertThat(
                            run(
                                    "export",
                                    "--endpoint=" + stator.endpoint(),
                                    "--table=values",
                                    "--output=" + file,
                                    form))
                    .as(err.toString(UTF_8))
                    .isZero();
            String copy = "values-" + format;
            assertThat(load(copy, file)).as(err.toString(UTF_8)).isZero();
            assertThat(items(copy)).as(format).isEqualTo(items);
        }
        assertThat(Files.readString(directory.resolve("out.csv")))
                .contains("'=1+1", "'@cmd", "'+49 170")
                .doesNotContain(",=1+1");
    }

    @Test
    void anInterruptedImportGoesOnWhereItWas() throws Exception {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < 2_000; i++) {
            lines.append("{\"id\":").append(i == 3 ? "3" : "\"" + i + "\"").append("}\n");
        }
        Path file = file("rows.jsonl", lines.toString());
        Path bad = directory.resolve("bad.jsonl");
        Path state = directory.resolve("state");
        Thread first = new Thread(() -> load("resumed", file, "--rate=400", "--bad-rows=" + bad));
        first.start();
        await().until(() -> Files.exists(state) && !Files.readString(state).contains("\n0 0 0 "));
        first.interrupt();
        first.join();
        assertThat(state).exists();
        assertThat(load("resumed", file, "--bad-rows=" + bad)).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("continues after row");
        assertThat(out.toString(UTF_8)).contains("2,000 rows: 1,999 in resumed, 1 bad");
        assertThat(items("resumed")).hasSize(1_999);
        assertThat(bad).hasContent("{\"id\":3}");
        assertThat(state).doesNotExist();
    }

    @Test
    void aRowThatOnlyTheServerRefusesTakesNoOtherWithIt() throws Exception {
        client.createTable(table ->
                table.tableName("indexed")
                        .billingMode(BillingMode.PAY_PER_REQUEST)
                        .keySchema(key("id", KeyType.HASH))
                        .attributeDefinitions(string("id"), string("by"))
                        .globalSecondaryIndexes(
                                GlobalSecondaryIndex.builder()
                                        .indexName("by-by")
                                        .keySchema(key("by", KeyType.HASH))
                                        .projection(all -> all.projectionType("ALL"))
                                        .build()));
        Waiters.of(client).waitUntilTableExists(table -> table.tableName("indexed"));
        String rows = "{\"id\":\"1\",\"by\":\"x\"}\n{\"id\":\"2\",\"by\":5}\n{\"id\":\"3\"}\n";
        assertThat(load("indexed", file("rows.jsonl", rows))).isEqualTo(1);
        assertThat(err.toString(UTF_8)).contains("rows.jsonl:2:1: ", "by");
        assertThat(items("indexed")).hasSize(2);
    }

    private static KeySchemaElement key(String name, KeyType type) {
        return KeySchemaElement.builder().attributeName(name).keyType(type).build();
    }

    private static AttributeDefinition string(String name) {
        return AttributeDefinition.builder()
                .attributeName(name)
                .attributeType(ScalarAttributeType.S)
                .build();
    }
}
