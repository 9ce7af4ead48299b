package dev.stator.server.endpoint.json;

import org.jspecify.annotations.Nullable;

/**
 * The service model's constraint on a number: an inclusive range.
 *
 * @param name the member's name in error messages
 */
record NumberMember(String name, long min, long max) {

    /** Checks an optional top-level member. */
    void check(@Nullable Integer value, Violations violations) {
        if (value != null) {
            checkAt(name, value, violations);
        }
    }

    /** Checks an optional member whose value DynamoDB omits from the message. */
    void checkUnquoted(@Nullable Integer value, Violations violations) {
        if (value != null && (value < min || value > max)) {
            violations.addUnquoted(
                    name,
                    value < min
                            ? "Member must have value greater than or equal to " + min
                            : "Member must have value less than or equal to " + max);
        }
    }

    /** Checks a required value whose parent has the given path. */
    void checkRequired(String parent, @Nullable Long value, Violations violations) {
        String path = parent + "." + name;
        if (value == null) {
            violations.addNull(path);
        } else {
            checkAt(path, value, violations);
        }
    }

    private void checkAt(String path, long value, Violations violations) {
        if (value < min) {
            violations.add(
                    Long.toString(value),
                    path,
                    "Member must have value greater than or equal to " + min);
        }
        if (value > max) {
            violations.add(
                    Long.toString(value),
                    path,
                    "Member must have value less than or equal to " + max);
        }
    }
}
