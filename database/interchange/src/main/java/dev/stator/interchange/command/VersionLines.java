package dev.stator.interchange.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/**
 * What {@code --version} prints.
 *
 * @param program a class in the program's own jar, whose manifest has the version
 */
public record VersionLines(String command, Class<?> program) implements IVersionProvider {
    /** The protocol's highest level, which the tools cannot see. A test keeps the two equal. */
    private static final int FEATURE_LEVEL = 11;

    /** The build writes the output of {@code bin/commit} to this file in each program's jar. */
    private static final String COMMIT = "/META-INF/stator-commit";

    public static String versionOf(Class<?> program) {
        return Objects.requireNonNullElse(
                program.getPackage().getImplementationVersion(), "(built from source)");
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            command + " " + versionOf(program),
            "commit " + commitOf(program),
            "feature level " + FEATURE_LEVEL
        };
    }

    public static String commitOf(Class<?> program) {
        try (InputStream file = program.getResourceAsStream(COMMIT)) {
            return file == null ? "unknown" : new String(file.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
