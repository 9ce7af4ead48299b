package dev.stator.server.config;

/**
 * Signals an invalid configuration. The message is one line for the operator, with the location,
 * the key, the value and what is allowed. It has no stack trace, because it is an expected outcome.
 */
public final class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ConfigException(String message) {
        super(message, null, false, false);
    }

    /** Quotes a URL without the parts that may hold a secret, also if it is malformed. */
    static String quotedUrl(String text) {
        return "'"
                + text.replaceFirst("(?s)^(\\w+://)?.*@", "$1...@")
                        .replaceFirst("(?s)\\?.*", "?...")
                + "'";
    }

    /** Returns the message, which is never null. */
    public String line() {
        return String.valueOf(getMessage());
    }
}
