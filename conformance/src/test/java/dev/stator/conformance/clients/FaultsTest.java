package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.FaultyAccount.errorOf;
import static dev.stator.conformance.clients.FaultyAccount.item;
import static dev.stator.conformance.clients.FaultyAccount.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** How faults are chosen, ordered and reported, and those that fail or delay a request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FaultsTest {
    private static final String TRANSACTION =
            "{'ClientRequestToken':'%s','TransactItems':[{'Update':{'TableName':'things','Key':"
                    + key("a", 1)
                    + ",'UpdateExpression':'ADD v :one','ExpressionAttributeValues':{':one':{'N':'1'}}}}]}";

    private final int seed = Integer.getInteger("stator.seed", new Random().nextInt(1_000_000));
    private final Stator stator;

    FaultsTest() throws Exception {
        System.out.println("-Dstator.seed=" + seed);
        stator =
                Stator.startInMemory(
                        Settings.NONE.with(Setting.FAULT_SEED, Integer.toString(seed)));
    }

    @AfterAll
    void stop() {
        stator.close();
    }

    @ParameterizedTest
    @CsvSource({
        "error-before, InternalServerError, -1",
        "error-after, InternalServerError, 1",
        "disconnect-before, Closed, -1",
        "disconnect-after, Closed, 1",
        "conflict, TransactionConflictException, -1",
        "throttling, ThrottlingException|RequestLimitExceeded, -1"
    })
    void anOrderHitsTheNextRequestThatMatches(String kind, String error, int value)
            throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator);
                FaultyAccount other = new FaultyAccount(stator)) {
            things.ok("CreateTable", FaultyAccount.TABLE.formatted("others"));
            await().until(() -> things.status("others").equals("ACTIVE"));
            things.inject("'Kind':'%s','Operation':'PutItem','TableName':'things'".formatted(kind));
            things.ok("PutItem", "{'TableName':'others','Item':" + key("a", 1) + "}");
            things.ok("DeleteItem", "{'TableName':'things','Key':" + key("a", 1) + "}");
            assertThat(other.put("a", 1, 1)).isEmpty();
            assertThat(things.account.call("GetFaultReport", "").toString())
                    .contains("still waits");

            assertThat(things.put("a", 1, 1)).matches(error);

            assertThat(things.get("a", 1, true)).isEqualTo(value);
            assertThat(things.put("a", 1, 2)).isEmpty();
            assertThat(things.faults()).singleElement().asString().startsWith("PutItem " + kind);
            assertThat(things.account.call("GetFaultReport", "").toString())
                    .contains("STATOR_FAULT_SEED=" + seed, "PutItem, " + kind);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    InjectFault | {'Kind':'stale'}                              | The kinds are short-page
                    InjectFault | {'Kind':'error-after','Operation':'GetItem'}  | must be one of PutItem
                    InjectFault | {'Kind':'late-replica','Operation':'PutItem'} | leave Operation out
                    InjectFault | {'Kind':'conflict','Millis':5}                | has no duration
                    InjectFault | {'Kind':'slow-answer','Millis':5001}          | between 1 and 5000
                    InjectFault | {'Kind':'conflict','Times':0}                 | Times must
                    InjectFault | {'Kind':'conflict','TableName':'a b'}         | name of a table
                    SetFaults   | {'Faults':'all=2'}                            | between 0 and 1
                    SetFaults   | {'Faults':'all,'}                             | no kind of fault
                    SetFaults   | {'MaxInARow':0}                               | at least 1
                    SetFaults   | {'Clear':false,'faults':'all'}                | no member faults
                    InjectFault | {'Kind':'conflict','Times':1,'Table':'a'}     | no member Table
                    """)
    void whatCouldNeverHappenIsRefused(String call, String body, String message) throws Exception {
        try (TestAccount account = new TestAccount(stator.endpoint())) {
            assertThat(account.send(call, body).toString())
                    .contains("ValidationException", message);
        }
    }

    @Test
    void chanceFailsARequestAtMostTwiceInARow() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("error-before=0.5,throttling=0.5,disconnect-after=1");
            for (int i = 0; i < 12; i++) {
                assertThat(things.put("a", 1, 1).isEmpty()).isEqualTo(i % 3 == 2);
            }
            assertThat(things.put("b", 1, 1, "amz-sdk-request", "attempt=3; max=3")).isEmpty();

            things.account.call("SetFaults", "{'MaxInARow':5}");
            for (int i = 0; i < 6; i++) {
                assertThat(things.put("c", 1, 1).isEmpty()).isEqualTo(i == 5);
            }
        }
    }

    @Test
    void anotherRequestWithTheSameItemDoesNotEndTheCount() throws Exception {
        String check =
                "{'ConditionCheck':{'TableName':'things','Key':%s,'ConditionExpression':'attribute_not_exists(v)'}}"
                        .formatted(key("parent", 1));
        String transaction =
                "{'ClientRequestToken':'%d','TransactItems':[%s,{'Put':{'TableName':'things','Item':%s}}]}";
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("conflict=1");
            for (int i = 0; i < 3; i++) {
                String own = transaction.formatted(i, check, item("a", 1, i));
                assertThat(things.attempt("TransactWriteItems", own).isEmpty()).isEqualTo(i == 2);
                things.attempt(
                        "TransactWriteItems",
                        transaction.formatted(-1 - i, check, item("b", i, 1)),
                        "amz-sdk-request",
                        "attempt=3");
            }
            String update =
                    "{'TableName':'things','Key':%s,'UpdateExpression':'ADD w :one','ConditionExpression':'v IN (:one, :two)','ExpressionAttributeValues':{':one':{'N':'1'},':two':{'N':'2'}}}"
                            .formatted(key("a", 1));
            for (int i = 0; i < 3; i++) {
                assertThat(things.attempt("UpdateItem", update).isEmpty()).isEqualTo(i == 2);
                assertThat(
                                things.attempt(
                                        "UpdateItem",
                                        update.replace("ADD w", "ADD x"),
                                        "amz-sdk-request",
                                        "attempt=3"))
                        .isEmpty();
            }
        }
    }

    private List<String> faultsOfOneRun(String settings, FaultyAccount other) throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.account.call(
                    "SetFaults",
                    "{'Faults':'all=0.3,stale-read=0,late-index=0,slow-answer=0'" + settings + "}");
            Random disturbance = new Random();
            for (int i = 0; i < 30; i++) {
                things.put("a", i, i);
                things.attempt("Scan", "{'TableName':'things'}");
                things.attempt("TransactWriteItems", TRANSACTION.formatted(i));
                if (disturbance.nextBoolean()) {
                    other.put("a", i, i);
                }
            }
            return things.faults();
        }
    }

    @Test
    void aSeedRepeatsWhateverOtherAccountsDo() throws Exception {
        try (FaultyAccount other = new FaultyAccount(stator)) {
            other.set("all,slow-answer=0");
            List<String> first = faultsOfOneRun("", other);

            assertThat(first).hasSizeGreaterThan(10).isEqualTo(faultsOfOneRun("", other));
            assertThat(faultsOfOneRun(",'TestName':'another'", other)).isNotEqualTo(first);
            assertThat(faultsOfOneRun(",'Seed':" + (seed + 1), other)).isNotEqualTo(first);
        }
    }

    @Test
    void aTransactionThatHasCommittedIsNeverCalledCanceled() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.inject("'Kind':'error-after'");
            assertThat(things.attempt("TransactWriteItems", TRANSACTION.formatted("one")))
                    .isEqualTo("InternalServerError");
            things.inject("'Kind':'conflict'");

            things.ok("TransactWriteItems", TRANSACTION.formatted("one"));

            JsonNode second =
                    things.account.request("TransactWriteItems", TRANSACTION.formatted("two"));
            assertThat(errorOf(second)).isEqualTo("TransactionCanceledException");
            assertThat(second.at("/CancellationReasons/0/Code").asString())
                    .isEqualTo("TransactionConflict");
            assertThat(things.get("a", 1, true)).isOne();
        }
    }

    @Test
    void onlyAnItemOfATransactionHasConflictsByChance() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("conflict=1");
            await().until(() ->
                    things.attempt("TransactWriteItems", TRANSACTION.formatted("one")).isEmpty());

            assertThat(things.put("b", 1, 1)).isEmpty();
            assertThat(things.put("a", 1, 1)).isEqualTo("TransactionConflictException");
        }
    }

    @Test
    void throttlingHasEachFormThatTheTableAllows() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.inject("'Kind':'throttling','Times':1000");
            Set<String> forms = new HashSet<>();
            for (int i = 0; i < 100; i++) {
                JsonNode error =
                        things.account.request(
                                "PutItem", "{'TableName':'things','Item':" + key("a", 1) + "}");
                forms.add(errorOf(error) + " " + error.findPath("reason").asString());
            }

            assertThat(forms)
                    .containsExactlyInAnyOrder(
                            "ThrottlingException TableWriteKeyRangeThroughputExceeded",
                            "ThrottlingException IndexWriteKeyRangeThroughputExceeded",
                            "RequestLimitExceeded TableWriteAccountLimitExceeded",
                            "RequestLimitExceeded IndexWriteAccountLimitExceeded");
            assertThat(things.status("things")).isEqualTo("ThrottlingException");
        }
    }

    @Test
    void anOrderHitsTheTableAndTheOperationThatItNames() throws Exception {
        String put = "{'Put':{'TableName':'%s','Item':" + key("a", 1) + "}}";
        String puts = "[{'PutRequest':{'Item':" + key("a", 1) + "}}]";
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.ok("CreateTable", FaultyAccount.TABLE.formatted("others"));
            await().until(() -> things.status("others").equals("ACTIVE"));
            things.inject("'Kind':'throttling','TableName':'things','Times':21");
            for (int i = 0; i < 20; i++) {
                JsonNode canceled =
                        things.account.request(
                                "TransactWriteItems",
                                "{'TransactItems':[%s,%s]}"
                                        .formatted(
                                                put.formatted("others"), put.formatted("things")));
                assertThat(canceled.findValuesAsString("Code"))
                        .containsExactly("None", "ThrottlingError");
            }
            assertThat(
                            things.account
                                    .request(
                                            "BatchWriteItem",
                                            "{'RequestItems':{'others':%s,'things':%s}}"
                                                    .formatted(puts, puts))
                                    .findPath("resource")
                                    .asString())
                    .contains("table/things");

            things.inject("'Kind':'unprocessed','TableName':'things','Times':2");
            for (String tables :
                    List.of("{'things':%s,'others':%s}", "{'others':%s,'things':%s}")) {
                JsonNode answer =
                        things.ok(
                                "BatchWriteItem",
                                "{'RequestItems':" + tables.formatted(puts, puts) + "}");
                assertThat(answer.path("UnprocessedItems").propertyNames())
                        .containsExactly("things");
            }

            things.inject("'Kind':'stale-read','TableName':'things'");
            things.ok("PutItem", "{'TableName':'others','Item':" + key("b", 1) + "}");
            String keys = "{'Keys':[" + key("b", 1) + "]}";
            assertThat(
                            things.ok(
                                            "BatchGetItem",
                                            "{'RequestItems':{'things':%s,'others':%s}}"
                                                    .formatted(keys, keys))
                                    .at("/Responses/others"))
                    .hasSize(1);

            things.inject("'Kind':'error-before','Operation':'DescribeLimits'");
            assertThat(things.attempt("DescribeLimits", "{}")).isEqualTo("InternalServerError");
        }
    }

    @Test
    void theReportHasTheSeedWhenOtherAccountsHaveFilledTheList() throws Exception {
        String large =
                "{'TableName':'things','Item':{'id':{'S':'a'},'n':{'N':'1'},'text':{'S':'%s'}}}"
                        .formatted("x".repeat(62_000));
        try (FaultyAccount things = new FaultyAccount(stator);
                FaultyAccount other = new FaultyAccount(stator)) {
            things.inject("'Kind':'error-after'");
            things.put("a", 1, 1);
            for (int i = 0; i < 300; i++) {
                other.ok("PutItem", large);
            }

            assertThat(things.account.call("GetFaultReport", "").toString())
                    .contains("STATOR_FAULT_SEED=" + seed, "has lost 1.");
        }
    }

    @Test
    void chanceGivesNoThrottlingThatAnSdkDoesNotRetry() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("throttling=1");
            for (int n = 0; n < 30; n++) {
                assertThat(things.put("a", n, 1)).isEqualTo("ThrottlingException");
            }
        }
    }

    @Test
    void chanceLeavesAnItemUnprocessedAtMostTwiceInARow() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("unprocessed=1");
            for (int batch = 0; batch < 10; batch++) {
                String left = puts("of " + batch, 25);
                for (int attempt = 1; !left.equals("{}"); attempt++) {
                    assertThat(attempt).isLessThanOrEqualTo(3);
                    left =
                            things.ok("BatchWriteItem", "{'RequestItems':" + left + "}")
                                    .path("UnprocessedItems")
                                    .toString();
                }
            }
        }
    }

    @Test
    void anAnswerThatIsLostDoesNotBeginTheCountOfAnItemAgain() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("unprocessed=1");
            for (int batch = 0; batch < 10; batch++) {
                String left = puts("of " + batch, 25);
                for (int answer = 1; !left.equals("{}"); answer++) {
                    assertThat(answer).isLessThanOrEqualTo(3);
                    String body = "{'RequestItems':" + left + "}";
                    if (answer == 3) {
                        things.inject("'Kind':'error-after'");
                        assertThat(things.attempt("BatchWriteItem", body))
                                .isEqualTo("InternalServerError");
                    }
                    left = things.ok("BatchWriteItem", body).path("UnprocessedItems").toString();
                }
            }
        }
    }

    private static String puts(String id, int count) {
        return IntStream.range(0, count)
                .mapToObj(n -> "{'PutRequest':{'Item':" + item(id, n, 1) + "}}")
                .collect(Collectors.joining(",", "{'things':[", "]}"));
    }

    @Test
    void chanceHidesNoOrderAndAnOrderForWritesSparesNoRead() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("error-after=1");
            things.inject("'Kind':'unprocessed'");
            assertThat(
                            things.ok("BatchWriteItem", "{'RequestItems':" + puts("a", 2) + "}")
                                    .path("UnprocessedItems"))
                    .hasSize(1);

            things.set("error-before=1");
            things.inject("'Kind':'error-after'");
            assertThat(things.attempt("Scan", "{'TableName':'things'}"))
                    .isEqualTo("InternalServerError");
        }
    }

    @Test
    void eachMemberOfABatchCanBeUnprocessed() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("unprocessed=1");
            List<Integer> left = new ArrayList<>();
            for (int batch = 0; batch < 40; batch++) {
                JsonNode unprocessed =
                        things.ok(
                                        "BatchWriteItem",
                                        "{'RequestItems':" + puts("of " + batch, 2) + "}")
                                .at("/UnprocessedItems/things");
                assertThat(unprocessed).hasSize(1);
                left.add(unprocessed.at("/0/PutRequest/Item/n/N").asInt());
            }
            assertThat(left).contains(0, 1);
        }
    }

    @Test
    void turningAKindOffEndsItsOrderedDelayAndClearEndsOrdersAndPauses() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.inject("'Kind':'slow-table','Millis':600000");
            things.ok("CreateTable", FaultyAccount.TABLE.formatted("fresh"));
            things.set("conflict=0");
            assertThat(things.status("fresh")).isEqualTo("CREATING");
            things.set("slow-table=0");
            await().until(() -> things.status("fresh").equals("ACTIVE"));

            things.account.call("PauseIndex", "{'TableName':'things','IndexName':'global'}");
            things.put("a", 1, 1);
            things.inject("'Kind':'error-before'");
            assertThat(things.account.call("SetFaults", "{'Clear':true}").path("Waiting"))
                    .isEmpty();
            assertThat(
                            things.ok("Scan", "{'TableName':'things','IndexName':'global'}")
                                    .path("Items"))
                    .hasSize(1);
        }
    }

    @Test
    void theReportOutlivesAResetAndEndsWithTheNextTest() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.inject("'Kind':'error-after'");
            things.put("a", 1, 1);

            things.account.reset();
            assertThat(things.account.call("GetFaultReport", "").toString())
                    .contains("PutItem, error-after")
                    .doesNotContain("has lost");

            things.account.call("SetFaults", "{'TestName':'next'}");
            assertThat(things.account.call("GetFaultReport", "").path("Lines")).isEmpty();
        }
    }

    @Test
    void exactlyTheUnprocessedItemsAreNotWritten() throws Exception {
        String puts =
                IntStream.range(0, 10)
                        .mapToObj(n -> "{'PutRequest':{'Item':" + item("a", n, 1) + "}}")
                        .collect(Collectors.joining(","));
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.set("unprocessed=1");
            List<Integer> left =
                    things.ok("BatchWriteItem", "{'RequestItems':{'things':[" + puts + "]}}")
                            .at("/UnprocessedItems/things")
                            .valueStream()
                            .map(put -> put.at("/PutRequest/Item/n/N").asInt())
                            .toList();

            assertThat(left).hasSizeBetween(1, 9);
            for (int n = 0; n < 10; n++) {
                assertThat(things.get("a", n, true)).isEqualTo(left.contains(n) ? -1 : 1);
            }
        }
    }

    @Test
    void aSlowTableIsRefusedAsInItsStatus() throws Exception {
        String slow = "'Kind':'slow-table','Millis':600000";
        try (FaultyAccount things = new FaultyAccount(stator)) {
            String backup =
                    things.ok("CreateBackup", "{'TableName':'things','BackupName':'one'}")
                            .at("/BackupDetails/BackupArn")
                            .asString();
            await().until(() ->
                    things.ok("DescribeBackup", "{'BackupArn':'" + backup + "'}")
                            .findPath("BackupStatus")
                            .asString()
                            .equals("AVAILABLE"));
            things.inject(slow + ",'Times':2");
            things.ok("CreateTable", FaultyAccount.TABLE.formatted("fresh"));
            things.ok("DeleteTable", "{'TableName':'things'}");

            assertThat(things.status("fresh")).isEqualTo("CREATING");
            assertThat(things.attempt("Scan", "{'TableName':'fresh'}"))
                    .isEqualTo("ResourceNotFoundException");
            assertThat(things.attempt("DeleteTable", "{'TableName':'fresh'}"))
                    .isEqualTo("ResourceInUseException");
            assertThat(things.attempt("CreateBackup", "{'TableName':'fresh','BackupName':'two'}"))
                    .isEqualTo("TableNotFoundException");
            assertThat(
                            things.attempt(
                                    "UpdateContinuousBackups",
                                    "{'TableName':'fresh','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}"))
                    .isEqualTo("ContinuousBackupsUnavailableException");
            assertThat(things.status("fresh")).isEqualTo("CREATING");
            assertThat(
                            things.attempt(
                                    "RestoreTableFromBackup",
                                    "{'TargetTableName':'things','BackupArn':'" + backup + "'}"))
                    .isEqualTo("TableAlreadyExistsException");
            assertThat(things.status("things")).isEqualTo("DELETING");
            assertThat(things.attempt("CreateTable", FaultyAccount.TABLE.formatted("things")))
                    .isEqualTo("ResourceInUseException");
            things.set("short-page=1");
            assertThat(things.account.client.listTablesPaginator().tableNames())
                    .containsExactly("fresh", "things");

            things.account.reset();
            assertThat(things.status("things")).isEqualTo("ResourceNotFoundException");
        }
    }

    @Test
    void aSlowIndexCannotBeRead() throws Exception {
        String create =
                """
                {'TableName':'things','AttributeDefinitions':[{'AttributeName':'n','AttributeType':'N'}],
                 'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'%s','Projection':{'ProjectionType':'ALL'},
                     'KeySchema':[{'AttributeName':'n','KeyType':'HASH'}]}}]}\
                """;
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.inject("'Kind':'slow-table','Millis':600000");
            things.ok("UpdateTable", create.formatted("fresh"));
            things.ok("UpdateTable", "{'TableName':'things','DeletionProtectionEnabled':true}");
            things.ok("CreateBackup", "{'TableName':'things','BackupName':'one'}");
            assertThat(things.ok("DescribeTable", "{'TableName':'things'}").toString())
                    .contains("\"DeletionProtectionEnabled\":true", "\"IndexStatus\":\"CREATING\"");

            await().during(Duration.ofSeconds(1))
                    .untilAsserted(() ->
                            assertThat(
                                            things.account
                                                    .request(
                                                            "Scan",
                                                            "{'TableName':'things','IndexName':'fresh'}")
                                                    .toString())
                                    .contains("ValidationException"));
            assertThat(things.put("a", 1, 1)).isEmpty();
            assertThat(things.attempt("UpdateTable", create.formatted("second")))
                    .isEqualTo("LimitExceededException");
        }
    }

    @Test
    void aLateItemStillExpires() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.ok(
                    "UpdateTimeToLive",
                    "{'TableName':'things','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'v'}}");
            things.inject("'Kind':'late-expiry','Millis':1500");
            long beginNanos = System.nanoTime();
            things.put("a", 1, Math.toIntExact(Instant.now().getEpochSecond() - 60));
            things.account.call("SetTime", "{'AdvanceSeconds':0}");

            await().atMost(Duration.ofMinutes(1)).until(() -> things.get("a", 1, true) == -1);
            assertThat(Duration.ofNanos(System.nanoTime() - beginNanos))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(1_500));
        }
    }

    @Test
    void turningAKindOffEndsItsDelays() throws Exception {
        try (FaultyAccount things = new FaultyAccount(stator)) {
            things.ok(
                    "UpdateTimeToLive",
                    "{'TableName':'things','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'v'}}");
            things.set("late-expiry,slow-table");
            things.inject("'Kind':'late-expiry','Millis':600000");
            things.inject("'Kind':'slow-table','Millis':600000");
            things.put("a", 1, Math.toIntExact(Instant.now().getEpochSecond() - 60));
            things.ok("CreateTable", FaultyAccount.TABLE.formatted("fresh"));
            things.account.call("SetTime", "{'AdvanceSeconds':0}");
            assertThat(things.get("a", 1, true)).isPositive();

            things.set("none");

            things.account.call("SetTime", "{'AdvanceSeconds':0}");
            assertThat(things.get("a", 1, true)).isEqualTo(-1);
            await().until(() -> things.status("fresh").equals("ACTIVE"));
        }
    }

    @Test
    void aResetKeepsTheRatesAndADropDoesNot() throws Exception {
        try (TestAccount account = new TestAccount(stator.endpoint())) {
            account.call("SetFaults", "{'Faults':'conflict=0.5'}");
            account.call("InjectFault", "{'Kind':'error-before'}");

            account.reset();
            JsonNode faults = account.call("SetFaults", "");
            assertThat(faults.path("Rates").toString()).isEqualTo("{\"conflict\":0.5}");
            assertThat(faults.path("Waiting")).isEmpty();

            account.call("DropAccount", "");
            assertThat(account.call("SetFaults", "").path("Rates")).isEmpty();
        }
    }
}
