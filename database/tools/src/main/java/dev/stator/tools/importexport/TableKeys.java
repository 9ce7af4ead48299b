package dev.stator.tools.importexport;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * What an import or export needs to know of a table.
 *
 * @param types of all attributes that are keys, of the table or of an index
 */
record TableKeys(
        String table,
        KeySchema schema,
        Map<String, ScalarType> types,
        boolean isActive,
        String arn,
        String id) {

    /** Fetches them with DescribeTable. */
    static TableKeys of(String table, RetryingClient client)
            throws RefusedException, ImportExportException, InterruptedException {
        return read(table, describe(table, client));
    }

    static Json describe(String table, RetryingClient client)
            throws RefusedException, ImportExportException, InterruptedException {
        Json request = new Json.Obj(List.of(new Json.Member("TableName", new Json.Text(table))));
        return client.call("DescribeTable", request.serialize().getBytes(UTF_8)).member("Table");
    }

    /** The types of the attributes of a key, in its order. */
    static SequencedMap<String, ScalarType> typesOf(KeySchema key) {
        SequencedMap<String, ScalarType> types = new LinkedHashMap<>();
        types.put(key.partitionKey().name(), key.partitionKey().type());
        if (key.sortKey() != null) {
            types.put(key.sortKey().name(), key.sortKey().type());
        }
        return types;
    }

    /** Refuses a table whose key is not the one that was asked for. */
    void checkKey(KeySchema wanted) throws ImportExportException {
        if (!wanted.equals(schema)) {
            String key =
                    typesOf(schema).entrySet().stream()
                            .map(each -> each.getKey() + ":" + each.getValue())
                            .collect(Collectors.joining(", "));
            throw new ImportExportException(
                    "the table %s is there, with another key: %s; without --key rows go into it"
                            .formatted(table, key));
        }
    }

    private static TableKeys read(String table, Json description) {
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
