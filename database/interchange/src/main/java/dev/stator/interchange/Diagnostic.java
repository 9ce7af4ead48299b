package dev.stator.interchange;

/**
 * A warning or error about a file, with advice for two kinds of users. Each advice continues the
 * text of the fact.
 *
 * @param flagAdvice names flags of {@code stator import}
 * @param fileAdvice says what to change in the file, for a seed, which has no flags
 */
public record Diagnostic(String fact, String flagAdvice, String fileAdvice) {
    public static Diagnostic of(String fact) {
        return new Diagnostic(fact, "", "");
    }

    /**
     * Advises to give a column a type.
     *
     * @param effect what that does, such as "keeps the text"
     */
    public static Diagnostic ofType(String fact, String column, String type, String effect) {
        return new Diagnostic(
                fact,
                "; " + DisplayText.flag("--types", column, type) + " " + effect,
                "; "
                        + DisplayText.flag("the heading", column, type)
                        + ", with a type in the key's heading too, "
                        + effect);
    }

    public Diagnostic withPrefix(String prefix) {
        return new Diagnostic(prefix + fact, flagAdvice, fileAdvice);
    }

    public String withFlags() {
        return fact + flagAdvice;
    }

    public String withoutFlags() {
        return fact + fileAdvice;
    }
}
