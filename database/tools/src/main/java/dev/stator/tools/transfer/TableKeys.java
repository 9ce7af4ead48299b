package dev.stator.tools.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.DisplayText;
import dev.stator.interchange.json.Json;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.tools.client.Endpoint;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The name and the keys of a table.
 *
 * @param types of all attributes that are keys, of the table or of an index
 */
public record TableKeys(
        String table,
        KeySchema schema,
        Map<String, ScalarType> types,
        boolean isActive,
        String arn,
        String id) {

    /** Fetches them with DescribeTable. */
    public static TableKeys of(String table, RetryingClient client)
            throws RefusedException, TransferException, InterruptedException {
        return read(table, describe(table, client));
    }

    public static Json describe(String table, RetryingClient client)
            throws RefusedException, TransferException, InterruptedException {
        Json request = Json.object("TableName", table);
        return client.call("DescribeTable", request.serialize().getBytes(UTF_8)).member("Table");
    }

    /** Returns whether the table of a description has an enabled stream. */
    public static boolean hasStream(Json description) {
        return description.at("/StreamSpecification/StreamEnabled").text().equals("true");
    }

    /** Returns the stream of a description, or says how to enable one. */
    public static String streamArn(Json description, String table, Endpoint endpoint)
            throws TransferException {
        if (!hasStream(description)) {
            throw new TransferException(
                    ("table %s has no stream; enable one: aws dynamodb update-table --table-name %s"
                                    + " --stream-specification"
                                    + " StreamEnabled=true,StreamViewType=NEW_AND_OLD_IMAGES"
                                    + " --endpoint-url %s")
                            .formatted(table, table, endpoint.uri()));
        }
        return description.member("LatestStreamArn").text();
    }

    /** The types of the attributes of a key, in its order. */
    public static SequencedMap<String, ScalarType> typesOf(KeySchema key) {
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>();
        types.put(key.partitionKey().name(), key.partitionKey().type());
        if (key.sortKey() != null) {
            types.put(key.sortKey().name(), key.sortKey().type());
        }
        return types;
    }

    /** Refuses a table whose key is not the one that was asked for. */
    public void checkKey(KeySchema wanted) throws TransferException {
        if (!wanted.equals(schema)) {
            throw new TransferException(
                    "the table %s is there, with another key: %s; without --key rows go into it"
                            .formatted(table, keyText(schema)));
        }
    }

    /** Returns a key for a message, as in {@code id:S, at:N}. */
    public static String keyText(KeySchema key) {
        return DisplayText.names(
                typesOf(key).entrySet().stream()
                        .map(each -> each.getKey() + ":" + each.getValue())
                        .toList());
    }

    /** Takes them from the description of a table. */
    public static TableKeys read(String table, Json description) {
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>();
        for (Json each : description.member("AttributeDefinitions").list()) {
            types.put(
                    each.member("AttributeName").text(),
                    ScalarType.valueOf(each.member("AttributeType").text()));
        }
        KeyAttribute partitionKey = null;
        KeyAttribute sortKey = null;
        for (Json each : description.member("KeySchema").list()) {
            String name = each.member("AttributeName").text();
            KeyAttribute key = new KeyAttribute(name, types.getOrDefault(name, ScalarType.S));
            if (each.member("KeyType").text().equals("HASH")) {
                partitionKey = key;
            } else {
                sortKey = key;
            }
        }
        if (partitionKey == null) {
            throw new IllegalStateException("a table without a key: " + description.serialize());
        }
        boolean isActive = description.member("TableStatus").text().equals("ACTIVE");
        return new TableKeys(
                table,
                new KeySchema(partitionKey, sortKey),
                types,
                isActive,
                description.member("TableArn").text(),
                description.member("TableId").text());
    }
}
