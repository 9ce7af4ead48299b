package dev.stator.server.config;

import dev.stator.interchange.UserInput;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The settings that name a directory which the server creates. Nearly every text is a valid path,
 * so one that was meant as something else would put the data on the wrong disk unnoticed.
 */
public enum DirectorySetting {
    DATA("", "[^.].*"),
    ARCHIVE(", or s3://BUCKET/PREFIX", "[0-9a-f-]{36}"),
    BUCKETS(", a URL such as http://10.0.0.9:9000, or s3:// for Amazon S3", "[^.].*");

    private static final Pattern SWITCH =
            Pattern.compile(
                    "(?i)on|off|yes|no|true|false|none|null|nil|undefined|(en|dis)abled?|-");

    /**
     * Matches a first path element with a colon, a Windows share, or a URL scheme that lacks its
     * colon.
     */
    private static final Pattern ADDRESS = Pattern.compile("(?i)([^/]*:|\\\\\\\\|(s3|https?)//).*");

    /**
     * Matches a host name. It is not applied to a data directory, which may be named after its
     * host. It skips bare domains, after which any directory may be named.
     */
    private static final Pattern HOST =
            Pattern.compile(
                    "(?i)(localhost|\\d+(\\.\\d+){3}|[\\w.-]+\\.([\\w-]+\\.(com|net|org|io)|internal|svc|cluster\\.local))(/.*)?");

    /** Matches a time, as in {@code run-$(date -Is)}, whose colons do not indicate an address. */
    private static final String TIME =
            "(\\d{4}-?\\d\\d-?\\d\\d.|(?<![^-_])\\d\\d:)\\d\\d:\\d\\d[\\d:.,+-]*";

    private final String otherForms;

    /**
     * Matches the name of an entry which shows that the directory is in use. In an archive that is
     * a cluster's UUID.
     */
    private final String inUsePattern;

    DirectorySetting(String otherForms, String inUsePattern) {
        this.otherForms = otherForms;
        this.inUsePattern = inUsePattern;
    }

    /** Reads the value of a flag. */
    public Path parse(String text) {
        return parse(text, Path::of);
    }

    /**
     * Reads a key. A directory in use keeps a name like {@code ${NAME}}, or its data would vanish.
     */
    <T> Optional<T> read(
            ConfigSection section,
            String key,
            BiFunction<String, Function<String, Path>, T> toLocation) {
        return section.verbatim(
                key,
                text ->
                        toLocation.apply(
                                text.startsWith("$") && isInUse(section.path(text))
                                        ? text
                                        : ConfigSection.fromEnvironment(text),
                                directory -> parse(directory, section::path)));
    }

    /**
     * Reads the key of a data directory. It is expanded and validated only if this process uses it,
     * because no other process knows its content and its environment.
     */
    static Optional<Path> readData(ConfigSection section, String key, boolean isUsed) {
        return isUsed
                ? DATA.read(section, key, (text, toPath) -> toPath.apply(text))
                : section.verbatim(key, section::path);
    }

    /**
     * Parses a directory. Rejects a text that was probably meant as something else, unless such a
     * directory is in use.
     */
    private Path parse(String text, Function<String, Path> toPath) {
        Path path = toPath.apply(text);
        String problem = problemOf(text);
        if (problem.isEmpty()) {
            return path;
        }
        if (!isInUse(path)) {
            throw new ConfigException(
                    "%s %s. Expected a directory such as /mnt/stator or ./NAME%s"
                            .formatted(ConfigException.quotedUrl(text), problem, otherForms));
        }
        LoggerFactory.getLogger(DirectorySetting.class)
                .warn(
                        "'{}' is taken for the local folder {}, because that already holds {}. Move it, and correct the setting",
                        text,
                        path.toAbsolutePath(),
                        this == ARCHIVE ? "an archive" : "data");
        return path;
    }

    private boolean isInUse(Path path) {
        String[] names = path.toFile().list((_, name) -> name.matches(inUsePattern));
        return names != null && names.length > 0;
    }

    private String problemOf(String text) {
        if (UserInput.isUnexpanded(text)) {
            return "has a placeholder or ~; in the file, only a value that is exactly ${NAME} is expanded";
        }
        if (SWITCH.matcher(text).matches()) {
            return "looks like a switch; leave the setting out for its default";
        }
        if (text.matches("['\"\\s].*")) {
            return "begins with a quote or a space";
        }
        boolean isWindowsPath = File.separatorChar == '\\' && Path.of(text).isAbsolute();
        boolean isShare =
                text.startsWith("//") && !Files.exists(Path.of("/", text.split("/+", -1)[1]));
        boolean isAddress =
                ADDRESS.matcher(text.replaceAll(TIME, "0")).matches()
                        || (this != DATA && HOST.matcher(text).matches());
        return !isWindowsPath && (isShare || isAddress)
                ? "looks like an address; a network share must be mounted"
                : "";
    }
}
