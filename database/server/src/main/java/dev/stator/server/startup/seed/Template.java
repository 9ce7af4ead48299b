package dev.stator.server.startup.seed;

import static dev.stator.server.startup.seed.TableDefinition.GLOBAL_INDEXES;
import static dev.stator.server.startup.seed.TableDefinition.ON_DEMAND;
import static dev.stator.server.startup.seed.TableDefinition.THROUGHPUT;

import dev.stator.interchange.DisplayText;
import dev.stator.server.startup.seed.Intrinsics.UnresolvedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Turns the tables among the resources of a CloudFormation template into CreateTable requests. */
final class Template {
    private static final String SIMPLE_TABLE = "AWS::Serverless::SimpleTable";
    private static final String GLOBAL_TABLE = "AWS::DynamoDB::GlobalTable";
    private static final String REPLICAS = "Replicas";
    private static final Pattern TABLE_TYPE =
            Pattern.compile("AWS::DynamoDB::(Global)?Table|" + SIMPLE_TABLE);
    private static final Pattern TABLE_MEMBERS =
            Pattern.compile(
                    "Table(Name|Class)|AttributeDefinitions|KeySchema|PrimaryKey|BillingMode|Tags|VectorIndexes"
                            + "|(Local|Global)SecondaryIndexes|(Provisioned|OnDemand|Warm)Throughput"
                            + "|(Stream|SSE|TimeToLive)Specification|DeletionProtectionEnabled");
    private static final Pattern GLOBAL_TABLE_MEMBERS =
            Pattern.compile(TABLE_MEMBERS + "|" + REPLICAS);
    private static final Pattern INDEX_MEMBERS =
            Pattern.compile("IndexName|KeySchema|Projection|(Provisioned|OnDemand|Warm)Throughput");
    private static final Pattern STREAM_MEMBERS = Pattern.compile("StreamViewType");
    private static final Pattern NUMBER =
            Pattern.compile(
                    ".*(Units(PerSecond)?|InSeconds)|Dimensions"
                            + "|BatchSize|MaximumRetryAttempts|ParallelizationFactor");
    private static final Map<String, String> SIMPLE_TYPES =
            Map.of("String", "S", "Number", "N", "Binary", "B");

    private final String file;
    private final JsonNode root;
    private final Intrinsics intrinsics;
    private final TemplateReplicas replicas;
    private final Consumer<String> report;

    /**
     * Wraps a parsed template.
     *
     * @param regions the server's regions; the first gets the tables
     */
    Template(String file, JsonNode root, List<String> regions, Consumer<String> report) {
        this.file = file;
        this.root = root;
        this.report = report;
        intrinsics = new Intrinsics(file, root);
        replicas = new TemplateReplicas(file, root, regions);
    }

    /** Returns whether a text has the keywords of a template with a table. */
    static boolean mayBeIn(String text) {
        return text.contains("Resources") && TABLE_TYPE.matcher(text).find();
    }

    /**
     * Returns the template's tables.
     *
     * @param triggers receives the triggers that the template declares
     */
    List<TableDefinition> tables(List<TriggerDefinition> triggers) throws SeedException {
        List<TableDefinition> tables = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (Map.Entry<String, JsonNode> resource : root.path("Resources").properties()) {
            if (TABLE_TYPE.matcher(resource.getValue().path("Type").asString("")).matches()) {
                table(resource.getKey(), resource.getValue()).ifPresent(tables::add);
            } else {
                others.add(resource.getKey());
            }
        }
        TemplateTriggers reader = new TemplateTriggers(file, root, tables, report);
        others.removeIf(id -> reader.read(id, root.path("Resources").path(id)));
        triggers.addAll(reader.found());
        if (!others.isEmpty()) {
            report.accept(
                    file
                            + ": resources that are no tables are left out: "
                            + DisplayText.names(others));
        }
        return tables;
    }

    private Optional<TableDefinition> table(String id, JsonNode resource) throws SeedException {
        String origin = file + ": " + DisplayText.text(id);
        Consumer<String> warnings = note -> report.accept(origin + ": " + note);
        if (!intrinsics.isEnabled(resource, "table", warnings)) {
            return Optional.empty();
        }
        JsonNode properties = resource.path("Properties");
        boolean isGlobal = resource.path("Type").asString("").equals(GLOBAL_TABLE);
        ObjectNode table;
        try {
            ObjectNode known =
                    retainKnown(
                            isGlobal ? GLOBAL_TABLE_MEMBERS : TABLE_MEMBERS,
                            properties,
                            "",
                            warnings);
            table = (ObjectNode) intrinsics.resolve(known.without(REPLICAS), warnings);
        } catch (UnresolvedException e) {
            warnings.accept("the table is left out: " + e.getMessage());
            return Optional.empty();
        }
        if (!table.has("TableName")) {
            warnings.accept("the table is named after its logical id");
            table.put("TableName", id);
        }
        if (resource.path("Type").asString("").equals(SIMPLE_TABLE)) {
            expandSimpleTable(table);
        }
        restoreTypes(table);
        convertIndexes(table, warnings);
        convertSpecifications(table, warnings);
        chooseBillingMode(table, warnings);
        List<ReplicaDefinition> others =
                isGlobal ? replicas.read(properties.path(REPLICAS), table, warnings) : List.of();
        return Optional.of(
                TableDefinition.ofRequest(origin, table, report)
                        .withAlias(id)
                        .withReplicas(others));
    }

