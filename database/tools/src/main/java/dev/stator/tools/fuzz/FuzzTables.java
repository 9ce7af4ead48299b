package dev.stator.tools.fuzz;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.Json.Arr;
import dev.stator.interchange.json.Json.Text;
import dev.stator.tools.fuzz.FuzzConnection.HttpReply;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * The tables of one worker: one whose items are checked, one that may be changed and deleted, and
 * those that mutated requests happened to create. Owned by one thread.
 */
final class FuzzTables {
    /**
     * Bounds the created tables that await deletion. At the bound, CreateTable cases are skipped.
     */
    static final int CREATED_MAX = 3;

    static final String NOT_FOUND = "ResourceNotFoundException";

    private static final int ITEMS_MAX = 12;
    private static final int ITEMS_BYTES_MAX = 100_000;
    private static final long PAUSE_MILLIS = 20;
    private static final int ATTEMPTS_MAX = 3_000;

    private static final List<String> ITEMS =
            List.of(
                    "{\"pk\":{\"S\":\"a\"},\"sk\":{\"N\":\"1\"},\"color\":{\"S\":\"red\"},\"n\":{\"N\":\"5\"},\"t\":{\"S\":\"text\"},"
                            + "\"ss\":{\"SS\":[\"x\",\"y\"]},\"ns\":{\"NS\":[\"1\",\"2.5\"]},\"l\":{\"L\":[{\"S\":\"z\"},{\"N\":\"0\"}]},"
                            + "\"m\":{\"M\":{\"a\":{\"S\":\"deep\"},\"b\":{\"M\":{\"c\":{\"N\":\"1\"}}}}}}",
                    "{\"pk\":{\"S\":\"b\"},\"sk\":{\"N\":\"2\"},\"color\":{\"S\":\"blue\"},\"point\":{\"L\":[{\"N\":\"1\"},{\"N\":\"0.5\"}]}}",
                    "{\"pk\":{\"S\":\"c\"},\"sk\":{\"N\":\"3\"},\"flag\":{\"BOOL\":true}}");

    private final Names names;
    private final Api api;
    private final Deque<String> created = new ArrayDeque<>();

    FuzzTables(Names names, Api api) {
        this.names = names;
        this.api = api;
    }

    /**
     * The names of a worker's tables.
     *
     * @param items whose items are checked
     * @param control which may be changed and deleted
     */
    record Names(String items, String control) {
        /**
         * Returns a worker's names. No mutation of one or two characters turns them into another
         * worker's.
         */
        static Names of(int worker) {
            String name = "fuzz-" + String.valueOf(worker).repeat(4);
            return new Names(name, name + "-control");
        }
    }

    /** Sends a request without mutations. */
    interface Api {
        HttpReply call(String operation, String body) throws IOException;
    }

    private static String named(String table) {
        return "{\"TableName\":\"" + table + "\"}";
    }

    /** Creates the missing tables, and writes the initial items. */
    void prepare() throws IOException, InterruptedException {
        create(names.control());
        createAndWait(names.items());
        fill();
    }

    private void create(String table) throws IOException {
        api.call("CreateTable", schema(table));
    }

