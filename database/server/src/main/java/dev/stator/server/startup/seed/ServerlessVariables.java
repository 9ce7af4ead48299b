package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Resolves the variables of a serverless.yml as the Serverless Framework does without options (its
 * guide, "Variables"). A variable is a list of alternatives, and the first that has a value counts.
 * A variable that has no value, or has one only in a deployment, becomes {@link
 * Intrinsics#unknown}.
 */
final class ServerlessVariables {
    private static final int DEPTH_MAX = 100;

    /** Bounds the resolved values and characters, which aliases and variables can multiply. */
    private static final long WORK_MAX = 4_000_000;

    private static final int VALUE_WORK = 8;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /**
     * Matches the start of a variable. CloudFormation's own variables, such as ${AWS::Region} and
     * ${Table.Arn}, do not match.
     */
    private static final Pattern START = Pattern.compile("\\$\\{\\s*[a-z][\\w.-]*+(\\(|:(?!:))");

    private static final Pattern SOURCE =
            Pattern.compile("(?s)([a-z][\\w.-]*+)(?:\\((.*?)\\))?\\s*+(?::(.*))?");
    private static final Pattern LITERAL = Pattern.compile("true|false|-?\\d+(\\.\\d+)?");
    private static final Map<String, String> DEFAULTS =
            Map.of("provider.stage", "dev", "provider.region", "us-east-1");

    private final String file;
    private final JsonNode root;
    private final ServerlessIncludes includes;
    private final Map<String, String> environment;
    private JsonNode stage = NODES.stringNode("dev");
    private long work;
    private int depth;

    ServerlessVariables(String file, JsonNode root, ServerlessIncludes includes)
            throws IOException, SeedException {
        this.file = file;
        this.root = root;
        this.includes = includes;
        environment = new HashMap<>(includes.dotEnv(".env"));
        stage = self("provider.stage");
        if (stage.isString()) {
            environment.putAll(includes.dotEnv(".env." + stage.asString()));
        }
    }

    /** Returns a copy of a value with the variables resolved at every depth. */
    JsonNode resolveDeep(JsonNode node) throws IOException, SeedException {
        enter();
        JsonNode value = resolveShallow(node);
        if (value.isObject() && Intrinsics.whyUnknown(value).isEmpty()) {
            ObjectNode members = NODES.objectNode();
            for (Map.Entry<String, JsonNode> member : value.properties()) {
                spend(member.getKey().length());
                members.set(member.getKey(), resolveDeep(member.getValue()));
            }
            value = members;
        } else if (value.isArray()) {
            ArrayNode elements = NODES.arrayNode();
            for (JsonNode element : value) {
                elements.add(resolveDeep(element));
            }
            value = elements;
        }
        depth--;
        return value;
    }

    /** Resolves a text. A list or map that it stands for may hold further variables. */
    JsonNode resolveShallow(JsonNode node) throws IOException, SeedException {
        spend(VALUE_WORK);
        return node.isString() ? interpolate(node.asString()) : node;
    }

    /**
     * Returns the value at a path, resolved like {@link #resolveShallow}; a missing node for none.
     */
    JsonNode at(JsonNode start, String path) throws IOException, SeedException {
        JsonNode value = resolveShallow(start);
        for (String name : path.isEmpty() ? new String[0] : path.split("\\.", -1)) {
            if (Intrinsics.whyUnknown(value).isPresent()) {
                break;
            }
            boolean isIndex = value.isArray() && name.matches("\\d{1,9}");
            value = resolveShallow(isIndex ? value.path(Integer.parseInt(name)) : value.path(name));
        }
        return value;
    }

    private JsonNode interpolate(String text) throws IOException, SeedException {
        spend(text.length());
        StringBuilder result = new StringBuilder();
        int done = 0;
        for (Matcher start = START.matcher(text); start.find(done); ) {
            List<String> alternatives = new ArrayList<>();
            int end = split(text, start.start() + 2, alternatives);
            if (end < 0) {
                return Intrinsics.unknown(
                        "a brace or quote is not closed in " + DisplayText.text(text));
            }
            String variable = text.substring(start.start(), end);
            JsonNode value = firstOf(alternatives, variable);
            if (variable.length() == text.length() || Intrinsics.whyUnknown(value).isPresent()) {
                return value;
            }
            if (value.isContainer() || value.isNull()) {
                return Intrinsics.unknown(DisplayText.text(variable) + " is no text");
            }
            spend(value.asString().length());
            result.append(text, done, start.start()).append(value.asString());
            done = end;
        }
        return NODES.stringNode(done == 0 ? text : result + text.substring(done));
    }

    /**
     * Collects the alternatives of a variable, and returns the index after it; -1 if it is not
     * closed.
     */
    private static int split(String text, int from, List<String> alternatives) {
        int nesting = 0;
        int begin = from;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\'' || c == '"') {
                i = text.indexOf(c, i + 1);
                if (i < 0) {
                    break;
                }
            } else if (nesting == 0 && (c == ',' || c == '}')) {
                alternatives.add(text.substring(begin, i).strip());
                begin = i + 1;
                if (c == '}') {
                    return begin;
                }
            } else if (c == '{' || c == '(') {
                nesting++;
            } else if (c == '}' || c == ')') {
                nesting--;
            }
        }
        return -1;
    }

    private JsonNode firstOf(List<String> alternatives, String variable)
            throws IOException, SeedException {
        enter();
        try {
            for (String alternative : alternatives) {
                JsonNode value = valueOf(alternative);
                if (alternative.equals("null") || !(value.isMissingNode() || value.isNull())) {
                    return value;
                }
            }
            return Intrinsics.unknown(DisplayText.text(variable) + " has no value");
        } finally {
            depth--;
        }
    }

    private JsonNode valueOf(String alternative) throws IOException, SeedException {
        spend(VALUE_WORK);
        if (alternative.equals("null")) {
            return NODES.nullNode();
        }
        if (LITERAL.matcher(alternative).matches()) {
            return TemplateYaml.plain(alternative);
        }
        if (alternative.startsWith("${") || isQuoted(alternative)) {
            return argument(alternative);
        }
        Matcher source = SOURCE.matcher(alternative);
        if (!source.matches() || source.end(1) == alternative.length()) {
            return Intrinsics.unknown(DisplayText.text(alternative) + " is no variable");
        }
        JsonNode parameter = argument(Optional.ofNullable(source.group(2)).orElse(""));
        JsonNode address = argument(Optional.ofNullable(source.group(3)).orElse(""));
        for (JsonNode part : List.of(parameter, address)) {
            if (Intrinsics.whyUnknown(part).isPresent()) {
                return part;
            }
            if (part.isContainer() || part.isNull()) {
                return Intrinsics.unknown(
                        DisplayText.text(alternative) + " has a part that is no text");
            }
        }
        return lookUp(source.group(1), parameter.asString(), address.asString())
                .orElseGet(() ->
                        Intrinsics.unknown(
                                "only a deployment knows " + DisplayText.text(alternative)));
    }

    private JsonNode argument(String given) throws IOException, SeedException {
        String text = given.strip();
        return interpolate(isQuoted(text) ? text.substring(1, text.length() - 1) : text);
    }

    private static boolean isQuoted(String text) {
        return text.matches("(?s)'.*'|\".*\"");
    }

    /**
     * Looks a variable up. Returns a missing node if the source has no value, and empty if only a
     * deployment can query the source.
     */
    private Optional<JsonNode> lookUp(String source, String parameter, String address)
            throws IOException, SeedException {
        return Optional.ofNullable(
                switch (source) {
                    case "self" -> self(address);
                    case "file" -> at(includes.read(parameter), address);
                    case "env" -> variable(address);
                    case "opt" -> NODES.missingNode();
                    case "param" -> parameter(address);
                    case "sls" -> address.equals("stage") ? stage : null;
                    case "aws" -> address.equals("region") ? self("provider.region") : null;
                    case "strToBool" ->
                            parameter.matches("(?i)true|false|1|0")
                                    ? NODES.booleanNode(parameter.matches("(?i)true|1"))
                                    : Intrinsics.unknown(
                                            DisplayText.text(parameter) + " is no boolean");
                    default -> null;
                });
    }

    private JsonNode self(String path) throws IOException, SeedException {
        if (path.equals("service") || path.equals("service.name")) {
            JsonNode service = at(root, "service");
            return service.isObject() ? at(service, "name") : service;
        }
        JsonNode value = at(root, path);
        String preset = DEFAULTS.get(path);
        return preset != null && (value.isMissingNode() || value.isNull())
                ? NODES.stringNode(preset)
                : value;
    }

    private JsonNode variable(String name) {
        String value = System.getenv().getOrDefault(name, environment.get(name));
        return value == null ? NODES.missingNode() : NODES.stringNode(value);
    }

    /**
     * Looks a parameter up. The framework's version 3 has them under params, and version 4 also
     * under stages.
     */
    private JsonNode parameter(String name) throws IOException, SeedException {
        if (stage.isObject()) {
            return stage;
        }
        for (String level : List.of(stage.asString(""), "default")) {
            for (String path : List.of("stages." + level + ".params", "params." + level)) {
                JsonNode all = at(root, path);
                JsonNode value =
                        Intrinsics.whyUnknown(all).isPresent()
                                ? all
                                : resolveShallow(all.path(name));
                if (!value.isMissingNode() && !value.isNull()) {
                    return value;
                }
            }
        }
        return NODES.missingNode();
    }

    private void enter() throws SeedException {
        if (++depth > DEPTH_MAX) {
            throw new SeedException(
                    "%s: a variable refers to itself, or values are nested deeper than %d levels"
                            .formatted(file, DEPTH_MAX));
        }
    }

    private void spend(long amount) throws SeedException {
        work += amount;
        if (work > WORK_MAX) {
            throw new SeedException(file + ": its resources expand to more than 4 MB");
        }
    }
}
