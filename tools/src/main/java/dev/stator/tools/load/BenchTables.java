package dev.stator.tools.load;

import dev.stator.tools.client.ControlClient;
import dev.stator.tools.load.Tables.Form;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Makes the tables of a run at one endpoint, and deletes them. */
final class BenchTables {
    private static final int ACTIVE_TIMEOUT_SECONDS = 120;
    private static final int POLL_MILLIS = 100;

    private final ControlClient client;

    BenchTables(ControlClient client) {
        this.client = client;
    }

    /**
     * Makes a table and waits for it.
     *
     * @return false if there is such a table already
     */
    boolean create(String table, Form form)
            throws IOException, InterruptedException, BenchException {
        ControlClient.Result created = client.call("CreateTable", definition(table, form));
        boolean isNew = !created.errorType().equals("ResourceInUseException");
        if (isNew && !created.isSuccess()) {
            throw new BenchException("CreateTable failed: " + created.text());
        }
        waitUntilActive(table);
        return isNew;
    }

    private static String definition(String table, Form form) {
        String schema = "{\"AttributeName\":\"" + ItemForm.KEY + "\",\"KeyType\":\"HASH\"}";
        String types = "{\"AttributeName\":\"" + ItemForm.KEY + "\",\"AttributeType\":\"S\"}";
        String features = "";
        if (form == Form.COLLECTIONS) {
            String name = ",{\"AttributeName\":\"" + ItemForm.SORT_KEY + "\",";
            schema += name + "\"KeyType\":\"RANGE\"}";
            types += name + "\"AttributeType\":\"S\"}";
        } else if (form == Form.INDEXED) {
            String name = "{\"AttributeName\":\"" + ItemForm.field(0) + "\",";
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
            last = client.call("DescribeTable", named(table)).text();
            if (last.contains("\"TableStatus\":\"ACTIVE\"")) {
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw new BenchException("table " + table + " did not become ACTIVE: " + last);
    }

    /** Whether the table has an item in that place. */
    boolean has(String table, boolean collections, RequestTemplate.Place place)
            throws IOException, InterruptedException, BenchException {
        String key = "\"" + ItemForm.KEY + "\":{\"S\":\"" + ItemForm.key(place.key()) + "\"}";
        if (collections) {
            key +=
                    String.format(
                            Locale.ROOT,
                            ",\"%s\":{\"S\":\"%04d\"}",
                            ItemForm.SORT_KEY,
                            place.sortKey());
        }
        String request =
                "{\"TableName\":\"" + table + "\",\"ConsistentRead\":true,\"Key\":{" + key + "}}";
        ControlClient.Result read = client.call("GetItem", request);
        if (!read.isSuccess()) {
            throw new BenchException("GetItem of table " + table + " failed: " + read.text());
        }
        return read.text().contains("\"Item\"");
    }

    void delete(String table) throws IOException, InterruptedException {
        client.call("DeleteTable", named(table));
    }

    private static String named(String table) {
        return "{\"TableName\":\"" + table + "\"}";
    }
}
