package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import java.io.IOException;
import java.nio.file.Path;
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

/**
 * Converts a service of the Serverless Framework into a CloudFormation template. The template has
 * the service's resources, and a SAM function with the stream events for each of its functions.
 * Only the variables that these need are resolved.
 */
final class ServerlessFile {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern SERVICE = Pattern.compile("(?m)^[\"']?service[\"']? *:");
    private static final Pattern PROVIDER = Pattern.compile("(?m)^[\"']?provider[\"']? *:");

    /**
     * Matches the members of a stream event that an event source mapping has under the same name,
     * capitalized.
     */
    private static final Pattern AS_IN_MAPPING =
            Pattern.compile(
                    "batchSize|startingPosition(Timestamp)?|enabled|parallelizationFactor"
                            + "|maximum(RetryAttempts|RecordAgeInSeconds)|tumblingWindowInSeconds"
                            + "|bisectBatchOnFunctionError");

    private final JsonNode root;
    private final ServerlessVariables variables;
    private final Consumer<String> warnings;

    ServerlessFile(Path file, JsonNode root, ServerlessIncludes includes, Consumer<String> report)
            throws IOException, SeedException {
        this.root = root;
        variables = new ServerlessVariables(file.toString(), root, includes);
        warnings = note -> report.accept(file + ": " + note);
    }

    /** Returns whether a file has the name or the keywords of a service. */
    static boolean mayBeIn(Path file, String text) {
        return String.valueOf(file.getFileName()).matches("serverless\\.(json|ya?ml)")
                || (SERVICE.matcher(text).find() && PROVIDER.matcher(text).find());
    }

    JsonNode template() throws IOException, SeedException {
        ObjectNode template = NODES.objectNode();
        for (JsonNode part : parts(root, "resources")) {
            for (String section :
                    List.of("Resources", "extensions", "Parameters", "Mappings", "Conditions")) {
                for (JsonNode members : parts(part, section)) {
                    merge(variables.resolveDeep(members), template.withObjectProperty(section));
                }
            }
        }
        ObjectNode resources = template.withObjectProperty("Resources");
        if (template.get("extensions") instanceof ObjectNode extensions) {
            merge(extensions.retain(resources.propertyNames()), resources);
        }
        for (String id : List.copyOf(resources.propertyNames())) {
            if (!isKnown(resources.path(id), id) || !isKnown(resources.path(id).path("Type"), id)) {
                resources.remove(id);
            }
        }
        for (JsonNode part : parts(root, "functions")) {
            for (Map.Entry<String, JsonNode> function : part.properties()) {
                String name = function.getKey();
                resources.putIfAbsent(logicalId(name), function(name, function.getValue()));
            }
        }
        for (String plugin : List.of("dynamodb", "serverless-dynamodb")) {
            if (root.path("custom").path(plugin).has("seed")) {
                warnings.accept(
                        "custom.%s.seed is left out: name each file of items after its table"
                                .formatted(plugin));
            }
        }
        return template;
    }

    /** Returns a member's value if it is a map, or the maps in it if it is a list. */
    private List<JsonNode> parts(JsonNode owner, String member) throws IOException, SeedException {
        JsonNode value = variables.at(owner, member);
        List<JsonNode> parts = new ArrayList<>();
        for (JsonNode element : value.isArray() ? value : List.of(value)) {
            JsonNode part = variables.resolveShallow(element);
            if (isKnown(part, "a part of " + member) && part.isObject()) {
                parts.add(part);
            } else if (part.isValueNode() && !part.isNull() && !part.isMissingNode()) {
                warnings.accept("a part of " + member + " is left out: it is no map");
            }
        }
        return parts;
    }

    private boolean isKnown(JsonNode value, String name) {
        Optional<String> reason = Intrinsics.whyUnknown(value);
        reason.ifPresent(why -> warnings.accept(DisplayText.text(name) + " is left out: " + why));
        return reason.isEmpty();
    }

