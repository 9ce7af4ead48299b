package dev.stator.tools.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.tools.client.Backoff;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.BlockingClient.Response;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.load.TableSpec.Form;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Creates the tables of a run at one endpoint, and deletes them. */
record BenchTables(ClientLoop loop, Endpoint endpoint, Credentials credentials) {
    private static final int ACTIVE_TIMEOUT_SECONDS = 120;
    private static final int POLL_MILLIS = 100;

    private static final int CALL_TIMEOUT_SECONDS = 30;

    /** The pauses between so many attempts add up to about a minute. */
    private static final int ATTEMPTS_MAX = 20;

    /**
     * Creates a table and waits for it.
     *
     * @return false if there is such a table already
     */
    boolean create(String table, Form form)
            throws IOException, InterruptedException, BenchException {
        Response created = call("CreateTable", definition(table, form));
        boolean isNew = !created.errorType().equals("ResourceInUseException");
        if (isNew && !created.isSuccess()) {
            throw new BenchException("CreateTable failed: " + describe(created));
        }
        waitUntilActive(table);
        return isNew;
    }

    private static String definition(String table, Form form) {
        String schema = "{\"AttributeName\":\"" + BenchItems.KEY + "\",\"KeyType\":\"HASH\"}";
        String types = "{\"AttributeName\":\"" + BenchItems.KEY + "\",\"AttributeType\":\"S\"}";
        String features = "";
        if (form == Form.COLLECTIONS) {
            String name = ",{\"AttributeName\":\"" + BenchItems.SORT_KEY + "\",";
            schema += name + "\"KeyType\":\"RANGE\"}";
            types += name + "\"AttributeType\":\"S\"}";
        } else if (form == Form.INDEXED) {
            String name = "{\"AttributeName\":\"" + BenchItems.field(0) + "\",";
            types += "," + name + "\"AttributeType\":\"S\"}";
            features =
                    ",\"GlobalSecondaryIndexes\":[{\"IndexName\":\"by-field\",\"KeySchema\":["
                            + name
                            + "\"KeyType\":\"HASH\"}],\"Projection\":{\"ProjectionType\":\"ALL\"}}],"
                            + "\"StreamSpecification\":{\"StreamEnabled\":true,\"StreamViewType\":\"NEW_AND_OLD_IMAGES\"}";
        }
        return "{\"TableName\":\""
                + table
                + "\",\"BillingMode\":\"PAY_PER_REQUEST\",\"KeySchema\":["
                + schema
                + "],\"AttributeDefinitions\":["
                + types
                + "]"
                + features
                + "}";
    }

    private void waitUntilActive(String table)
            throws IOException, InterruptedException, BenchException {
        long giveUp = System.nanoTime() + TimeUnit.SECONDS.toNanos(ACTIVE_TIMEOUT_SECONDS);
        String last = "";
        while (System.nanoTime() < giveUp) {
            Response described = call("DescribeTable", named(table));
            last = describe(described);
            if (described.isSuccess()
                    && described.json().at("/Table/TableStatus").text().equals("ACTIVE")) {
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new BenchException("table " + table + " did not become ACTIVE: " + last);
    }

    /** Returns whether the table has the item with these keys. */
    boolean has(String table, boolean collections, RequestTemplate.Keys keys)
            throws IOException, InterruptedException, BenchException {
        String key = "\"" + BenchItems.KEY + "\":{\"S\":\"" + BenchItems.key(keys.key()) + "\"}";
        if (collections) {
            key +=
                    String.format(
                            Locale.ROOT,
                            ",\"%s\":{\"S\":\"%04d\"}",
                            BenchItems.SORT_KEY,
                            keys.sortKey());
        }
        String request =
                "{\"TableName\":\"" + table + "\",\"ConsistentRead\":true,\"Key\":{" + key + "}}";
        Response read = call("GetItem", request);
        if (!read.isSuccess()) {
            throw new BenchException("GetItem of table " + table + " failed: " + describe(read));
        }
        return read.json().member("Item").isPresent();
    }

    void delete(String table) throws IOException, InterruptedException {
        call("DeleteTable", named(table));
    }

    /** Calls an operation on a new connection, and retries while it is throttled. */
    private Response call(String operation, String body) throws IOException, InterruptedException {
        Backoff backoff = new Backoff();
        try (BlockingClient client =
                new BlockingClient(loop, endpoint, credentials, CALL_TIMEOUT_SECONDS)) {
            Response response = client.call(operation, body.getBytes(UTF_8));
            for (int attempts = 1; response.isThrottled() && attempts < ATTEMPTS_MAX; attempts++) {
                backoff.await();
                response = client.call(operation, body.getBytes(UTF_8));
            }
            return response;
        } catch (IOException e) {
            throw new IOException(operation + " at " + endpoint.name() + ": " + e.getMessage(), e);
        }
    }

    private String describe(Response response) {
        return (response.isOfApi() ? response.text() : response.errorType())
                + credentials.hintFor(response.errorType());
    }

    private static String named(String table) {
        return "{\"TableName\":\"" + table + "\"}";
    }
}
