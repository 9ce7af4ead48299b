package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** {@code stator copy}, with servers that misbehave at chosen moments. */
@Execution(ExecutionMode.CONCURRENT)
class CopyTest extends TwoServers {
    @Test
    @SuppressWarnings("unchecked") // The SDK's builders take arrays of consumers.
    void theTargetGetsKeysIndexesAndEveryTypeAndTheSourceIsOnlyRead() throws Exception {
        source.client()
                .createTable(table ->
                        table.tableName(source.name())
                                .keySchema(
                                        CopiedTable.keyPart("id", "HASH"),
                                        CopiedTable.keyPart("at", "RANGE"))
                                .attributeDefinitions(
                                        CopiedTable.definition("id", "S"),
                                        CopiedTable.definition("at", "N"),
                                        CopiedTable.definition("b", "B"))
                                .provisionedThroughput(
                                        it -> it.readCapacityUnits(5L).writeCapacityUnits(7L))
                                .deletionProtectionEnabled(true)
                                .tags(tag -> tag.key("team").value("shop"))
                                .localSecondaryIndexes(index ->
                                        index.indexName("local")
                                                .keySchema(
                                                        CopiedTable.keyPart("id", "HASH"),
                                                        CopiedTable.keyPart("b", "RANGE"))
                                                .projection(it -> it.projectionType("KEYS_ONLY")))
                                .globalSecondaryIndexes(index ->
                                        index.indexName("global")
                                                .keySchema(CopiedTable.keyPart("b", "HASH"))
                                                .provisionedThroughput(it ->
                                                        it.readCapacityUnits(1L)
                                                                .writeCapacityUnits(1L))
                                                .projection(it ->
                                                        it.projectionType("INCLUDE")
                                                                .nonKeyAttributes("l"))));
        Waiters.of(source.client()).waitUntilTableExists(it -> it.tableName(source.name()));
        source.expireBy("until");
        source.put(
                Map.of(
                        "id", AttributeValue.fromS("\"\uD83D\uDE00\n"),
                        "at", AttributeValue.fromN("-1.2345678901234567890123456789012345678E-100"),
                        "b", AttributeValue.fromB(SdkBytes.fromByteArray(new byte[] {0, -1})),
                        "l",
                                AttributeValue.fromL(
                                        List.of(
                                                AttributeValue.fromNul(true),
                                                AttributeValue.fromS(""))),
                        "m", AttributeValue.fromM(Map.of("S", AttributeValue.fromBool(false))),
                        "ns", AttributeValue.fromNs(List.of("1"))));

        run("copy", "--dry-run")
                .endsWith(
                        0, "about 1 item needs about 1 read units of the source and 3 write units");
        assertThat(to.operations()).containsExactly("DescribeTable");
        run("copy")
                .endsWith(
                        0,
                        "copied 1 item",
                        "not carried over: provisioned capacity, 5 read and 7 write units",
                        "not carried over: provisioned capacity of the index global",
                        "not carried over: time to live, by the attribute until",
                        "not carried over: deletion protection",
                        "not carried over: the tag team=shop");

        assertThat(target.items()).isEqualTo(source.items());
        assertThat(target.describe())
                .usingRecursiveComparison()
                .comparingOnlyFields(
                        "keySchema",
                        "localSecondaryIndexes.keySchema",
                        "localSecondaryIndexes.projection",
                        "globalSecondaryIndexes.keySchema",
                        "globalSecondaryIndexes.projection")
                .isEqualTo(source.describe());
        assertThat(from.operations())
                .allMatch(operation -> operation.matches("(Describe|List|Get).*|Scan"));
        assertThat(state()).doesNotExist();
    }

    @Test
    void aTargetWithItemsIsRefusedOrElseSavedAndOverwritten() throws Exception {
        source.create("");
        target.create("").put("1", 7);
        target.put("other", 8);
        run("copy", "--overwrite").endsWith(1, "has none. Are --from and --to swapped?");

        source.fill(3);
        run("copy").endsWith(1, "has items", "--overwrite");
        assertThat(target.items()).hasSize(2);

        run("copy", "--overwrite")
                .endsWith(0, "the repair adds 2 items to the target, replaces 1 and deletes 1");
        assertThat(target.items()).isEqualTo(source.items());

        String file = replaced().getFirst().toString();
        String progress = "--state=" + directory.resolve("import");
        new ToolRun(
                        List.of(
                                "import",
                                file,
                                progress,
                                "--table=" + target.name(),
                                "--endpoint=" + to.endpoint()))
                .endsWith(0);
        assertThat(target.items()).contains(CopiedTable.item("1", 7), CopiedTable.item("other", 8));
    }

