package dev.stator.server.startup.seed;

import static dev.stator.server.startup.seed.DefinitionText.JSON;
import static dev.stator.server.startup.seed.DefinitionText.notJson;

import dev.stator.interchange.files.DescribedTable;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A file that defines tables or triggers and has no items: a CreateTable or
 * CreateEventSourceMapping request, an answer of DescribeTable, a CloudFormation template, or a
 * service of the Serverless Framework, which counts as a template.
 */
record DefinitionFile(
        boolean isTemplate, List<TableDefinition> tables, List<TriggerDefinition> triggers) {
    private static final Pattern NAME = Pattern.compile(".*\\.(json|(?i:ya?ml)|template)");

    /**
     * Reads a serverless.yml; empty if the file is of another kind.
     *
     * @param included receives the files that it uses, as absolute and normalized paths
     */
    static Optional<DefinitionFile> readService(
            Path file, List<String> regions, Set<Path> included, Consumer<String> report)
            throws IOException, SeedException {
        String text = textOf(file);
        JsonNode root =
                ServerlessFile.mayBeIn(file, text)
                        ? DefinitionText.parse(file, text)
                        : JSON.missingNode();
        if (!root.has("service") || !(root.has("provider") || root.has("resources"))) {
            return Optional.empty();
        }
        ServerlessIncludes includes = new ServerlessIncludes(file);
        JsonNode template = new ServerlessFile(file, root, includes, report).template();
        included.addAll(includes.used());
        DefinitionFile service = ofTemplate(file, template, regions, report);
        if (service.tables.isEmpty()) {
            report.accept(file + ": defines no table under resources.Resources");
        }
        return Optional.of(service);
    }

    /**
     * Reads any other definition; empty if the file is of another kind.
     *
     * @param regions the server's regions; the first gets the tables
     */
    static Optional<DefinitionFile> read(Path file, List<String> regions, Consumer<String> report)
            throws IOException, SeedException {
        String text = textOf(file);
        if (Template.mayBeIn(text)) {
            JsonNode root = DefinitionText.parse(file, text);
            if (root.path("Resources").isObject()) {
                return Optional.of(ofTemplate(file, root, regions, report));
            }
        }
        if (!file.toString().endsWith(".json")) {
            return Optional.empty();
        }
        try {
            return text.contains("\"KeySchema\"")
                    ? single(file, JSON.readTree(text), report)
                    : trigger(file, text, report);
        } catch (JacksonException e) {
            throw new SeedException(notJson(file, e));
        }
    }

    /** Returns the file's text, or an empty text if the file cannot be a definition. */
    private static String textOf(Path file) throws IOException {
        return NAME.matcher(file.toString()).matches() && Files.isRegularFile(file)
                ? DefinitionText.read(file).orElse("")
                : "";
    }

    private static DefinitionFile ofTemplate(
            Path file, JsonNode root, List<String> regions, Consumer<String> report)
            throws SeedException {
        List<TriggerDefinition> triggers = new ArrayList<>();
        Template template = new Template(file.toString(), root, regions, report);
        return new DefinitionFile(true, template.tables(triggers), triggers);
    }

    /**
     * Reads a CreateEventSourceMapping request. It never rejects a file, because items can have the
     * same members.
     */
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
            // The seed is itself the folder that dynamodump creates for one table.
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
