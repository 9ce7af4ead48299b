package dev.stator.interchange;

import java.util.Collection;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prepares the content of files for messages: short, on one line, and harmless in a shell. */
public final class DisplayText {
    private static final int CHARS_MAX = 80;
    private static final int NAMES_MAX = 20;

    /** With the characters that turn the direction of the text after them. */
    private static final Pattern CONTROL =
            Pattern.compile("[\\p{Cc}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}]");

    private static final Pattern PLAIN_WORD = Pattern.compile("[\\p{L}\\p{N}_:.,/@%+=-]+");

    private DisplayText() {}

    /** Returns the beginning of a text, with spaces for control characters. */
    public static String text(String text) {
        return text(text, CHARS_MAX);
    }

    /** Like {@link #text(String)}, with the given limit. Never splits a surrogate pair. */
    public static String text(String text, int charsMax) {
        String start = text;
        if (text.length() > charsMax) {
            boolean cutsPair = Character.isHighSurrogate(text.charAt(charsMax - 1));
            start = text.substring(0, cutsPair ? charsMax - 1 : charsMax) + "...";
        }
        return CONTROL.matcher(start).replaceAll(" ");
    }

    /** Returns the first names, and how many follow. */
    public static String names(Collection<String> names) {
        String first =
                names.stream()
                        .limit(NAMES_MAX)
                        .map(DisplayText::text)
                        .collect(Collectors.joining(", "));
        return names.size() > NAMES_MAX
                ? first + " and " + (names.size() - NAMES_MAX) + " more"
                : first;
    }

    /** Returns a flag that gives an attribute a type, as one would type it into a shell. */
    public static String flag(String flag, String attribute, String type) {
        String word = text(attribute) + ":" + type;
        return flag
                + " "
                + (PLAIN_WORD.matcher(word).matches()
                        ? word
                        : "'" + word.replace("'", "'\\''") + "'");
    }

    /** Returns a number with its noun, such as "1 row" or "2,000 rows". */
    public static String counted(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
