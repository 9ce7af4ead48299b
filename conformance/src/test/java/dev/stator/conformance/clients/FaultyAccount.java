package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * A new account with the table "things", for the tests of faults. Its requests are plain HTTP, so
 * that nothing retries them. Apostrophes in a body stand for quotes.
 */
final class FaultyAccount implements AutoCloseable {
    static final String TABLE =
            """
            {'TableName':'%s','BillingMode':'PAY_PER_REQUEST',
             'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},{'AttributeName':'n','AttributeType':'N'},
                                     {'AttributeName':'v','AttributeType':'N'}],
             'KeySchema':[{'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'n','KeyType':'RANGE'}],
             'GlobalSecondaryIndexes':[{'IndexName':'global','Projection':{'ProjectionType':'ALL'},
                 'KeySchema':[{'AttributeName':'v','KeyType':'HASH'}]}],
             'LocalSecondaryIndexes':[{'IndexName':'local','Projection':{'ProjectionType':'KEYS_ONLY'},
                 'KeySchema':[{'AttributeName':'id','KeyType':'HASH'},{'AttributeName':'v','KeyType':'RANGE'}]}],
             'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}}\
            """;

    final TestAccount account;
    final String streamArn;

    FaultyAccount(Stator stator) throws Exception {
        account = new TestAccount(stator.endpoint());
        streamArn =
                ok("CreateTable", TABLE.formatted("things"))
                        .at("/TableDescription/LatestStreamArn")
                        .asString();
        await().until(() -> status("things").equals("ACTIVE"));
    }

    static String key(String id, int n) {
        return "{'id':{'S':'%s'},'n':{'N':'%d'}}".formatted(id, n);
    }

    static String item(String id, int n, int v) {
        return "{'id':{'S':'%s'},'n':{'N':'%d'},'v':{'N':'%d'},'more':{'S':'text'}}"
                .formatted(id, n, v);
    }

    /** Returns the name of an answer's error; empty for a success. */
    static String errorOf(JsonNode answer) {
        return answer.path("__type").asString("").replaceFirst(".*#", "");
    }

    JsonNode ok(String operation, String body) throws InterruptedException {
        JsonNode answer = account.request(operation, body);
        assertThat(errorOf(answer)).as("%s %s: %s", operation, body, answer).isEmpty();
        return answer;
    }

    /** Returns the name of the error, or empty. */
    String attempt(String operation, String body, String... headers) throws InterruptedException {
        return errorOf(account.request(operation, body, headers));
    }

    String put(String id, int n, int v, String... headers) throws InterruptedException {
        return attempt("PutItem", "{'TableName':'things','Item':" + item(id, n, v) + "}", headers);
    }

    /** Returns the item's value, or -1. */
    int get(String id, int n, boolean isConsistent) throws InterruptedException {
        String body =
                "{'TableName':'things','Key':%s,'ConsistentRead':%b}"
                        .formatted(key(id, n), isConsistent);
        return ok("GetItem", body).at("/Item/v/N").asInt(-1);
    }

    /** Returns the table's status, or the error. */
    String status(String table) throws InterruptedException {
        JsonNode answer = account.request("DescribeTable", "{'TableName':'" + table + "'}");
        return answer.at("/Table/TableStatus").asString(errorOf(answer));
    }

    /** Returns all pages of a Query, a Scan or a statement with these members. */
    List<JsonNode> pages(String operation, String members) throws InterruptedException {
        boolean isStatement = operation.equals("ExecuteStatement");
        List<JsonNode> pages = new ArrayList<>();
        for (String start = ""; pages.size() < 1_000; ) {
            pages.add(ok(operation, "{" + members + start + "}"));
            JsonNode next = pages.getLast().path(isStatement ? "NextToken" : "LastEvaluatedKey");
            if (next.isMissingNode()) {
                return pages;
            }
            start = (isStatement ? ",'NextToken':" : ",'ExclusiveStartKey':") + next;
        }
        throw new AssertionError("The pages do not end: " + members);
    }

    static List<JsonNode> itemsOf(List<JsonNode> pages) {
        return pages.stream().flatMap(page -> page.path("Items").valueStream()).toList();
    }

    /** Returns each fault, as "Operation kind: description". */
    List<String> faults() throws Exception {
        List<String> all = new ArrayList<>();
        JsonNode page = account.call("GetRequests", "");
        while (true) {
            for (JsonNode request : page.path("Requests")) {
                for (JsonNode fault : request.path("Faults")) {
                    all.add(
                            "%s %s: %s"
                                    .formatted(
                                            request.path("Operation").asString(),
                                            fault.path("Kind").asString(),
                                            fault.path("Description").asString()));
                }
            }
            if (!page.path("More").asBoolean()) {
                return all;
            }
            page = account.call("GetRequests", "{'After':" + page.path("Last") + "}");
        }
    }

    void set(String faults) throws Exception {
        account.call("SetFaults", "{'Faults':'" + faults + "'}");
    }

    void inject(String members) throws Exception {
        account.call("InjectFault", "{" + members + "}");
    }

    @Override
    public void close() {
        account.close();
    }
}