    private static String schema(String table) {
        return ("{\"TableName\":\"%s\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":[{\"AttributeName\":\"pk\",\"AttributeType\":\"S\"},"
                        + "{\"AttributeName\":\"sk\",\"AttributeType\":\"N\"},{\"AttributeName\":\"color\",\"AttributeType\":\"S\"}],"
                        + "\"KeySchema\":[{\"AttributeName\":\"pk\",\"KeyType\":\"HASH\"},{\"AttributeName\":\"sk\",\"KeyType\":\"RANGE\"}],"
                        + "\"VectorIndexes\":[{\"IndexName\":\"near\",\"VectorAttribute\":{\"AttributeName\":\"point\"},\"Dimensions\":2,\"DistanceFunction\":\"COSINE\","
                        + "\"SearchSchema\":[{\"AttributeName\":\"pk\",\"SearchSchemaElementType\":\"HASH\"},{\"AttributeName\":\"sk\",\"SearchSchemaElementType\":\"INLINE_FILTER\"}],"
                        + "\"Projection\":{\"ProjectionType\":\"ALL\"}}],"
                        + "\"GlobalSecondaryIndexes\":[{\"IndexName\":\"byColor\",\"KeySchema\":[{\"AttributeName\":\"color\",\"KeyType\":\"HASH\"}],"
                        + "\"Projection\":{\"ProjectionType\":\"ALL\"}}]}")
                .formatted(table);
    }

    /**
     * Waits until a table is ACTIVE. If a mutated request is deleting it, it is created again once
     * it is gone.
     */
    private void createAndWait(String table) throws IOException, InterruptedException {
        String answer = "";
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            FuzzConnection.HttpReply response = api.call("DescribeTable", named(table));
            answer = response.text();
            if (answer.contains("\"TableStatus\":\"ACTIVE\"")) {
                return;
            }
            if (response.errorType().equals("ResourceNotFoundException")) {
                create(table);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        throw new IOException("table " + table + " does not come to be ACTIVE: " + answer);
    }

    private void fill() throws IOException {
        for (String item : ITEMS) {
            String put = "{\"TableName\":\"%s\",\"Item\":%s}".formatted(names.items(), item);
            HttpReply reply = api.call("PutItem", put);
            if (reply.status() != 200) {
                throw new IOException("an item is not taken: " + reply.text());
            }
        }
    }

    /** Returns the response of a strongly consistent Scan. */
    String items() throws IOException {
        HttpReply reply =
                api.call(
                        "Scan",
                        "{\"TableName\":\"%s\",\"ConsistentRead\":true}".formatted(names.items()));
        return reply.status() == 200 ? reply.text() : "no items: " + reply.text();
    }

    /**
     * Returns the items for later comparisons. The table is reset first if it is gone or has grown
     * too large.
     */
    String baselineItems() throws IOException, InterruptedException {
        String items = items();
        boolean gone = !items.startsWith("{");
        if (gone) {
            prepare();
            return items();
        }
        Json read = Json.parse(items);
        boolean many =
                items.length() > ITEMS_BYTES_MAX
                        || (read.member("Items") instanceof Arr(List<Json> all)
                                && all.size() > ITEMS_MAX);
        if (!many) {
            return items;
        }
        deleteAll();
        fill();
        return items();
    }

    private void deleteAll() throws IOException {
        String keysOnly =
                "{\"TableName\":\"%s\",\"ConsistentRead\":true,\"ProjectionExpression\":\"pk, sk\"}"
                        .formatted(names.items());
        Json page = Json.parse(api.call("Scan", keysOnly).text());
        while (page.member("Items") instanceof Arr(List<Json> keys) && !keys.isEmpty()) {
            for (Json key : keys) {
                StringBuilder text = new StringBuilder();
                key.write(text);
                api.call(
                        "DeleteItem",
                        "{\"TableName\":\"%s\",\"Key\":%s}".formatted(names.items(), text));
            }
            page = Json.parse(api.call("Scan", keysOnly).text());
        }
    }

    String itemsTable() {
        return names.items();
    }

    /** Returns the table that a response reports as DELETING. */
    static Optional<String> deletedBy(HttpReply reply) {
        Json table = Json.parse(reply.text()).member("TableDescription");
        return table.member("TableStatus") instanceof Text(String status)
                        && status.equals("DELETING")
                        && table.member("TableName") instanceof Text(String name)
                ? Optional.of(name)
                : Optional.empty();
    }

    /** Records a table that a mutated request has created. */
    void noteCreated(HttpReply reply) {
        if (Json.parse(reply.text()).member("TableDescription").member("TableName")
                instanceof Text(String table)) {
            created.add(table);
        }
    }

    boolean mayCreate() {
        return created.size() < CREATED_MAX;
    }

    /**
     * Takes one step of cleanup: deletes a table that a case created, or recreates the control
     * table.
     */
    void cleanUp() throws IOException {
        String first = created.poll();
        if (first == null || first.equals(names.control()) || first.equals(names.items())) {
            create(names.control());
        } else if (api.call("DeleteTable", named(first))
                .errorType()
                .equals("ResourceInUseException")) {
            created.add(first);
        }
    }

    /** Deletes all tables, and waits until they are gone. */
    void remove() throws IOException, InterruptedException {
        created.add(names.control());
        created.add(names.items());
        for (String table : created) {
            for (int i = 0; i < ATTEMPTS_MAX; i++) {
                String error = api.call("DeleteTable", named(table)).errorType();
                if (error.equals("ResourceNotFoundException")) {
                    break;
                }
                if (error.equals("ValidationException")) { // A mutated request has protected it.
                    api.call(
                            "UpdateTable",
                            "{\"TableName\":\"%s\",\"DeletionProtectionEnabled\":false}"
                                    .formatted(table));
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }
}
