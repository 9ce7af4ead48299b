package dev.stator.server.startup.seed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the JSON or YAML of a file with definitions. */
final class DefinitionText {
    /** A longer file holds items. CloudFormation has the same limit for a template. */
    private static final int BYTES_MAX = 1 << 20;

    static final JsonMapper JSON = new JsonMapper();

    private DefinitionText() {}

    /** Returns the text of a file; empty if it is too long. */
    static Optional<String> read(Path file) throws IOException {
        try (InputStream in = TextFile.open(file, null, _ -> {})) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            return bytes.length > BYTES_MAX
                    ? Optional.empty()
                    : Optional.of(new String(bytes, UTF_8));
        }
    }

    /**
     * Parses a file, ignoring anything after the first JSON value. A file of many items can contain
     * a template's keywords too.
     */
    static JsonNode parse(Path file, String text) throws SeedException {
        try {
            return file.toString().endsWith(".json") || text.stripLeading().startsWith("{")
                    ? JSON.reader()
                            .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .readTree(text)
                    : TemplateYaml.read(text, file.toString());
        } catch (JacksonException e) {
            throw new SeedException(notJson(file, e));
        }
    }

    static String notJson(Path file, JacksonException e) {
        String line = e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
        return file + line + ": not JSON: " + e.getOriginalMessage();
    }
}