    @Test
    void slipsAreNamedBeforeAnythingIsCreated() throws Exception {
        run("copy").endsWith(1, "the source (" + source.name(), "does not exist");
        source.create("");
        run("copy", "--follow").endsWith(1, "has no stream; enable one: aws dynamodb update-table");
        run("copy", "--read-rate=NaN").endsWith(2, "--read-rate must be at least 1");
        String url = from.endpoint().toString();
        new ToolRun(
                        List.of(
                                "copy",
                                "--table",
                                source.name(),
                                "--from",
                                url,
                                "--to",
                                url,
                                "--overwrite",
                                "--state=" + state()))
                .endsWith(1, "are the same table");
        assertThat(to.operations()).doesNotContain("CreateTable");
    }

    @Test
    void anInterruptedScanGoesOnAndKeepsToItsRate() throws Exception {
        source.create("").fill(300);
        long startNanos = System.nanoTime();
        ToolRun slow = run("copy", "--write-rate=40", "--read-rate=8", "--connections=2");
        Path checkpoint = state().resolve("checkpoint");
        await().atMost(ToolRun.PATIENCE)
                .until(() ->
                        Files.exists(checkpoint)
                                && !Files.readString(checkpoint).contains("\"items\":0"));
        run("copy").endsWith(1, "another copy or cut-over is using");
        slow.close();
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        assertThat(target.items().size()).isLessThanOrEqualTo((int) (40 * seconds) + 10);

        AtomicInteger written = new AtomicInteger();
        to.on(
                "BatchWriteItem",
                call -> {
                    written.addAndGet(call.body().split("PutRequest", -1).length - 1);
                    return call.pass();
                });
        run("copy").endsWith(0, "continuing from the checkpoint", "copied 300 items");

        assertThat(written.get()).isLessThan(300);
        assertThat(target.items()).isEqualTo(source.items());
    }

    @Test
    void deletesOfLargeItemsKeepToTheRateThoughTheirCostIsNotKnown() throws Exception {
        source.create("");
        target.create("");
        for (int i = 0; i < 20; i++) {
            target.put(
                    Map.of(
                            "id",
                            AttributeValue.fromS("k" + i),
                            "x",
                            AttributeValue.fromS("x".repeat(50_000))));
        }
        List<Integer> batches = new CopyOnWriteArrayList<>();
        to.on(
                "BatchWriteItem",
                call -> {
                    batches.add(call.body().split("DeleteRequest", -1).length - 1);
                    return call.pass();
                });

        run("copy", "--lose-target-writes", "--write-rate=400").endsWith(0, "repaired 20 items");

        assertThat(batches).as("deletes of 49 units in a quarter second").allMatch(n -> n <= 2);
    }

    /** Answers 500 to the next write, and keeps it for later. */
    private CompletableFuture<ApiProxy.Call> holdNextWrite() {
        CompletableFuture<ApiProxy.Call> held = new CompletableFuture<>();
        to.on(
                "BatchWriteItem",
                call ->
                        held.complete(call)
                                ? ApiProxy.Answer.error(500, "InternalServerError")
                                : call.pass());
        return held;
    }

    private void overtake(ApiProxy.Call held) {
        source.delete("1");
        awaitEqual();
        held.pass();
        assertThat(target.get("1")).as("the late write brings the item back").isNotEmpty();
        awaitEqual();
    }

    @Test
    void aFailedWriteThatArrivesLateIsUndone() throws Exception {
        follow("--late-writes=10");
        CompletableFuture<ApiProxy.Call> held = holdNextWrite();
        source.put("1", 1);

        overtake(held.get(1, TimeUnit.MINUTES));
    }

