package dev.stator.interchange.json;

import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.text.LookaheadBuffer;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A data model that NoSQL Workbench has exported.
 *
 * <pre>
 * {"ModelName":…, "DataModel":[{"TableName":…, "KeyAttributes":{"PartitionKey":…, "SortKey":…},
 *     "GlobalSecondaryIndexes":[…], "TableData":[ITEMS], "TableFacets":[{"TableData":[ITEMS]}]}]}
 * </pre>
 */
public final class WorkbenchModel {
    static final String TABLES = "DataModel";
    static final String FACETS = "TableFacets";
    static final String ITEMS = "TableData";

    private WorkbenchModel() {}

    /** Whether a text begins as a model does. */
    public static boolean isIn(byte[] head) {
        JsonTarget any = new JsonTarget("", List.of(), TypeOverrides.NONE);
        return Envelope.of(head, any, false).orElse(null) == Envelope.MODEL;
    }

    /** Returns a CreateTable request for each table of a model, as a document. */
    public static List<AttributeValue.M> requests(byte[] text, String file)
            throws UnreadableFileException {
        return tables(text, file).stream().map(WorkbenchModel::request).toList();
    }

    static List<String> tableNames(byte[] text, String file) throws UnreadableFileException {
        return tables(text, file).stream()
                .map(table -> Documents.text(table, "TableName"))
                .toList();
    }

    private static List<AttributeValue> tables(byte[] text, String file)
            throws UnreadableFileException {
        if (text.length >= LookaheadBuffer.RECORD_BYTES_MAX) {
            throw new UnreadableFileException(file, "a NoSQL Workbench model of more than 16 MB");
        }
        try {
            AttributeValue model = Documents.readWithout(text, Set.of(ITEMS));
            List<AttributeValue> tables = Documents.elements(model, TABLES);
            if (tables.stream().anyMatch(table -> Documents.text(table, "TableName").isEmpty())) {
                throw new UnreadableFileException(
                        file, "a NoSQL Workbench model with a table that has no TableName");
            }
            return tables;
        } catch (Documents.MalformedException e) {
            long line = 1;
            for (int i = 0; i < Math.min(e.offset(), text.length); i++) {
                line += text[i] == '\n' ? 1 : 0;
            }
            throw new UnreadableFileException(
                    file, "line " + line + " of a NoSQL Workbench model: " + e.getMessage());
        }
    }

    private static AttributeValue.M request(AttributeValue table) {
        Map<String, AttributeValue> definitions = new LinkedHashMap<>();
        AttributeValue throughput =
                Documents.text(table, "BillingMode").equals("PROVISIONED")
                        ? Documents.member(
                                Documents.member(table, "ProvisionedCapacitySettings"),
                                "ProvisionedThroughput")
                        : null;
        AttributesBuilder request = keyed(table, "TableName", throughput, definitions);
        request.put(
                "BillingMode",
                new AttributeValue.S(throughput == null ? "PAY_PER_REQUEST" : "PROVISIONED"));
        for (String kind : List.of("GlobalSecondaryIndexes", "LocalSecondaryIndexes")) {
            List<AttributeValue> indexes = new ArrayList<>();
            for (AttributeValue index : Documents.elements(table, kind)) {
                // A model has one throughput for a table and its global indexes.
                AttributeValue own = kind.startsWith("Global") ? throughput : null;
                AttributesBuilder built = keyed(index, "IndexName", own, definitions);
                AttributeValue projection = Documents.member(index, "Projection");
                built.put(
                        "Projection",
                        projection == null ? object("ProjectionType", "ALL").toMap() : projection);
                indexes.add(built.toMap());
            }
            if (!indexes.isEmpty()) {
                request.put(kind, new AttributeValue.L(indexes));
            }
        }
        request.put(
                "AttributeDefinitions", new AttributeValue.L(List.copyOf(definitions.values())));
        return request.toMap();
    }

    /** Returns the members that tables and indexes share, and collects their key attributes. */
    private static AttributesBuilder keyed(
            AttributeValue source,
            String nameMember,
            @Nullable AttributeValue throughput,
            Map<String, AttributeValue> definitions) {
        AttributeValue keys = Documents.member(source, "KeyAttributes");
        List<AttributeValue> schema = new ArrayList<>();
        for (String role : List.of("PartitionKey", "SortKey")) {
            AttributeValue one = Documents.member(keys, role);
            List<AttributeValue> attributes =
                    one instanceof AttributeValue.M ? List.of(one) : Documents.elements(keys, role);
            for (AttributeValue attribute : attributes) {
                String name = Documents.text(attribute, "AttributeName");
                if (name.isEmpty()) {
                    continue;
                }
                AttributesBuilder element = object("AttributeName", name);
                element.put(
                        "KeyType", new AttributeValue.S(role.equals("SortKey") ? "RANGE" : "HASH"));
                schema.add(element.toMap());
                AttributesBuilder definition = object("AttributeName", name);
                definition.put(
                        "AttributeType",
                        new AttributeValue.S(Documents.text(attribute, "AttributeType")));
                definitions.putIfAbsent(name, definition.toMap());
            }
        }
        AttributesBuilder members = object(nameMember, Documents.text(source, nameMember));
        members.put("KeySchema", new AttributeValue.L(schema));
        if (throughput != null) {
            members.put("ProvisionedThroughput", throughput);
        }
        return members;
    }

    private static AttributesBuilder object(String name, String text) {
        AttributesBuilder object = new AttributesBuilder();
        object.put(name, new AttributeValue.S(text));
        return object;
    }
}
