package dev.stator.server.config;

import dev.stator.archive.objects.ObjectNames;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where the archive's objects are kept. */
public sealed interface ArchiveLocation {
    record Directory(Path path) implements ArchiveLocation {
        @Override
        public String toString() {
            return path.toString();
        }
    }

    /**
     * A bucket of S3, or of a store that speaks its API.
     *
     * @param prefix empty, or with a slash at its end
     */
    record Bucket(String name, String prefix) implements ArchiveLocation {
        private static final int PREFIX_LENGTH_MAX = 256;
        private static final Pattern FORM =
                Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])(?:/(.*?)/?)?");

        private static Bucket parse(String text) {
            Matcher form = FORM.matcher(text);
            if (!form.matches()) {
                throw new ConfigException(
                        "%s is neither a directory nor s3://BUCKET/PREFIX; a bucket's name has 3 to 63 of a-z, 0-9, . and -"
                                .formatted(ConfigException.quotedUrl(text)));
            }
            String prefix = form.group(2);
            if (prefix == null || prefix.isEmpty()) {
                return new Bucket(form.group(1), "");
            }
            if (prefix.length() > PREFIX_LENGTH_MAX || !ObjectNames.isValid(prefix)) {
                throw new ConfigException(
                        "'%s' is not a prefix of at most %d letters, digits, '.', '_' and '-', with single slashes between its parts"
                                .formatted(prefix, PREFIX_LENGTH_MAX));
            }
            return new Bucket(form.group(1), prefix + "/");
        }

        @Override
        public String toString() {
            return "s3://" + name + "/" + prefix;
        }
    }

    /**
     * Reads a directory or {@code s3://bucket/prefix}.
     *
     * @param toPath resolves a relative path
     */
    static ArchiveLocation parse(String text, Function<String, Path> toPath) {
        if (text.isBlank()) {
            throw new ConfigException("the archive needs a directory or s3://BUCKET/PREFIX");
        }
        return text.contains("://") || text.startsWith("s3:")
                ? Bucket.parse(text)
                : new Directory(toPath.apply(text));
    }
}