    @Test
    void aLateWriteOfAnInterruptedRunIsUndone() throws Exception {
        ToolRun first = follow();
        CompletableFuture<ApiProxy.Call> held = new CompletableFuture<>();
        CompletableFuture<ApiProxy.Answer> never = new CompletableFuture<>();
        to.on("BatchWriteItem", call -> held.complete(call) ? never.join() : call.pass());
        source.put("1", 1);
        held.get(1, TimeUnit.MINUTES);
        first.close();

        run("copy", "--follow", "--late-writes=10");

        overtake(held.get());
        never.complete(new ApiProxy.Answer(500, ""));
    }

    @Test
    void trimmedRecordsAreReportedAndMadeUpForByAComparison() throws Exception {
        follow().close();
        source.put("1", 1);
        source.delete("2");
        source.put("new", 1);
        AtomicBoolean isTrimmed = new AtomicBoolean(true);
        from.on(
                "GetShardIterator",
                call ->
                        isTrimmed.getAndSet(false)
                                ? ApiProxy.Answer.error(400, "TrimmedDataAccessException")
                                : call.pass());

        run("copy", "--follow")
                .says("records of the source's stream are lost")
                .says("the repair adds 1 item to the target, replaces 1 and deletes 1")
                .says("caught up");

        assertThat(target.items()).isEqualTo(source.items());
        source.put("3", 1);
        awaitEqual();
    }

    @Test
    void aTargetThatIsCreatedAgainIsNotTakenForTheCopy() throws Exception {
        follow().close();
        target.client().deleteTable(it -> it.tableName(target.name()));
        Waiters.of(target.client()).waitUntilTableNotExists(it -> it.tableName(target.name()));
        target.create("");

        run("copy", "--follow").endsWith(1, "is of other tables", "--restart");
        run("copy", "--follow", "--restart").says("copied 10 items");
    }

    @Test
    void aDamagedCheckpointIsRefused() throws Exception {
        follow().close();
        Path checkpoint = state().resolve("checkpoint");
        Files.writeString(
                checkpoint, Files.readString(checkpoint).replace("\"items\":0", "\"items\":1"));

        run("copy", "--follow").endsWith(1, "is damaged");
    }

    @Test
    void anItemThatTheTargetRefusesEndsTheCopyUntilItIsCorrected() throws Exception {
        ToolRun first = follow();
        to.on(
                "BatchWriteItem",
                call ->
                        call.body().contains("\"666\"")
                                ? ApiProxy.Answer.error(400, "ValidationException")
                                : call.pass());
        source.put("1", 666);
        first.endsWith(1, "refuses the item {\"id\":{\"S\":\"1\"}}");

        source.put("1", 2);
        run("copy", "--follow");

        awaitEqual();
    }

    @Test
    void aJumpOfTheClockIsWaitedOut() throws Exception {
        follow();
        String refusal =
                "{\"__type\":\"x#InvalidSignatureException\",\"message\":\"Signature %s: by the test\"}";
        from.first("GetRecords", new ApiProxy.Answer(400, refusal.formatted("not yet current")));
        to.first("BatchWriteItem", new ApiProxy.Answer(400, refusal.formatted("expired")));
        source.put("1", 1);

        awaitEqual();
    }

    @Test
    void anAnswerThatIsNotOfTheApiIsAnOutage() throws Exception {
        ApiProxy.Answer[] lies = {
            ApiProxy.Answer.EMPTY,
            new ApiProxy.Answer(200, "<html>maintenance</html>"),
            new ApiProxy.Answer(404, "<html>maintenance</html>")
        };
        source.create("KEYS_ONLY").fill(3);
        List.of("CreateTable", "BatchWriteItem").forEach(operation -> to.first(operation, lies));
        from.first("Scan", lies);
        from.on("GetResourcePolicy", _ -> new ApiProxy.Answer(403, "<html>not offered</html>"));
        run("copy", "--follow").says("caught up");
        assertThat(target.items()).isEqualTo(source.items());

        from.first("GetRecords", lies);
        from.first(
                "BatchGetItem",
                new ApiProxy.Answer(200, "{\"Responses\":{},\"UnprocessedKeys\":{}}"));
        to.first("BatchWriteItem", lies);
        source.put("1", 1);

        awaitEqual();
    }
}
