package dev.stator.model.policy;

/**
 * A likely mistake in a valid statement, such as a misspelled action.
 *
 * @param location names the statement, and later also its policy
 * @param widens whether more is allowed than it was meant to be
 * @param value the object within the document that is wrong
 */
public record PolicyMistake(String location, String description, boolean widens, Object value) {
    private static final int LENGTH_MAX = 400;

    public PolicyMistake in(String policy) {
        return new PolicyMistake(printable(policy + ", " + location), description, widens, value);
    }

    /** Returns one line of printable ASCII, whatever the policy has. */
    public String line() {
        return "%s: %s; rights are %s for it"
                .formatted(location, printable(description), widens ? "wider" : "not wider");
    }

    private static String printable(String text) {
        return (text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text)
                .replaceAll("[^ -~]", "?");
    }
}
