package dev.stator.model.admin;

import java.util.Optional;

/**
 * Writes and reads the lines of a node's diagnostics that describe its build. Diagnostics are the
 * only message in which the release of feature level 10 tells its highest level and its hold.
 */
public final class BuildLines {
    private static final String VERSION = "stator: ";
    private static final String COMMIT = "commit: ";
    private static final String HIGHEST = "highest feature level: ";
    private static final String CONFIGURED = "featureLevel: ";

    private BuildLines() {}

    public static String write(String version, String commit, int highestLevel) {
        return VERSION + version + "\n" + COMMIT + commit + "\n" + HIGHEST + highestLevel + "\n";
    }

    /** Returns empty if the lines name no version or no level. */
    public static Optional<NodeCall.Build> read(String versions, String settings, long inForce) {
        Optional<String> version = value(versions, VERSION);
        Optional<Long> highest = level(versions, HIGHEST);
        if (version.isEmpty() || highest.isEmpty()) {
            return Optional.empty();
        }
        long offered = Math.max(inForce, level(settings, CONFIGURED).orElse(highest.get()));
        return Optional.of(
                new NodeCall.Build(version.get(), value(versions, COMMIT), highest.get(), offered));
    }

    private static Optional<Long> level(String lines, String label) {
        return value(lines, label).filter(text -> text.matches("[0-9]{1,9}")).map(Long::valueOf);
    }

    private static Optional<String> value(String lines, String label) {
        return lines.lines()
                .filter(line -> line.startsWith(label))
                .map(line -> line.substring(label.length()).strip())
                .findFirst();
    }
}
