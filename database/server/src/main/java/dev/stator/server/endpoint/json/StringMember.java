package dev.stator.server.endpoint.json;

import org.jspecify.annotations.Nullable;

/**
 * The service model's constraints on a string.
 *
 * @param name the member's name in error messages
 * @param isName whether only the characters of table names are allowed
 */
record StringMember(String name, int minLength, int maxLength, boolean isName, LengthUnit unit) {
    /** What a length counts (observed on DynamoDB in 33 Regions, November 2026). */
    enum LengthUnit {
        CHARACTERS,
        UTF16_UNITS
    }

    private static final String NAME_PATTERN = "[a-zA-Z0-9_.-]+";

    StringMember(String name, int minLength, int maxLength, boolean isName) {
        this(name, minLength, maxLength, isName, LengthUnit.CHARACTERS);
    }

    /** Checks an optional top-level member. */
    void check(@Nullable String value, Violations violations) {
        checkAt(name, value, violations);
    }

    /** Checks a required value whose parent has the given path. */
    void checkRequired(String parent, @Nullable String value, Violations violations) {
        String path = parent + "." + name;
        if (value == null) {
            violations.addNull(path);
        } else {
            checkAt(path, value, violations);
        }
    }

    private void checkAt(String path, @Nullable String value, Violations violations) {
        if (value == null) {
            return;
        }
        checkLength(path, value, violations);
        checkText(path, value, violations);
    }

    /** Checks like {@link #check}, for members of which DynamoDB reports only one violation. */
    void checkOnce(String value, Violations violations) {
        if (isLengthSatisfiedBy(value)) {
            checkText(name, value, violations);
        } else {
            checkLength(name, value, violations);
        }
    }

    private void checkText(String path, String value, Violations violations) {
        if (isName && !isNameText(value)) {
            violations.add(
                    value, path, "Member must satisfy regular expression pattern: " + NAME_PATTERN);
        }
    }

    private void checkLength(String path, String value, Violations violations) {
        int chars = lengthOf(value);
        if (chars < minLength) {
            violations.add(
                    value, path, "Member must have length greater than or equal to " + minLength);
        }
        if (chars > maxLength) {
            violations.add(
                    value, path, "Member must have length less than or equal to " + maxLength);
        }
    }

    /** Checks the length of a member whose value DynamoDB does not show. */
    void checkUnquoted(String value, Violations violations) {
        if (!isLengthSatisfiedBy(value)) {
            violations.addUnquoted(
                    name,
                    lengthOf(value) < minLength
                            ? "Member must have length greater than or equal to " + minLength
                            : "Member must have length less than or equal to " + maxLength);
        }
    }

    boolean isSatisfiedBy(String value) {
        return isLengthSatisfiedBy(value) && (!isName || isNameText(value));
    }

    private boolean isLengthSatisfiedBy(String value) {
        int chars = lengthOf(value);
        return chars >= minLength && chars <= maxLength;
    }

    private int lengthOf(String value) {
        return switch (unit) {
            case CHARACTERS -> value.codePointCount(0, value.length());
            case UTF16_UNITS -> value.length();
        };
    }

    /** The constraint of map keys, as DynamoDB words it. */
    String asMapKeyConstraint() {
        return "Map keys must satisfy constraint: [Member must have length less than or equal to "
                + maxLength
                + ", Member must have length greater than or equal to "
                + minLength
                + ", Member must satisfy regular expression pattern: "
                + NAME_PATTERN
                + "]";
    }

    private static boolean isNameText(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean allowed =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || c == '_'
                            || c == '.'
                            || c == '-';
            if (!allowed) {
                return false;
            }
        }
        return !value.isEmpty();
    }
}
