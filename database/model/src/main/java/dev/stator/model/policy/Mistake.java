package dev.stator.model.policy;

/**
 * Why a valid statement cannot mean what it says.
 *
 * @param place names the statement, and later also its policy
 * @param widens whether more is allowed than it was meant to be
 * @param value the very value of the document that is wrong
 */
public record Mistake(String place, String what, boolean widens, Object value) {
    private static final int LENGTH_MAX = 400;

    public Mistake in(String policy) {
        return new Mistake(printable(policy + ", " + place), what, widens, value);
    }

    /** Returns one line of printable ASCII, whatever the policy has. */
    public String line() {
        return "%s: %s; rights are %s for it"
                .formatted(place, printable(what), widens ? "wider" : "not wider");
    }

    private static String printable(String text) {
        return (text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text)
                .replaceAll("[^ -~]", "?");
    }
}
