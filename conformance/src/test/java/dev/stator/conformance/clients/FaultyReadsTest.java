package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.FaultyAccount.errorOf;
import static dev.stator.conformance.clients.FaultyAccount.item;
import static dev.stator.conformance.clients.FaultyAccount.itemsOf;
import static dev.stator.conformance.clients.FaultyAccount.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** Faults change when a client sees what, and in which pages, but never what is true. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FaultyReadsTest {
    private static final String THINGS = "'TableName':'things'";
    private static final String OF_A = ",'KeyConditionExpression':'id = :a'";
    private static final String A = ",'ExpressionAttributeValues':{':a':{'S':'a'}}";
    private static final String FILTERED =
            ",'FilterExpression':'n > :n','ExpressionAttributeValues':{':n':{'N':'5'}}";

    /** Each operation with its members. */
    private static final List<String> READS =
            List.of(
                    "Scan " + THINGS,
                    "Scan " + THINGS + ",'Limit':4,'ProjectionExpression':'v'",
                    "Scan " + THINGS + ",'Segment':1,'TotalSegments':2" + FILTERED,
                    "Scan " + THINGS + ",'Select':'COUNT'" + FILTERED,
                    "Scan " + THINGS + ",'IndexName':'global'" + FILTERED,
                    "Scan " + THINGS + ",'IndexName':'local'",
                    "Query " + THINGS + OF_A + A,
                    "Query " + THINGS + OF_A + A + ",'ScanIndexForward':false,'Limit':1",
                    "Query " + THINGS + OF_A + A + ",'IndexName':'local','Select':'ALL_ATTRIBUTES'",
                    "Query " + THINGS + OF_A + A + ",'IndexName':'local','ScanIndexForward':false",
                    "Query "
                            + THINGS
                            + ",'KeyConditionExpression':'id = :a AND n <= :n','ExpressionAttributeValues':{':a':{'S':'a'},':n':{'N':'3'}}",
                    "Query "
                            + THINGS
                            + ",'IndexName':'global','KeyConditionExpression':'v = :v','ExpressionAttributeValues':{':v':{'N':'1'}}",
                    "ExecuteStatement 'Statement':'SELECT n FROM things WHERE n > 5'",
                    "ExecuteStatement 'Statement':'SELECT * FROM things WHERE id IN [?, ?] AND n <= 3','Parameters':[{'S':'a'},{'S':'b'}]");

    private final int seed = Integer.getInteger("stator.seed", new Random().nextInt(1_000_000));
    private final Stator stator;

    FaultyReadsTest() throws Exception {
        System.out.println("-Dstator.seed=" + seed);
        stator =
                Stator.startInMemory(
                        Settings.NONE.with(Setting.FAULT_SEED, Integer.toString(seed)));
    }

    @AfterAll
    void stop() {
        stator.close();
    }

    private FaultyAccount filled() throws Exception {
        FaultyAccount things = new FaultyAccount(stator);
        for (int i = 0; i < 24; i++) {
            assertThat(things.put("abc".substring(i % 3, i % 3 + 1), i / 3, i % 4)).isEmpty();
        }
        return things;
    }

    private static List<JsonNode> pages(FaultyAccount things, String read) throws Exception {
        String[] parts = read.split(" ", 2);
        return things.pages(parts[0], parts[1]);
    }

    /** Returns the items, and how many were counted and scanned. */
    private static String result(FaultyAccount things, String read) throws Exception {
        List<JsonNode> pages = pages(things, read);
        return "%s %d %d"
                .formatted(
                        itemsOf(pages),
                        pages.stream().mapToInt(page -> page.path("Count").asInt(0)).sum(),
                        pages.stream().mapToInt(page -> page.path("ScannedCount").asInt(0)).sum());
    }

    @Test
    void shortAndEmptyPagesAddUpToTheWhole() throws Exception {
        try (FaultyAccount things = filled()) {
            for (String read : READS) {
                things.set("none");
                String whole = result(things, read);
                for (String faults :
                        List.of("short-page=1", "empty-page=1", "short-page=0.5,empty-page=0.5")) {
                    things.set("none," + faults);
                    assertThat(result(things, read)).as("%s: %s", faults, read).isEqualTo(whole);
                }
            }
            assertThat(String.join("\n", things.faults()))
                    .contains("items for the next", "passed the filter", "by an empty page")
                    .contains("ExecuteStatement short-page");
        }
    }

    @Test
    void anEqualRequestGetsTheSamePage() throws Exception {
        try (FaultyAccount things = filled()) {
            for (String table : List.of("second", "third", "fourth")) {
                things.ok("CreateTable", FaultyAccount.TABLE.formatted(table));
            }
            things.set("short-page=0.7,empty-page=0.5");
            for (int round = 0; round < 3; round++) {
                for (String read : READS) {
                    assertThat(
                                    pages(things, read).stream()
                                            .map(page -> page.path("Items"))
                                            .toList())
                            .as(read)
                            .isEqualTo(
                                    pages(things, read).stream()
                                            .map(page -> page.path("Items"))
                                            .toList());
                }
                assertThat(things.ok("ListTables", "{}")).isEqualTo(things.ok("ListTables", "{}"));
            }
        }
    }

    @Test
    void withoutAFilterOnlyTheLastPageIsEmpty() throws Exception {
        try (FaultyAccount things = filled()) {
            things.set("short-page=0.5,empty-page=1");
            List<JsonNode> pages = things.pages("Query", THINGS + OF_A + A);
            assertThat(pages.removeLast().path("Items")).isEmpty();
            assertThat(pages).allMatch(page -> page.path("Count").asInt() > 0);
        }
    }

    /** Puts or deletes one item, in one of the ways that there are. */
    private static void write(FaultyAccount things, Random random) throws Exception {
        String id = List.of("a", "b", "c").get(random.nextInt(3));
        int n = random.nextInt(10);
        String put = "'Item':" + item(id, n, random.nextInt(4));
        String key = "'Key':" + key(id, n);
        switch (random.nextInt(5)) {
            case 0 -> things.ok("PutItem", "{%s,%s}".formatted(THINGS, put));
            case 1 -> things.ok("DeleteItem", "{%s,%s}".formatted(THINGS, key));
            case 2 ->
                    things.ok(
                            "UpdateItem",
                            "{%s,%s,'UpdateExpression':'REMOVE v'}".formatted(THINGS, key));
            case 3 ->
                    things.ok(
                            "BatchWriteItem",
                            "{'RequestItems':{'things':[{'PutRequest':{%s}}]}}".formatted(put));
            default ->
                    things.ok(
                            "TransactWriteItems",
                            "{'TransactItems':[{'Put':{%s,%s}}]}".formatted(THINGS, put));
        }
    }

    @Test
    void aStaleReadShowsAnEarlierStateOfTheWholeRange() throws Exception {
        Random random = new Random(seed);
        // A read of several pages or partitions may mix states.
        List<String> reads =
                READS.stream()
                        .filter(it -> it.startsWith("Query") && !it.contains("Limit"))
                        .toList();
        try (FaultyAccount things = filled();
                FaultyAccount plain = filled()) {
            Map<String, List<String>> states = new HashMap<>();
            things.set("stale-read=1,late-index=1");
            for (int round = 0; round < 60; round++) {
                for (String read : reads) {
                    List<String> earlier = states.computeIfAbsent(read, _ -> new ArrayList<>());
                    earlier.add(result(plain, read));
                    assertThat(result(things, read)).as(read).isIn(earlier);
                    if (!read.contains("'global'")) {
                        assertThat(result(things, read + ",'ConsistentRead':true"))
                                .isEqualTo(earlier.getLast());
                    }
                }
                long same = random.nextLong();
                write(plain, new Random(same));
                write(things, new Random(same));
            }
            assertThat(String.join("\n", things.faults())).contains("stale-read: The table");
        }
    }

    @Test
    void anOrderedStaleReadWaitsUntilItWouldDiffer() throws Exception {
        try (FaultyAccount things = filled()) {
            things.inject("'Kind':'stale-read','Times':2");
            assertThat(things.get("a", 9, false)).isEqualTo(-1);
            things.put("a", 9, 1);
            things.put("a", 9, 2);

            assertThat(things.get("a", 9, true)).isEqualTo(2);
            assertThat(things.get("a", 9, false)).isEqualTo(1);
            things.put("a", 10, 1);
            JsonNode newest =
                    things.ok(
                            "Query",
                            "{" + THINGS + OF_A + A + ",'ScanIndexForward':false,'Limit':1}");
            assertThat(newest.at("/Items/0/n/N").asInt()).isEqualTo(9);
            assertThat(things.get("a", 10, false)).isEqualTo(1);
        }
    }

    @Test
    void aPausedIndexStandsStillUntilItIsResumed() throws Exception {
        String index = "{'TableName':'things','IndexName':'global'}";
        List<String> reads = READS.stream().filter(it -> it.contains("'global'")).toList();
        Random random = new Random(seed);
        try (FaultyAccount things = filled()) {
            List<JsonNode> before = itemsOf(pages(things, reads.getFirst()));
            String ofOne = result(things, reads.getLast());
            things.account.call("PauseIndex", index);
            things.set("short-page=0.5,empty-page=0.5");
            for (int i = 0; i < 50; i++) {
                write(things, random);
            }
            things.put("d", 9, 1);

            assertThat(itemsOf(pages(things, reads.getFirst()))).isEqualTo(before);
            assertThat(result(things, reads.getLast())).isEqualTo(ofOne);
            assertThat(things.get("d", 9, false)).isEqualTo(1);
            things.account.call("ResumeIndex", index);
            assertThat(result(things, reads.getLast())).contains("\"d\"");
            assertThat(errorOf(things.account.send("PauseIndex", index.replace("global", "local"))))
                    .isEqualTo("ValidationException");
        }
    }

    @Test
    void aPausedIndexShowsNoWriteThatIsInFlight() throws Exception {
        String scan = THINGS + ",'IndexName':'global'";
        try (FaultyAccount things = filled();
                ExecutorService clients = Executors.newFixedThreadPool(6)) {
            List<JsonNode> before = itemsOf(things.pages("Scan", scan));
            things.account.call("PauseIndex", "{" + scan + "}");
            List<Callable<Object>> requests = new ArrayList<>();
            for (int i = 0; i < 1_200; i++) {
                int number = i;
                requests.add(
                        i % 3 == 0
                                ? () ->
                                        assertThat(itemsOf(things.pages("Scan", scan)))
                                                .isEqualTo(before)
                                : () ->
                                        assertThat(things.put("new", number / 6, number))
                                                .isEqualTo(""));
            }

            for (Future<Object> request : clients.invokeAll(requests)) {
                request.get();
            }
            things.account.call("DropAccount", "");
        }
    }

    @Test
    void nothingComesBackIntoAnEmptiedTable() throws Exception {
        try (FaultyAccount things = filled()) {
            things.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            things.inject("'Kind':'stale-read'");
            things.put("a", 1, 9);

            things.account.call("EmptyTable", "{'TableName':'things'}");

            assertThat(itemsOf(things.pages("Scan", THINGS))).isEmpty();
            assertThat(itemsOf(things.pages("Scan", THINGS + ",'IndexName':'global'"))).isEmpty();
        }
    }

    @Test
    void anOrderedStaleReadOutlastsTheWritesOfAnotherAccountAndAMovedTime() throws Exception {
        String large =
                "{%s,'Item':{'id':{'S':'a'},'n':{'N':'1'},'text':{'S':'%s%%d'}}}"
                        .formatted(THINGS, "x".repeat(390_000));
        try (FaultyAccount things = new FaultyAccount(stator);
                FaultyAccount other = new FaultyAccount(stator)) {
            things.inject("'Kind':'stale-read'");
            things.put("a", 1, 1);
            other.set("stale-read");
            for (int i = 0; i < 25; i++) {
                other.ok("PutItem", large.formatted(i));
            }
            things.account.call("SetTime", "{'AdvanceSeconds':1}");

            assertThat(things.get("a", 1, false)).isEqualTo(-1);
        }
    }

    @Test
    void anOrderedStaleReadWaitsForAnAnswerThatShowsIt() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            for (int n = 0; n < 5; n++) {
                things.put("a", n, 1);
            }
            things.inject("'Kind':'stale-read'");
            things.put("a", 4, 2);
            things.ok("Scan", "{" + THINGS + ",'Select':'COUNT'}");
            things.ok("Scan", "{" + THINGS + ",'ProjectionExpression':'id'}");
            things.set("short-page=1");

            assertThat(itemsOf(things.pages("Scan", THINGS)))
                    .extracting(item -> item.at("/v/N").asInt())
                    .containsExactly(1, 1, 1, 1, 1);
        }
    }

    @Test
    void aReadGoesNotBackBehindAWriteThatWasMadeWithoutFaults() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("stale-read=1");
            things.put("a", 1, 1);
            things.set("none");
            things.put("a", 2, 1);
            things.set("stale-read=1");

            assertThat(itemsOf(things.pages("Scan", THINGS))).hasSize(2);
        }
    }

    @Test
    void newItemsCountForTheBoundOfAPausedIndex() throws Exception {
        String large =
                "{%s,'Item':{'id':{'S':'%%d'},'n':{'N':'1'},'v':{'N':'1'},'text':{'S':'%s'}}}"
                        .formatted(THINGS, "x".repeat(390_000));
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            int written = 0;
            while (written < 25 && things.attempt("PutItem", large.formatted(written)).isEmpty()) {
                written++;
            }

            assertThat(written).isBetween(1, 11);
            assertThat(itemsOf(things.pages("Scan", THINGS + ",'IndexName':'global'"))).isEmpty();
        }
    }

    @Test
    void anIndexThatIsTooFarBehindThrottlesItsTable() throws Exception {
        String large =
                "{%s,'Item':{'id':{'S':'%%d'},'n':{'N':'1'},'text':{'S':'%s'}}}"
                        .formatted(THINGS, "x".repeat(390_000));
        try (FaultyAccount things = new FaultyAccount(stator);
                FaultyAccount other = new FaultyAccount(stator)) {
            for (int i = 0; i < 25; i++) {
                things.ok("PutItem", large.formatted(i));
            }
            things.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            int written = 0;
            while (written < 25 && things.put(Integer.toString(written), 1, 1).isEmpty()) {
                written++;
            }

            assertThat(written).isBetween(1, 24);
            assertThat(things.faults().getLast()).contains("too far behind");
            things.attempt(
                    "BatchWriteItem",
                    "{'RequestItems':{'things':[{'DeleteRequest':{'Key':%s}},{'DeleteRequest':{'Key':%s}}]}}"
                            .formatted(FaultyAccount.key("23", 1), FaultyAccount.key("24", 1)));
            assertThat(things.account.call("GetFaultReport", "").toString())
                    .contains("BatchWriteItem, throttling")
                    .doesNotContain("has lost");
            assertThat(itemsOf(things.pages("Scan", THINGS + ",'IndexName':'global'"))).isEmpty();
            other.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            assertThat(other.put("a", 1, 1)).isEmpty();
            things.account.call("DropAccount", "");
        }
    }

    @Test
    void thePagesOfAPausedIndexEndWithTheirLastItems() throws Exception {
        String large =
                "{%s,'Item':{'id':{'S':'%%d'},'n':{'N':'1'},'v':{'N':'1'},'text':{'S':'%s'}}}"
                        .formatted(THINGS, "x".repeat(390_000));
        try (FaultyAccount things = filled()) {
            String query =
                    THINGS
                            + ",'IndexName':'global','KeyConditionExpression':'v = :v','ExpressionAttributeValues':{':v':{'N':'1'}}";
            List<JsonNode> before = itemsOf(things.pages("Query", query));
            things.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            for (int i = 0; i < 10; i++) {
                things.ok("PutItem", large.formatted(i));
            }

            for (boolean isForward : List.of(true, false)) {
                List<JsonNode> pages =
                        things.pages("Query", query + ",'ScanIndexForward':" + isForward);
                assertThat(itemsOf(pages)).isEqualTo(isForward ? before : before.reversed());
                for (JsonNode page : pages.subList(0, pages.size() - 1)) {
                    JsonNode last = page.path("Items").path(page.path("Count").asInt() - 1);
                    page.path("LastEvaluatedKey")
                            .forEachEntry(
                                    (name, value) -> assertThat(last.path(name)).isEqualTo(value));
                }
            }
            things.account.call("DropAccount", "");
        }
    }

    @Test
    void aStreamHasAllItsRecordsInShortAndEmptyPages() throws Exception {
        try (FaultyAccount things = filled()) {
            things.inject("'Kind':'short-page','Operation':'DescribeStream','TableName':'things'");
            List<JsonNode> shards = new ArrayList<>();
            String stream = "{'StreamArn':'" + things.streamArn + "'";
            for (String after = ""; shards.size() < 100; ) {
                JsonNode page =
                        things.ok("DescribeStream", stream + after + "}").path("StreamDescription");
                page.path("Shards").forEach(shards::add);
                if (!page.has("LastEvaluatedShardId")) {
                    break;
                }
                after = ",'ExclusiveStartShardId':" + page.path("LastEvaluatedShardId");
            }
            things.set("short-page=1,empty-page=1");
            List<JsonNode> records = new ArrayList<>();
            for (JsonNode shard : shards) {
                String first =
                        ",'ShardIteratorType':'TRIM_HORIZON','ShardId':" + shard.path("ShardId");
                JsonNode iterator =
                        things.ok("GetShardIterator", stream + first + "}").path("ShardIterator");
                for (int empty = 0; empty < 3; ) {
                    JsonNode page = things.ok("GetRecords", "{'ShardIterator':" + iterator + "}");
                    page.path("Records").forEach(records::add);
                    empty = page.path("Records").isEmpty() ? empty + 1 : 0;
                    iterator = page.path("NextShardIterator");
                }
            }

            assertThat(records).hasSize(24).doesNotHaveDuplicates();
            assertThat(String.join("\n", things.faults()))
                    .contains(
                            "DescribeStream short-page",
                            "GetRecords empty-page",
                            "GetRecords short-page");
        }
    }
}
