package dev.stator.protocol.throttling;

import java.util.Locale;
import java.util.Optional;

/** What happens to a request that exceeds a limit. The constants are in the order of strictness. */
public enum ThrottlingMode {
    /** No limit is examined. */
    OFF,

    /** The request is counted as throttled, and served. */
    REPORT,

    /** The request is refused, as DynamoDB refuses it. */
    PROVISIONED;

    /** Returns the name that flags, keys and tags use. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<ThrottlingMode> named(String word) {
        for (ThrottlingMode mode : values()) {
            if (mode.word().equals(word)) {
                return Optional.of(mode);
            }
        }
        return Optional.empty();
    }
}
