package dev.stator.server.startup.seed;

import dev.stator.interchange.DisplayText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Reads the files that a serverless.yml uses. All names are relative to its directory. */
final class ServerlessIncludes {
    private static final int FILES_MAX = 100;
    private static final int CHARS_MAX = 4 << 20;
    private static final Pattern ASSIGNMENT =
            Pattern.compile(
                    "\\s*(?:export\\s+)?([\\w.-]+)\\s*=\\s*+(?:\"([^\"]*)\"|'([^']*)'|([^#]*)).*");

    private final Path service;
    private final Map<Path, JsonNode> documents = new HashMap<>();
    private final Set<Path> used = new HashSet<>();
    private long chars;

    ServerlessIncludes(Path service) {
        this.service = service;
    }

    /** Returns the files that were read, as absolute and normalized paths. */
    Set<Path> used() {
        return used;
    }

    /**
     * Returns a file's content with its variables unresolved, or a missing node if there is no such
     * file.
     */
    JsonNode read(String name) throws IOException, SeedException {
        Optional<Path> file = find(name);
        if (file.isEmpty()) {
            return JsonNodeFactory.instance.missingNode();
        }
        if (!name.matches(".*\\.(json|ya?ml)")) {
            return Intrinsics.unknown(
                    "a seed includes only YAML and JSON, not " + DisplayText.text(name));
        }
        JsonNode document = documents.get(file.get());
        if (document == null) {
            document = DefinitionText.parse(file.get(), text(file.get()));
            documents.put(file.get(), document);
        }
        return document;
    }

    /**
     * Returns the variables that a file of lines NAME=VALUE sets; none if there is no such file.
     */
    Map<String, String> dotEnv(String name) throws IOException, SeedException {
        Map<String, String> variables = new HashMap<>();
        Optional<Path> file = find(name);
        for (String line : (file.isPresent() ? text(file.get()) : "").lines().toList()) {
            Matcher parts = ASSIGNMENT.matcher(line);
            if (parts.matches()) {
                String quoted = parts.group(2) == null ? parts.group(3) : parts.group(2);
                variables.put(parts.group(1), quoted == null ? parts.group(4).strip() : quoted);
            }
        }
        return variables;
    }

    private Optional<Path> find(String name) {
        try {
            return Optional.of(service.resolveSibling(name).normalize())
                    .filter(Files::isRegularFile);
        } catch (InvalidPathException _) {
            return Optional.empty();
        }
    }

    private String text(Path file) throws IOException, SeedException {
        used.add(file.toAbsolutePath().normalize());
        String text =
                DefinitionText.read(file)
                        .orElseThrow(() -> new SeedException(file + ": has more than 1 MiB"));
        chars += text.length();
        if (used.size() > FILES_MAX || chars > CHARS_MAX) {
            throw new SeedException(
                    service + ": includes more than " + FILES_MAX + " files or 4 MiB");
        }
        return text;
    }
}