    /** Merges maps recursively. For other values, the later one wins. */
    private static void merge(JsonNode later, ObjectNode target) {
        for (Map.Entry<String, JsonNode> member : later.properties()) {
            if (isMap(member.getValue())
                    && target.get(member.getKey()) instanceof ObjectNode earlier
                    && isMap(earlier)) {
                merge(member.getValue(), earlier);
            } else {
                target.set(member.getKey(), member.getValue());
            }
        }
    }

    private static boolean isMap(JsonNode value) {
        return value.isObject()
                && value.propertyNames().stream().noneMatch(name -> name.matches("Ref|Fn::.*"));
    }

    /** Returns the id by which the service's own resources refer to a function. */
    private static String logicalId(String function) {
        return capitalized(function.replace("-", "Dash").replace("_", "Underscore"))
                + "LambdaFunction";
    }

    private static String capitalized(String name) {
        return name.isEmpty() ? name : Character.toUpperCase(name.charAt(0)) + name.substring(1);
    }

    private JsonNode function(String key, JsonNode given) throws IOException, SeedException {
        ObjectNode resource = NODES.objectNode().put("Type", "AWS::Serverless::Function");
        ObjectNode properties = resource.putObject("Properties");
        JsonNode function = variables.resolveShallow(given);
        if (!isKnown(function, "the function " + key)) {
            return resource;
        }
        JsonNode name = function.path("name");
        JsonNode preset = NODES.stringNode("${self:service}-${sls:stage}-" + key);
        properties.set("FunctionName", variables.resolveDeep(name.isMissingNode() ? preset : name));
        if (function.has("condition")) {
            resource.set("Condition", variables.resolveDeep(function.path("condition")));
        }
        ObjectNode events = properties.putObject("Events");
        for (JsonNode event : parts(function, "events")) {
            if (event.hasNonNull("stream")) {
                events.putObject("stream" + (events.size() + 1))
                        .put("Type", "DynamoDB")
                        .set("Properties", mapping(variables.resolveDeep(event.path("stream"))));
            }
        }
        return resource;
    }

    /**
     * Converts a stream event into a mapping, with the framework's defaults, which differ from
     * Lambda's.
     */
    private static JsonNode mapping(JsonNode stream) {
        ObjectNode mapping =
                NODES.objectNode().put("BatchSize", 10).put("StartingPosition", "TRIM_HORIZON");
        if (!isMap(stream)) {
            return mapping.set("Stream", stream);
        }
        for (Map.Entry<String, JsonNode> member : stream.properties()) {
            String name = member.getKey();
            JsonNode value = member.getValue();
            switch (name) {
                case "type" -> {} // The source implies the type.
                case "arn" -> mapping.set("Stream", value);
                case "batchWindow" -> mapping.set("MaximumBatchingWindowInSeconds", value);
                case "functionResponseType" -> mapping.putArray("FunctionResponseTypes").add(value);
                case "filterPatterns" -> mapping.set("FilterCriteria", criteria(value));
                case "destinations" -> {
                    JsonNode target = value.path("onFailure");
                    mapping.withObject("/DestinationConfig/OnFailure")
                            .set("Destination", target.has("arn") ? target.get("arn") : target);
                }
                default ->
                        mapping.set(
                                AS_IN_MAPPING.matcher(name).matches() ? capitalized(name) : name,
                                value);
            }
        }
        return mapping;
    }

    private static JsonNode criteria(JsonNode patterns) {
        ObjectNode criteria = NODES.objectNode();
        ArrayNode filters = criteria.putArray("Filters");
        for (JsonNode pattern :
                patterns.isArray() || patterns.isNull() ? patterns : List.of(patterns)) {
            filters.addObject().put("Pattern", pattern.toString());
        }
        return Intrinsics.unknownIn(patterns).orElse(criteria);
    }
}
