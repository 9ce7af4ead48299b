package dev.stator.model.partiql;

import java.util.Locale;

/**
 * A token of a statement.
 *
 * @param text the unquoted content of a string or quoted name; else the token as written
 */
record Token(Kind kind, String text, Position position) {
    enum Kind {
        /** A name without quotes, or a keyword. */
        WORD,
        /** A name in double quotes. */
        QUOTED_NAME,
        /** A text in single quotes. */
        STRING,
        /** An Ion literal, between backticks. */
        ION,
        /** A number without a sign. */
        NUMBER,
        SYMBOL,
        END
    }

    boolean isWord(String word) {
        return kind == Kind.WORD && text.equalsIgnoreCase(word);
    }

    String upper() {
        return text.toUpperCase(Locale.ROOT);
    }

    String withoutValue() {
        return switch (kind) {
            case STRING, ION, NUMBER -> "?";
            case WORD -> isWord("TRUE") || isWord("FALSE") || isWord("NULL") ? "?" : text;
            case QUOTED_NAME -> '"' + text.replace("\"", "\"\"") + '"';
            case SYMBOL, END -> text;
        };
    }

    boolean isSymbol(String symbol) {
        return kind == Kind.SYMBOL && text.equals(symbol);
    }

    /** Whether this can be the name of an attribute, table or index. */
    boolean isName() {
        return kind == Kind.QUOTED_NAME || (kind == Kind.WORD && !PartiqlKeywords.contains(text));
    }
}
