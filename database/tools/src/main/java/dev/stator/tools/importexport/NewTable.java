package dev.stator.tools.importexport;

import dev.stator.interchange.json.JsonWriter;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import java.io.ByteArrayOutputStream;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A missing table that an import creates. Creation waits for the first row that fits the key, so
 * that a wrong key leaves no table behind.
 */
final class NewTable {
    private static final long POLL_MILLIS = 200;
    private static final long MISSING_SECONDS_MAX = 60;

    private final String name;
    private final KeySchema key;
    private final ServerAccess server;
    private final ImportExportProgress progress;
    private boolean isCreated;

    NewTable(String name, KeySchema key, ServerAccess server, ImportExportProgress progress) {
        this.name = name;
        this.key = key;
        this.server = server;
        this.progress = progress;
    }

    /** Returns the keys that the table will have. */
    TableKeys keys() {
        return new TableKeys(name, key, TableKeys.typesOf(key), false, "", "");
    }

    /** Creates an on-demand table, and waits until it can be used; does nothing the second time. */
    synchronized void create() throws ImportExportException, InterruptedException {
        if (isCreated) {
            return;
        }
        create(name, request(name, key), server, progress).checkKey(key);
        isCreated = true;
    }

    /** Sends a CreateTable request, and waits until the table can be used. */
    static TableKeys create(
            String name, byte[] request, ServerAccess server, ImportExportProgress progress)
            throws ImportExportException, InterruptedException {
        try (RetryingClient client = server.client()) {
            sendCreate(name, request, client, progress);
            TableKeys created = describe(name, client);
            while (!created.isActive()) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                created = describe(name, client);
            }
            return created;
        } catch (RefusedException e) {
            throw e.asFailure("table " + name);
        }
    }

    /** DescribeTable is eventually consistent: it may not find a table that was just created. */
    private static TableKeys describe(String name, RetryingClient client)
            throws RefusedException, ImportExportException, InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(MISSING_SECONDS_MAX);
        while (true) {
            try {
                return TableKeys.of(name, client);
            } catch (RefusedException e) {
                if (!e.errorType().equals("ResourceNotFoundException")
                        || System.nanoTime() - end > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    private static void sendCreate(
            String name, byte[] request, RetryingClient client, ImportExportProgress progress)
            throws RefusedException, ImportExportException, InterruptedException {
        try {
            client.send("CreateTable", request);
            progress.note("created the table " + name);
        } catch (RefusedException e) {
            // Another import may have created it meanwhile.
            if (!e.errorType().equals("ResourceInUseException")) {
                throw e;
            }
        }
    }

    private static byte[] request(String name, KeySchema key) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(body)) {
            json.writeStartObject();
            json.writeStringProperty("TableName", name);
            json.writeStringProperty("BillingMode", "PAY_PER_REQUEST");
            json.writeName("KeySchema");
            json.writeStartArray();
            write(key.partitionKey(), "KeyType", "HASH", json);
            write(key.sortKey(), "KeyType", "RANGE", json);
            json.writeEndArray();
            json.writeName("AttributeDefinitions");
            json.writeStartArray();
            write(key.partitionKey(), "AttributeType", typeOf(key.partitionKey()), json);
            write(key.sortKey(), "AttributeType", typeOf(key.sortKey()), json);
            json.writeEndArray();
            json.writeEndObject();
        }
        return body.toByteArray();
    }

    private static String typeOf(@Nullable KeyAttribute attribute) {
        return attribute == null ? "" : attribute.type().name();
    }

    private static void write(
            @Nullable KeyAttribute attribute, String member, String value, JsonGenerator json) {
        if (attribute != null) {
            json.writeStartObject();
            json.writeStringProperty("AttributeName", attribute.name());
            json.writeStringProperty(member, value);
            json.writeEndObject();
        }
    }
}
