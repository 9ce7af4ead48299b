package dev.stator.interchange;

/**
 * What a reader says of a file, with advice for two kinds of users. Each advice continues the text
 * of the fact.
 *
 * @param byFlags names flags of {@code stator import}
 * @param byFile says what to change in the file, for a seed, which has no flags
 */
public record Remark(String fact, String byFlags, String byFile) {
    public static Remark of(String fact) {
        return new Remark(fact, "", "");
    }

    /**
     * Advises to give a column a type.
     *
     * @param effect what that does, such as "keeps the text"
     */
    public static Remark ofType(String fact, String column, String type, String effect) {
        return new Remark(
                fact,
                "; " + Shown.flag("--types", column, type) + " " + effect,
                "; "
                        + Shown.flag("the heading", column, type)
                        + ", with a type in the key's heading too, "
                        + effect);
    }

    public Remark after(String beginning) {
        return new Remark(beginning + fact, byFlags, byFile);
    }

    public String withFlags() {
        return fact + byFlags;
    }

    public String withoutFlags() {
        return fact + byFile;
    }
}
