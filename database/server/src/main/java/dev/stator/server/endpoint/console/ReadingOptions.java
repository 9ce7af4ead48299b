package dev.stator.server.endpoint.console;

import dev.stator.interchange.csv.CellType;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.files.ItemFile;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The options that the console sends with a file, as one line of JSON:
 *
 * <pre>
 * {"File": name, "Table": name, "Keys": [name, …], "KeyTypes": {name: type, …},
 *  "Types": {name: type, …}, "Encoding": name, "DecimalComma": boolean}
 * </pre>
 *
 * KeyTypes has the table's attribute definitions. The last three members correspond to the flags of
 * {@code stator import}, and may be missing.
 *
 * @param fileName appears in messages; its extension indicates the format
 */
record ReadingOptions(String fileName, KeySchema key, ItemFile.Options file) {

    static ReadingOptions parse(byte[] bytes, int length) {
        try {
            return of(JsonMapper.shared().readTree(bytes, 0, length));
        } catch (JacksonException | IllegalArgumentException e) {
            throw ApiException.validation("The options of the file are wrong: " + e.getMessage());
        }
    }

    private static ReadingOptions of(JsonNode json) {
        Map<String, CellType> requested = types(json.path("Types"));
        Map<String, CellType> types = new TreeMap<>(requested);
        types.putAll(types(json.path("KeyTypes")));
        List<KeyAttribute> keys =
                json.path("Keys").values().stream()
                        .map(JsonNode::asString)
                        .map(name ->
                                new KeyAttribute(
                                        name,
                                        ScalarType.valueOf(
                                                types.getOrDefault(name, CellType.S).name())))
                        .toList();
        if (keys.isEmpty() || keys.size() > 2) {
            throw new IllegalArgumentException("Keys needs one or two names");
        }
        KeySchema key = new KeySchema(keys.getFirst(), keys.size() == 2 ? keys.getLast() : null);
        String encoding = json.path("Encoding").asString("");
        boolean decimalComma = json.path("DecimalComma").asBoolean(false);
        return new ReadingOptions(
                json.path("File").asString("file").replaceAll("[^\\w. -]", "_"),
                key,
                new ItemFile.Options(
                        null,
                        encoding.isEmpty() ? null : Charset.forName(encoding),
                        new CsvOptions(null, List.of(), types, key.names(), decimalComma),
                        new TypeOverrides(
                                named(requested, CellType.S), named(requested, CellType.N)),
                        json.path("Table").asString("")));
    }

    private static Map<String, CellType> types(JsonNode byName) {
        Map<String, CellType> types = new TreeMap<>();
        for (Map.Entry<String, JsonNode> each : byName.properties()) {
            types.put(each.getKey(), CellType.valueOf(each.getValue().asString()));
        }
        return types;
    }

    private static Set<String> named(Map<String, CellType> types, CellType type) {
        return types.keySet().stream()
                .filter(name -> types.get(name) == type)
                .collect(Collectors.toSet());
    }
}
