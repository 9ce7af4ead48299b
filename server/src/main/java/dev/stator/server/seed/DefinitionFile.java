package dev.stator.server.seed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.files.DescribedTable;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A file that defines tables or triggers and has no items: a CreateTable or
 * CreateEventSourceMapping request, an answer of DescribeTable, or a CloudFormation template.
 */
record DefinitionFile(
        boolean isTemplate, List<TableDefinition> tables, List<TriggerDefinition> triggers) {
    /** A longer file holds items. CloudFormation has the same limit for a template. */
    private static final int BYTES_MAX = 1 << 20;

    private static final Pattern NAME = Pattern.compile(".*\\.(json|ya?ml|template)");
    private static final JsonMapper JSON = new JsonMapper();

    /** Reads the file; empty if it is of another kind. */
    static Optional<DefinitionFile> read(Path file, Consumer<String> report)
            throws IOException, SeedException {
        if (!NAME.matcher(file.toString()).matches() || !Files.isRegularFile(file)) {
            return Optional.empty();
        }
        byte[] bytes;
        try (InputStream in = TextFile.open(file, null, _ -> {})) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        }
        if (bytes.length > BYTES_MAX) {
            return Optional.empty();
        }
        String text = new String(bytes, UTF_8);
        boolean isJson = file.toString().endsWith(".json");
        try {
            if (Template.mayBeIn(text)) {
                // Items can mention a template's words too, and many may follow the first.
                JsonNode root =
                        isJson || text.stripLeading().startsWith("{")
                                ? JSON.reader()
                                        .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                                        .readTree(text)
                                : TemplateYaml.read(text, file.toString());
                if (root.path("Resources").isObject()) {
                    Template template = new Template(file.toString(), root, report);
                    List<TriggerDefinition> triggers = new ArrayList<>();
                    return Optional.of(
                            new DefinitionFile(true, template.tables(triggers), triggers));
                }
            }
            if (isJson && !text.contains("\"KeySchema\"")) {
                return trigger(file, text, report);
            }
            return isJson ? single(file, JSON.readTree(text), report) : Optional.empty();
        } catch (JacksonException e) {
            throw new SeedException(notJson(file, e));
        }
    }

    /** Refuses no file, because items can have the members of a request too. */
    private static Optional<DefinitionFile> trigger(
            Path file, String text, Consumer<String> report) {
        if (!text.contains('"' + TriggerDefinition.SOURCE + '"')) {
            return Optional.empty();
        }
        try (JsonParser parser = JSON.createParser(text)) {
            JsonNode root =
                    JSON.reader()
                            .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readTree(parser);
            if (root instanceof ObjectNode request
                    && request.path(TriggerDefinition.SOURCE).isString()
                    && parser.nextToken() == null) {
                if (request.path(TriggerDefinition.FUNCTION).isString()) {
                    var trigger = TriggerDefinition.ofRequest(file.toString(), request);
                    return Optional.of(new DefinitionFile(false, List.of(), List.of(trigger)));
                }
                report.accept(file + ": no trigger: it lacks " + TriggerDefinition.FUNCTION);
            }
        } catch (JacksonException e) {
            report.accept(notJson(file, e));
        }
        return Optional.empty();
    }

    private static String notJson(Path file, JacksonException e) {
        String line = e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
        return file + line + ": not JSON: " + e.getOriginalMessage();
    }

    private static Optional<DefinitionFile> single(
            Path file, JsonNode root, Consumer<String> report) throws SeedException {
        if (!((root.has("Table") ? root.get("Table") : root) instanceof ObjectNode table)
                || !(table.has("KeySchema") || table.has("TableName"))) {
            return Optional.empty();
        }
        TableDefinition definition =
                root.has("Table") || table.has("TableStatus")
                        ? TableDefinition.ofDescription(file.toString(), table, report)
                        : TableDefinition.ofRequest(file.toString(), table, report);
        if (root.has("Table") && file.endsWith("schema.json")) {
            // The seed is itself the folder that dynamodump makes of one table.
            definition = definition.withAlias("data");
        }
        return Optional.of(new DefinitionFile(false, List.of(definition), List.of()));
    }

    /** Returns the definition of a table of a dynamodump or of a NoSQL Workbench model. */
    static TableDefinition of(DescribedTable table, Consumer<String> report) throws SeedException {
        ObjectNode members = (ObjectNode) json(table.definition());
        return TableDefinition.ofDescription(table.source().toString(), members, report);
    }

    private static JsonNode json(AttributeValue document) {
        if (document instanceof AttributeValue.M(var members)) {
            ObjectNode object = JSON.createObjectNode();
            members.forEach((name, value) -> object.set(name, json(value)));
            return object;
        }
        if (document instanceof AttributeValue.L(var elements)) {
            ArrayNode array = JSON.createArrayNode();
            elements.forEach(element -> array.add(json(element)));
            return array;
        }
        return switch (document) {
            case AttributeValue.S(String text) -> JSON.getNodeFactory().stringNode(text);
            case AttributeValue.N(var number) -> JSON.readTree(number.toString());
            case AttributeValue.Bool(boolean value) -> JSON.getNodeFactory().booleanNode(value);
            default -> JSON.getNodeFactory().nullNode();
        };
    }
}
