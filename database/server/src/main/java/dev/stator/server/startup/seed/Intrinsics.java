package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Evaluates the intrinsic functions of a CloudFormation template as far as the template alone
 * decides them: parameters have their defaults, and there is no stack. All scalars of a result are
 * text, and {@code AWS::NoValue} is left out of objects and arrays.
 */
final class Intrinsics {
    private static final int DEPTH_MAX = 100;

    /** Bounds the evaluated values and characters, which aliases and functions can multiply. */
    private static final long WORK_MAX = 4_000_000;

    private static final int VALUE_WORK = 8;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** A table has the same keys and indexes without these members. */
    private static final Pattern OPTIONAL_MEMBERS =
            Pattern.compile(
                    ".*(Specification|Throughput|Settings)|Table(Name|Class)|BillingMode|Tags"
                            + "|DeletionProtectionEnabled|ResourcePolicy|KMSMasterKeyId");

    /** A dynamic reference, or a variable of the Serverless Framework or one of its plugins. */
    private static final Pattern DYNAMIC =
            Pattern.compile(
                    "\\{\\{resolve:|#\\{AWS::|\\$\\{+\\s*((self|opt|env|sls|param|ssm|cf):|file\\()");

    private static final String UNKNOWN = "Fn::Unknown";

    private final String file;
    private final JsonNode template;
    private final Optional<String> region;
    private long work;

    /** Signals a value that only a deployment knows. */
    static final class UnresolvedException extends Exception {
        private static final long serialVersionUID = 1L;

        private UnresolvedException(String reason) {
            super(reason, null, false, false);
        }
    }

    Intrinsics(String file, JsonNode template) {
        this(file, template, Optional.empty());
    }

    /**
     * Creates an evaluator.
     *
     * @param region the value of {@code AWS::Region}
     */
    Intrinsics(String file, JsonNode template, Optional<String> region) {
        this.file = file;
        this.template = template;
        this.region = region;
    }

    /** Returns a marker that replaces an unresolvable value in a template. */
    static JsonNode unknown(String reason) {
        return NODES.objectNode().put(UNKNOWN, reason);
    }

    /** Returns the reason if the value is an {@link #unknown} marker. */
    static Optional<String> whyUnknown(JsonNode value) {
        return value.path(UNKNOWN).stringValueOpt();
    }

    /** Returns the first {@link #unknown} marker at any depth of a tree that shares no nodes. */
    static Optional<JsonNode> unknownIn(JsonNode tree) {
        return Optional.ofNullable(tree.findParent(UNKNOWN));
    }

    /**
     * Returns a copy of a value with all functions evaluated.
     *
     * @param warnings receives a message for each optional member that is omitted because it cannot
     *     be resolved
     */
    JsonNode resolve(JsonNode value, Consumer<String> warnings)
            throws UnresolvedException, SeedException {
        return new Evaluation(warnings).value(value);
    }

    /** Returns false if the resource's Condition is known to be false. */
    boolean isEnabled(JsonNode resource, String kind, Consumer<String> warnings)
            throws SeedException {
        try {
            if (resource.has("Condition")
                    && !new Evaluation(_ -> {}).condition(resource.path("Condition"))) {
                warnings.accept("the " + kind + " is left out: its Condition is false");
                return false;
            }
        } catch (UnresolvedException e) {
            warnings.accept("its Condition is taken for true: " + e.getMessage());
        }
        return true;
    }

    private void spend(long amount) throws SeedException {
        work += amount;
        if (work > WORK_MAX) {
            throw new SeedException(file + ": its tables expand to more than 4 MB");
        }
    }

    private final class Evaluation {
        private final Consumer<String> warnings;
        private int depth;

        Evaluation(Consumer<String> warnings) {
            this.warnings = warnings;
        }

        JsonNode value(JsonNode node) throws UnresolvedException, SeedException {
            spend(VALUE_WORK);
            if (depth == DEPTH_MAX) {
                throw new SeedException(
                        file
                                + ": refers to itself, or is nested deeper than "
                                + DEPTH_MAX
                                + " levels");
            }
            depth++;
            try {
                if (node.isObject()) {
                    return object(node);
                }
                if (node.isArray()) {
                    return array(node);
                }
                return node.isNull() || node.isMissingNode()
                        ? NODES.nullNode()
                        : string(node.asString(""));
            } finally {
                depth--;
            }
        }

        private JsonNode object(JsonNode node) throws UnresolvedException, SeedException {
            ObjectNode members = NODES.objectNode();
            for (Map.Entry<String, JsonNode> member : node.properties()) {
                String name = member.getKey();
                spend(name.length());
                if (node.size() == 1
                        && (name.startsWith("Fn::")
                                || name.equals("Ref")
                                || name.equals("Condition"))) {
                    return call(name, member.getValue());
                }
                try {
                    JsonNode value = value(member.getValue());
                    if (!value.isNull()) {
                        members.set(name, value);
                    }
                } catch (UnresolvedException e) {
                    if (!OPTIONAL_MEMBERS.matcher(name).matches()) {
                        throw e;
                    }
                    warnings.accept(DisplayText.text(name) + " is left out: " + e.getMessage());
                }
            }
            return members;
        }

