package dev.stator.model.validation;

import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/** Suggests a known word for a misspelled one. */
public final class Misspelling {
    private static final int LENGTH_MAX = 100;

    /** One mistake is allowed in any word, and another for each so many letters. */
    private static final int LETTERS_PER_MISTAKE = 5;

    private static final int PREFIX_LENGTH_MIN = 3;

    private Misspelling() {}

    /**
     * The known word that is nearest, if one is near; case, dashes and underscores do not count.
     */
    public static Optional<String> nearest(String typed, Collection<String> known) {
        String word = plain(typed);
        if (word.length() < 2 || word.length() > LENGTH_MAX) {
            return Optional.empty();
        }
        int allowed = 1 + word.length() / LETTERS_PER_MISTAKE;
        Optional<String> nearest = Optional.empty();
        int least = allowed + 1;
        for (String each : known) {
            String other = plain(each);
            int distance = distance(word, other);
            if (word.length() >= PREFIX_LENGTH_MIN && other.startsWith(word)) {
                distance = Math.min(distance, allowed);
            }
            if (distance < least && other.length() > 1) {
                nearest = Optional.of(each);
                least = distance;
            }
        }
        return nearest;
    }

    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    /** Counts letters that are added, missing, wrong, or swapped with their neighbour. */
    private static int distance(String a, String b) {
        int[][] edits = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[a.length()][b.length()];
    }
}
