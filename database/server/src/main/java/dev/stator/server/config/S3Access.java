package dev.stator.server.config;

import java.util.Optional;

/**
 * How requests to an S3 server are signed and addressed, where that differs from the environment.
 *
 * @param profile a profile in AWS's configuration files; it gives the credentials, and perhaps the
 *     region
 */
public record S3Access(
        Optional<String> profile, Optional<String> region, Optional<Addressing> addressing) {
    public static final S3Access NONE =
            new S3Access(Optional.empty(), Optional.empty(), Optional.empty());

    /** The part of the URL that names the bucket. */
    public enum Addressing {
        PATH,
        HOST;

        static Addressing parse(String text) {
            return switch (text) {
                case "path" -> PATH;
                case "host" -> HOST;
                default -> throw new ConfigException("'" + text + "' is neither path nor host");
            };
        }
    }

    public static S3Access ofArchive(Settings settings) {
        return new S3Access(
                settings.get(Setting.ARCHIVE_PROFILE),
                settings.get(Setting.ARCHIVE_REGION),
                settings.get(Setting.ARCHIVE_ADDRESSING));
    }

    public static S3Access ofBuckets(Settings settings) {
        return new S3Access(
                settings.get(Setting.BUCKET_PROFILE),
                settings.get(Setting.BUCKET_REGION),
                settings.get(Setting.BUCKET_ADDRESSING));
    }

    /**
     * Checks the name of a profile or a region. Stores other than Amazon S3 may use any name for a
     * region.
     */
    static String name(String text) {
        if (!text.matches("\\p{Graph}{1,128}")) {
            throw new ConfigException(
                    "'" + text + "' is not a name of 1 to 128 ASCII characters without spaces");
        }
        return text;
    }
}
