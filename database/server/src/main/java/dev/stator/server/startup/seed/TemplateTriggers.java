package dev.stator.server.startup.seed;

import static dev.stator.server.startup.seed.TriggerDefinition.FUNCTION;
import static dev.stator.server.startup.seed.TriggerDefinition.SOURCE;

import dev.stator.interchange.DisplayText;
import dev.stator.server.startup.seed.Intrinsics.UnresolvedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the triggers of a CloudFormation template: its event source mappings, and the DynamoDB
 * events of SAM's functions. It refuses no template, since a server may have no use for triggers.
 */
final class TemplateTriggers {
    private static final Pattern TRIGGER_MEMBERS =
            Pattern.compile(
                    "EventSourceArn|Stream|FunctionName|Enabled|StartingPosition(Timestamp)?|BatchSize"
                            + "|Maximum(BatchingWindowInSeconds|RecordAgeInSeconds|RetryAttempts)"
                            + "|ParallelizationFactor|BisectBatchOnFunctionError|FilterCriteria"
                            + "|FunctionResponseTypes|MetricsConfig|DestinationConfig|TumblingWindowInSeconds");
    private static final Pattern FUNCTION_TYPE =
            Pattern.compile("AWS::(Lambda|Serverless)::Function");

    private final String file;
    private final JsonNode resources;
    private final Intrinsics intrinsics;
    private final List<TableDefinition> tables;
    private final Consumer<String> report;
    private final List<TriggerDefinition> found = new ArrayList<>();

    TemplateTriggers(
            String file, JsonNode root, List<TableDefinition> tables, Consumer<String> report) {
        this.file = file;
        this.resources = root.path("Resources");
        this.intrinsics = new Intrinsics(file, root);
        this.tables = tables;
        this.report = report;
    }

    List<TriggerDefinition> found() {
        return found;
    }

    /** Reads a resource, and returns whether it declares a trigger. */
    boolean read(String id, JsonNode resource) {
        String type = resource.path("Type").asString("");
        JsonNode properties = resource.path("Properties");
        if (type.equals("AWS::Lambda::EventSourceMapping")) {
            add(id, resource, properties, Optional.empty());
            return true;
        }
        boolean hasTrigger = false;
        for (Map.Entry<String, JsonNode> event : properties.path("Events").properties()) {
            if (FUNCTION_TYPE.matcher(type).matches()
                    && event.getValue().path("Type").asString("").equals("DynamoDB")) {
                add(
                        id + "." + event.getKey(),
                        resource,
                        event.getValue().path("Properties"),
                        Optional.of(id));
                hasTrigger = true;
            }
        }
        return hasTrigger;
    }

    /**
     * Adds a trigger, or reports why it is skipped.
     *
     * @param owner the function that has the trigger as an event
     */
    private void add(String id, JsonNode resource, JsonNode properties, Optional<String> owner) {
        String origin = file + ": " + DisplayText.text(id);
        Consumer<String> warnings = note -> report.accept(origin + ": " + note);
        try {
            if (!intrinsics.isEnabled(resource, "trigger", warnings)) {
                return;
            }
            Optional<String> table = table(properties.path(owner.isPresent() ? "Stream" : SOURCE));
            if (table.isEmpty()) {
                warnings.accept("the trigger is left out: its source is no table of the seed");
                return;
            }
            String function =
                    owner.isPresent()
                            ? nameOf(owner.get(), FUNCTION)
                            : function(properties.path(FUNCTION));
            ObjectNode members = Template.retainKnown(TRIGGER_MEMBERS, properties, "", warnings);
            members.remove(List.of(SOURCE, "Stream", FUNCTION));
            JsonNode destination = members.at("/DestinationConfig/OnFailure/Destination");
            Optional<String> queue = queue(destination);
            if (members.has("DestinationConfig")
                    && !textOrEmpty(destination).matches("arn:[^:]*:s3:.*")) {
                members.remove("DestinationConfig");
                if (queue.isEmpty()) {
                    warnings.accept(
                            "DestinationConfig is left out: it is not the ARN of a bucket or a queue");
                }
            }
            if (intrinsics.resolve(members, warnings) instanceof ObjectNode resolved) {
                Template.restoreTypes(resolved);
                found.add(new TriggerDefinition(origin, table.get(), function, resolved, queue));
            }
        } catch (UnresolvedException | SeedException e) {
            warnings.accept("the trigger is left out: " + e.getMessage());
        }
    }

    private Optional<String> table(JsonNode source) throws UnresolvedException, SeedException {
        Optional<String> id = resourceIn(source);
        return id.isEmpty()
                ? TriggerDefinition.tableOf(text(source))
                : tables.stream()
                        .filter(table -> table.alias().equals(id))
                        .map(TableDefinition::name)
                        .findFirst();
    }

    private String function(JsonNode value) throws UnresolvedException, SeedException {
        Optional<String> id =
                resourceIn(value)
                        .filter(it ->
                                FUNCTION_TYPE
                                        .matcher(resources.path(it).path("Type").asString(""))
                                        .matches());
        return id.isPresent() ? nameOf(id.get(), FUNCTION) : text(value);
    }

    /**
     * Returns a resource's name, or else its logical ID, by which SAM's tools invoke a function.
     */
    private String nameOf(String id, String property) throws SeedException {
        String name = textOrEmpty(resources.path(id).path("Properties").path(property));
        return name.isEmpty() ? id : name;
    }

    /** Returns the ARN of a queue, or its name where only a deployment knows the rest. */
    private Optional<String> queue(JsonNode destination) throws SeedException {
        Optional<String> id =
                resourceIn(destination)
                        .filter(it ->
                                resources
                                        .path(it)
                                        .path("Type")
                                        .asString("")
                                        .equals("AWS::SQS::Queue"));
        if (id.isPresent()) {
            return Optional.of(nameOf(id.get(), "QueueName"));
        }
        String arn = textOrEmpty(destination);
        String pattern = destination.path("Fn::Sub").asString("");
        if (arn.isEmpty() && pattern.contains(":sqs:")) {
            String name =
                    textOrEmpty(
                            JsonNodeFactory.instance
                                    .objectNode()
                                    .put(
                                            "Fn::Sub",
                                            pattern.substring(pattern.lastIndexOf(':') + 1)));
            return Optional.of(name).filter(it -> it.matches("[\\w.-]+"));
        }
        return Optional.of(arn).filter(it -> it.matches("arn:[^:]*:sqs:.*"));
    }

    private String textOrEmpty(JsonNode value) throws SeedException {
        try {
            return text(value);
        } catch (UnresolvedException e) {
            return "";
        }
    }

    /**
     * Returns the resource that a value names by Ref, GetAtt or a Sub that holds only the
     * reference.
     */
    private Optional<String> resourceIn(JsonNode value) {
        JsonNode attribute = value.path("Fn::GetAtt");
        String named =
                value.path("Ref").asString("")
                        + (attribute.isArray() ? attribute.path(0) : attribute).asString("")
                        + value.path("Fn::Sub")
                                .asString("")
                                .replaceFirst("^\\$\\{([\\w.]+)}$", "$1");
        return Optional.of(named.split("\\.", 2)[0]).filter(resources::has);
    }

    private String text(JsonNode value) throws UnresolvedException, SeedException {
        JsonNode resolved = intrinsics.resolve(value, _ -> {});
        return resolved.isString() ? resolved.asString() : "";
    }
}