    /**
     * Returns the members of an object that have known names, and warns of the others. An {@link
     * Intrinsics#unknown} marker is kept unchanged.
     */
    static ObjectNode retainKnown(
            Pattern known, JsonNode object, String prefix, Consumer<String> warnings) {
        ObjectNode kept = JsonNodeFactory.instance.objectNode();
        List<String> others = new ArrayList<>();
        for (Map.Entry<String, JsonNode> member : object.properties()) {
            if (known.matcher(member.getKey()).matches()
                    || Intrinsics.whyUnknown(object).isPresent()) {
                kept.set(member.getKey(), member.getValue());
            } else {
                others.add(prefix + member.getKey());
            }
        }
        if (!others.isEmpty()) {
            warnings.accept(
                    "left out, since a seed has no use for it: " + DisplayText.names(others));
        }
        return kept;
    }

    /** Expands a SAM SimpleTable. By default it has the string key {@code id} and is on demand. */
    private static void expandSimpleTable(ObjectNode table) {
        JsonNode key = table.path("PrimaryKey");
        String name = key.has("Name") ? key.path("Name").asString("") : "id";
        String type = key.has("Type") ? key.path("Type").asString("") : "String";
        table.remove("PrimaryKey");
        table.putArray("KeySchema").addObject().put("AttributeName", name).put("KeyType", "HASH");
        table.putArray("AttributeDefinitions")
                .addObject()
                .put("AttributeName", name)
                .put("AttributeType", SIMPLE_TYPES.getOrDefault(type, type));
        if (!table.has(THROUGHPUT)) {
            table.put("BillingMode", ON_DEMAND);
        }
        if (table.path("Tags") instanceof ObjectNode tags) {
            ArrayNode list = table.putArray("Tags");
            for (Map.Entry<String, JsonNode> tag : tags.properties()) {
                list.addObject().put("Key", tag.getKey()).set("Value", tag.getValue());
            }
        }
    }

    /**
     * Converts texts to numbers and booleans. CloudFormation accepts text for these, but the API
     * does not.
     */
    static void restoreTypes(JsonNode node) {
        node.forEach(Template::restoreTypes);
        if (node instanceof ObjectNode object) {
            for (String name : List.copyOf(object.propertyNames())) {
                String text = object.path(name).asString("");
                if (NUMBER.matcher(name).matches() && text.matches("-?\\d{1,18}")) {
                    object.put(name, Long.parseLong(text));
                } else if (name.matches(".*Enabled|BisectBatchOnFunctionError")
                        && text.matches("(?i)true|false|yes|no|on|off")) {
                    object.put(name, text.matches("(?i)true|yes|on"));
                }
            }
        }
    }

    /**
     * Removes the unknown members of indexes, and empty lists of indexes. Conditions can leave a
     * list empty, which the API rejects.
     */
    private static void convertIndexes(ObjectNode table, Consumer<String> warnings) {
        for (String kind : List.of(GLOBAL_INDEXES, "LocalSecondaryIndexes")) {
            if (table.path(kind) instanceof ArrayNode indexes) {
                for (int i = 0; i < indexes.size(); i++) {
                    String prefix = indexes.path(i).path("IndexName").asString("") + ".";
                    indexes.set(i, retainKnown(INDEX_MEMBERS, indexes.path(i), prefix, warnings));
                }
                if (indexes.isEmpty()) {
                    table.remove(kind);
                }
            }
        }
    }

    private static void convertSpecifications(ObjectNode table, Consumer<String> warnings) {
        if (table.path("StreamSpecification") instanceof ObjectNode stream) {
            table.set(
                    "StreamSpecification",
                    retainKnown(STREAM_MEMBERS, stream, "StreamSpecification.", warnings)
                            .put("StreamEnabled", true));
        }
        if (table.path("SSESpecification") instanceof ObjectNode encryption) {
            if (encryption.path("SSEEnabled").asBoolean(false)) {
                encryption.put("Enabled", true).remove("SSEEnabled");
            } else {
                table.remove("SSESpecification");
            }
        }
    }

    /**
     * Falls back to on-demand mode if a throughput is missing. A global table has no fixed
     * throughput, and that of another table may be unresolved.
     */
    private static void chooseBillingMode(ObjectNode table, Consumer<String> warnings) {
        boolean hasThroughput = table.has(THROUGHPUT);
        for (JsonNode index : table.path(GLOBAL_INDEXES)) {
            hasThroughput &= index.has(THROUGHPUT);
        }
        if (table.path("BillingMode").asString("").equals(ON_DEMAND)) {
            TableDefinition.makeOnDemand(table);
        } else if (!hasThroughput) {
            warnings.accept("the table is on demand, since it or an index has no " + THROUGHPUT);
            TableDefinition.makeOnDemand(table);
        }
    }
}
