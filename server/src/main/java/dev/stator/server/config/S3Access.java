package dev.stator.server.config;

import java.util.Optional;

/**
 * How requests to an S3 server are signed and addressed, where that differs from the environment.
 *
 * @param profile of AWS's configuration files; it gives the credentials, and perhaps the region
 */
public record S3Access(
        Optional<String> profile, Optional<String> region, Optional<Addressing> addressing) {
    public static final S3Access NONE =
            new S3Access(Optional.empty(), Optional.empty(), Optional.empty());

    /** The part of the URL that names the bucket. */
    public enum Addressing {
        PATH,
        HOST;

        public static Addressing parse(String text) {
            return switch (text) {
                case "path" -> PATH;
                case "host" -> HOST;
                default -> throw new ConfigException("'" + text + "' is neither path nor host");
            };
        }
    }

    /** Reads the keys that begin with the subject. */
    static S3Access read(ConfigSection top, String subject) {
        return new S3Access(
                top.parsed(subject + "Profile", S3Access::name),
                top.parsed(subject + "Region", S3Access::name),
                top.parsed(subject + "Addressing", Addressing::parse));
    }

    /** Checks the name of a profile or a region. Other stores than Amazon's have any regions. */
    public static String name(String text) {
        if (!text.matches("\\p{Graph}{1,128}")) {
            throw new ConfigException(
                    "'" + text + "' is not a name of 1 to 128 ASCII characters without spaces");
        }
        return text;
    }

    /** Returns these settings, completed by those of the file. */
    public S3Access over(S3Access ofFile) {
        return new S3Access(
                profile.or(ofFile::profile),
                region.or(ofFile::region),
                addressing.or(ofFile::addressing));
    }
}