        private JsonNode array(JsonNode node) throws UnresolvedException, SeedException {
            ArrayNode elements = NODES.arrayNode();
            for (JsonNode element : node) {
                JsonNode value = value(element);
                if (!value.isNull()) {
                    elements.add(value);
                }
            }
            return elements;
        }

        private JsonNode call(String function, JsonNode arguments)
                throws UnresolvedException, SeedException {
            JsonNode first = arguments.path(0);
            JsonNode second = arguments.path(1);
            return switch (function) {
                case "Ref" -> reference(text(arguments));
                case "Fn::Sub" -> substitute(arguments.isArray() ? first : arguments, second);
                case "Fn::Join" -> join(text(first), value(second));
                case "Fn::Split" -> split(text(first), text(second), part -> part);
                case "Fn::Select" -> found(function, value(second).path(value(first).asInt(-1)));
                case "Fn::FindInMap" -> lookUp(arguments);
                case "Fn::If" -> value(condition(first) ? second : arguments.path(2));
                case "Condition" -> booleanText(condition(arguments));
                case "Fn::Equals" -> booleanText(value(first).equals(value(second)));
                case "Fn::Not" -> booleanText(!text(first).equals("true"));
                case "Fn::And" -> booleanText(!texts(value(arguments)).contains("false"));
                case "Fn::Or" -> booleanText(texts(value(arguments)).contains("true"));
                case UNKNOWN -> throw new UnresolvedException(arguments.asString(""));
                default ->
                        throw new UnresolvedException(
                                "a seed cannot resolve " + DisplayText.text(function));
            };
        }

        boolean condition(JsonNode name) throws UnresolvedException, SeedException {
            JsonNode definition = template.path("Conditions").path(name.asString(""));
            if (definition.isMissingNode()) {
                throw new UnresolvedException(
                        "there is no condition " + DisplayText.text(name.asString("")));
            }
            return text(definition).equals("true");
        }

        private JsonNode reference(String name) throws UnresolvedException, SeedException {
            if (name.equals("AWS::NoValue")) {
                return NODES.nullNode();
            }
            if (name.equals("AWS::Region") && region.isPresent()) {
                return string(region.get());
            }
            JsonNode parameter = template.path("Parameters").path(name);
            String type = parameter.path("Type").asString("");
            // The default of a parameter from Systems Manager is a key there, and not the value.
            if (parameter.isMissingNode() || type.startsWith("AWS::SSM::Parameter::Value")) {
                throw new UnresolvedException("only a deployment knows " + DisplayText.text(name));
            }
            if (!parameter.hasNonNull("Default")) {
                throw new UnresolvedException(
                        "the parameter " + DisplayText.text(name) + " has no Default");
            }
            String text = text(parameter.path("Default"));
            return type.equals("CommaDelimitedList") || type.startsWith("List<")
                    ? split(",", text, String::strip)
                    : string(text);
        }

        private JsonNode substitute(JsonNode pattern, JsonNode variables)
                throws UnresolvedException, SeedException {
            String text = text(pattern);
            StringBuilder result = new StringBuilder();
            int done = 0;
            for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", done)) {
                int close = text.indexOf('}', open);
                if (close < 0) {
                    break;
                }
                String name = text.substring(open + 2, close);
                result.append(text, done, open);
                if (name.startsWith("!")) {
                    result.append("${").append(name.substring(1)).append('}');
                } else {
                    result.append(
                            text(variables.has(name) ? variables.path(name) : reference(name)));
                }
                done = close + 1;
            }
            return string(result.append(text, done, text.length()).toString());
        }

        private JsonNode join(String separator, JsonNode parts)
                throws UnresolvedException, SeedException {
            spend((long) separator.length() * parts.size());
            return string(String.join(separator, texts(parts)));
        }

        private JsonNode split(String separator, String text, UnaryOperator<String> trim)
                throws SeedException {
            ArrayNode parts = NODES.arrayNode();
            for (String part : text.split(Pattern.quote(separator), -1)) {
                spend(VALUE_WORK);
                parts.add(trim.apply(part));
            }
            return parts;
        }

        private JsonNode lookUp(JsonNode arguments) throws UnresolvedException, SeedException {
            JsonNode entry = template.path("Mappings");
            for (int level = 0; level < 3; level++) {
                entry = entry.path(text(arguments.path(level)));
            }
            return found(
                    "Fn::FindInMap",
                    entry.isMissingNode() ? arguments.path(3).path("DefaultValue") : entry);
        }

        private JsonNode found(String function, JsonNode result)
                throws UnresolvedException, SeedException {
            if (result.isMissingNode()) {
                throw new UnresolvedException(function + " finds nothing");
            }
            return value(result);
        }

        private String text(JsonNode node) throws UnresolvedException, SeedException {
            JsonNode value = value(node);
            if (!value.isString() && !value.isNull()) {
                throw new UnresolvedException("a function has a list or map where it takes text");
            }
            return value.isNull() ? "" : value.asString();
        }

        private JsonNode string(String text) throws UnresolvedException, SeedException {
            spend(text.length());
            if (DYNAMIC.matcher(text).find()) {
                throw new UnresolvedException("only a deployment knows " + DisplayText.text(text));
            }
            return NODES.stringNode(text);
        }
    }

    private static List<String> texts(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(element -> texts.add(element.asString("")));
        return texts;
    }

    private static JsonNode booleanText(boolean value) {
        return NODES.stringNode(Boolean.toString(value));
    }
}
