package dev.stator.interchange.json;

import java.util.Locale;
import java.util.Optional;

/** The strings that DynamoDB accepts as booleans, ignoring case. */
public final class BooleanStrings {
    private BooleanStrings() {}

    public static Optional<Boolean> valueOf(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "1" -> Optional.of(true);
            case "false", "f", "no", "n", "0" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
