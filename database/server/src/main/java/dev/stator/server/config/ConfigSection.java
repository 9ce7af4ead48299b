package dev.stator.server.config;

import dev.stator.interchange.UserInput;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A mapping of the configuration file. Its errors name the file, the line and the key. */
final class ConfigSection {
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

    /**
     * Matches the placeholders of template tools. A random secret may contain any of these
     * characters, so a match needs a name in capitals, or brackets at both ends.
     */
    private static final Pattern UNEXPANDED =
            Pattern.compile(
                    UserInput.PLACEHOLDER
                            + "|.*\\$\\{([A-Z_][A-Z0-9_]+|[a-z]+_\\w+)([:?-].*)?}.*"
                            + "|#\\{[\\w.]+}#?|\\(\\([\\w./-]+\\)\\)|%env\\(.+\\)%|<path:.+>");

    private final YamlNode.Mapping mapping;
    private final String fileName;
    private final String path;

    ConfigSection(YamlNode.Mapping mapping, String fileName, String path) {
        this.mapping = mapping;
        this.fileName = fileName;
        this.path = path;
    }

    /**
     * Returns a key's parsed value, after expanding a variable. The parser rejects a text by
     * throwing a {@link ConfigException}.
     */
    <T> Optional<T> parsed(String key, Function<String, T> parse) {
        return verbatim(key, text -> parse.apply(expanded(text)));
    }

    /**
     * Replaces a whole {@code ${NAME}}, and refuses other placeholders. No error quotes a value.
     */
    static String expanded(String text) {
        // A tilde is null in YAML. The parser keeps it as text, because a directory in use may have
        // that name.
        if (text.equals("~")) {
            throw new ConfigException("has no value");
        }
        if (isPlaceholder(text.strip(), System.getenv().keySet())
                && !VARIABLE.matcher(text).matches()) {
            throw new ConfigException(
                    "has a placeholder that is not expanded; only a value that is exactly ${NAME} is replaced from the environment");
        }
        return fromEnvironment(text);
    }

    /**
     * Returns whether a text is a placeholder. A text like {@code $uper_secret} counts only if such
     * a variable is set.
     */
    static boolean isPlaceholder(String text, Set<String> variables) {
        return UNEXPANDED.matcher(text).matches()
                || (text.startsWith("$") && variables.contains(text.substring(1)));
    }

    /**
     * Returns the variable's value if the text is exactly {@code ${NAME}} and the variable is set.
     * Otherwise returns the text.
     */
    static String variableOrText(String text) {
        Matcher variable = VARIABLE.matcher(text);
        return variable.matches() ? System.getenv().getOrDefault(variable.group(1), text) : text;
    }

    static String fromEnvironment(String text) {
        Matcher variable = VARIABLE.matcher(text);
        if (!variable.matches()) {
            return text;
        }
        String value = System.getenv(variable.group(1));
        if (value == null || value.isEmpty() || value.matches("\\$[{(]\\w+[})]")) {
            throw new ConfigException(
                    "the environment variable %s is %s"
                            .formatted(
                                    variable.group(1),
                                    value == null ? "not set" : "empty, or a placeholder itself"));
        }
        return value;
    }

    /** Like {@link #parsed}, but expands no variable. */
    <T> Optional<T> verbatim(String key, Function<String, T> parse) {
        return scalar(key)
                .map(scalar -> {
                    try {
                        return parse.apply(scalar.text());
                    } catch (ConfigException e) {
                        throw refuse(key, scalar, e.line());
                    }
                });
    }

    /** Like {@link #parsed}, for a list of words or one text of comma-separated words. */
    <T> Optional<T> parsedWords(String key, Function<List<String>, T> parse) {
        YamlNode node = valueOf(key);
        if (!(node instanceof YamlNode.Sequence(List<YamlNode> elements, int _))) {
            return parsed(key, text -> parse.apply(List.of(text.split(",", -1))));
        }
        List<String> words = new ArrayList<>();
        for (YamlNode element : elements) {
            if (!(element instanceof YamlNode.Scalar(String text, int _))) {
                throw refuse(key, element, "expected a list of single values");
            }
            words.add(text);
        }
        if (words.isEmpty()) {
            throw refuse(key, node, "is empty");
        }
        try {
            return Optional.of(parse.apply(words.stream().map(ConfigSection::expanded).toList()));
        } catch (ConfigException e) {
            throw refuse(key, node, e.line());
        }
    }

