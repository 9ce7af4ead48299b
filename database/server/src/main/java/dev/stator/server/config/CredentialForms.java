package dev.stator.server.config;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.function.Function;

/**
 * Parsers for the values of access keys, roles and issuers. Each throws a {@link ConfigException}
 * on invalid input.
 */
final class CredentialForms {
    private static final int ACCESS_KEY_LENGTH_MAX = 128;
    private static final int SECRET_LENGTH_MAX = 256;

    static final Function<String, String> ACCESS_KEY =
            visible("an access key id", ACCESS_KEY_LENGTH_MAX);
    static final Function<String, String> SECRET =
            visible("a secret access key", SECRET_LENGTH_MAX);

    private CredentialForms() {}

    static String account(String text) {
        if (!text.matches("[0-9]{12}")) {
            throw new ConfigException("'" + text + "' is not an account of 12 digits");
        }
        return text;
    }

    static Instant instant(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw new ConfigException("'" + text + "' is not a time such as 2030-12-31T23:59:59Z");
        }
    }

    /**
     * Returns a parser of visible ASCII text. Its error does not quote the value, which may be a
     * secret.
     */
    static Function<String, String> visible(String what, int lengthMax) {
        return text -> {
            if (text.length() > lengthMax || !text.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
                throw new ConfigException(
                        "is not %s of 1 to %d visible ASCII characters".formatted(what, lengthMax));
            }
            return text;
        };
    }
}
