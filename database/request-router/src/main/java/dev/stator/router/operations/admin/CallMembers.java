package dev.stator.router.operations.admin;

import dev.stator.model.error.ApiException;
import java.time.Instant;
import java.util.Optional;

/** Checks the members of calls, and gives values the form that they have in answers. */
final class CallMembers {
    private CallMembers() {}

    /** Refuses the call unless the condition holds. */
    static void require(boolean condition, String message) {
        if (!condition) {
            throw ApiException.validation(message);
        }
    }

    static int within(String member, int number, int min, int max) {
        require(number >= min && number <= max, member + " must be from " + min + " to " + max);
        return number;
    }

    static String bounded(String member, String text, int lengthMax) {
        require(text.length() <= lengthMax, member + " has more than " + lengthMax + " characters");
        return text;
    }

    static long group(String member, String text) {
        try {
            return Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw ApiException.validation(member + " must be the number of a partition");
        }
    }

    /** Returns the group after which a page begins; zero for the first page. */
    static long after(Optional<String> startAfter) {
        return group("StartAfter", startAfter.orElse("0"));
    }

    /** Returns empty for zero, which stands for never. */
    static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