    /** Resolves a path against the file's directory. */
    Path path(String text) {
        try {
            return Path.of(fileName).toAbsolutePath().resolveSibling(text).normalize();
        } catch (InvalidPathException e) {
            throw new ConfigException("'" + text + "' is not a path: " + e.getReason());
        }
    }

    static <T> T oneOf(String text, T[] choices, Function<T, String> word) {
        for (T choice : choices) {
            if (word.apply(choice).equals(text)) {
                return choice;
            }
        }
        String words = Stream.of(choices).map(word).collect(Collectors.joining(", "));
        throw new ConfigException("'%s' is not one of %s".formatted(text, words));
    }

    Optional<Boolean> bool(String key) {
        return parsed(
                key,
                text ->
                        switch (text) {
                            case "true", "True", "TRUE" -> true;
                            case "false", "False", "FALSE" -> false;
                            default ->
                                    throw new ConfigException(
                                            "'" + text + "' is not true or false");
                        });
    }

    /** Returns a nested mapping, or empty if the key is absent. */
    Optional<ConfigSection> section(String key) {
        YamlNode node = valueOf(key);
        if (node == null) {
            return Optional.empty();
        }
        if (!(node instanceof YamlNode.Mapping entries)) {
            throw refuse(key, node, "expected keys and values");
        }
        return Optional.of(new ConfigSection(entries, fileName, pathOf(key)));
    }

    /** Returns the elements of a sequence, or empty if the key is absent. */
    Optional<List<YamlNode>> elements(String key, int max) {
        YamlNode node = valueOf(key);
        if (node == null) {
            return Optional.empty();
        }
        if (!(node instanceof YamlNode.Sequence sequence)) {
            throw refuse(key, node, "expected a list");
        }
        if (sequence.elements().size() > max) {
            throw refuse(
                    key,
                    node,
                    sequence.elements().size() + " entries, at most " + max + " are allowed");
        }
        return Optional.of(sequence.elements());
    }

    /** Returns the mappings of a sequence, or none if the key is absent. */
    List<ConfigSection> sections(String key, int max) {
        List<ConfigSection> sections = new ArrayList<>();
        for (YamlNode element : elements(key, max).orElse(List.of())) {
            String elementPath = pathOf(key) + "[" + sections.size() + "]";
            if (!(element instanceof YamlNode.Mapping entries)) {
                throw new ConfigException(
                        location(element) + ": " + elementPath + ": expected keys and values");
            }
            sections.add(new ConfigSection(entries, fileName, elementPath));
        }
        return sections;
    }

    void refuseOtherKeys(List<String> known) {
        for (var entry : mapping.entries().entrySet()) {
            if (!known.contains(entry.getKey())) {
                throw new ConfigException(
                        "%s: %s: unknown key; known %s: %s"
                                .formatted(
                                        location(entry.getValue()),
                                        pathOf(entry.getKey()),
                                        path.isEmpty() ? "at the top level" : "in " + path,
                                        String.join(", ", known)));
            }
        }
    }

    boolean isEmptyList(String key) {
        return valueOf(key) instanceof YamlNode.Sequence list && list.elements().isEmpty();
    }

    List<String> keys() {
        return List.copyOf(mapping.entries().keySet());
    }

    boolean has(String key) {
        return mapping.entries().containsKey(key);
    }

    /** Returns an error that points at the key's value, or at the section if the key is absent. */
    ConfigException refuse(String key, String problem) {
        YamlNode node = mapping.entries().get(key);
        return refuse(key, node == null ? mapping : node, problem);
    }

    ConfigException refuse(String key, YamlNode node, String problem) {
        return new ConfigException(location(node) + ": " + pathOf(key) + ": " + problem);
    }

    ConfigException missing(String key) {
        return new ConfigException(location(mapping) + ": " + pathOf(key) + ": is missing");
    }

    private Optional<YamlNode.Scalar> scalar(String key) {
        YamlNode node = valueOf(key);
        if (node == null) {
            return Optional.empty();
        }
        if (!(node instanceof YamlNode.Scalar scalar)) {
            throw refuse(key, node, "expected a single value");
        }
        if (scalar.text().isEmpty()) {
            throw refuse(key, node, "has no value");
        }
        return Optional.of(scalar);
    }

    @Nullable YamlNode valueOf(String key) {
        return mapping.entries().get(key);
    }

    /** Returns the prefix of a key's errors: the file, the line and the key. */
    String locationOf(String key) {
        return location(Objects.requireNonNullElse(valueOf(key), mapping)) + ": " + pathOf(key);
    }

    String location(YamlNode node) {
        return fileName + ":" + node.line();
    }

    private String pathOf(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }
}
