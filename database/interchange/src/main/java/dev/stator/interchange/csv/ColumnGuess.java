package dev.stator.interchange.csv;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import java.util.Locale;
import java.util.Optional;

/**
 * Infers the type of a CSV column from all its cells.
 *
 * <p>A column becomes a number or a boolean only if every cell's text can be reproduced from its
 * value. So leading or trailing zeros, exponents, plus signs and more than 15 digits (which many
 * programs round) make it text.
 */
final class ColumnGuess {
    private static final int DIGITS_MAX = 15;
    private static final int THOUSAND_DIGITS = 3;
    private static final String AROUND_DIGITS = "+-\u2212.,eE()%" + DecimalMark.BETWEEN_THOUSANDS;

    private static final Diagnostic NOTHING = Diagnostic.of("");

    private final String name;
    private final char separator;
    private long cells;
    private long numeric;
    private long nulls;
    private boolean fitsPoint = true;
    private boolean fitsComma;

    /** Records whether a comma occurs, and whether every one could be a thousands separator. */
    private final MarkUsage commas = new MarkUsage(',');

    private final MarkUsage points = new MarkUsage('.');

    private boolean fitsBoolean = true;
    private String trueStyle = "";
    private Diagnostic pointMismatch = NOTHING;
    private Diagnostic commaMismatch = NOTHING;

    /**
     * @param separator the cell separator; with a semicolon, the decimal mark may be a point or a
     *     comma
     */
    ColumnGuess(String name, char separator) {
        this.name = name;
        this.separator = separator;
        fitsComma = separator != ',';
    }

    private static final class MarkUsage {
        private final char mark;
        private boolean seen;
        private boolean thousands = true;

        MarkUsage(char mark) {
            this.mark = mark;
        }

        void observe(String cell) {
            int at = cell.indexOf(mark);
            if (at >= 0) {
                seen = true;
                int before = at - (cell.startsWith("-") ? 1 : 0);
                thousands &=
                        cell.length() - at - 1 == THOUSAND_DIGITS
                                && before <= THOUSAND_DIGITS
                                && cell.charAt(Math.max(0, at - 1)) != '0';
            }
        }

        boolean isAmbiguous() {
            return seen && thousands;
        }
    }

    void add(String cell, long line) {
        cells++;
        nulls += cell.equals(ConsoleCells.NULL) ? 1 : 0;
        observeNumber(cell, line);
        if (fitsBoolean) {
            String lower = cell.toLowerCase(Locale.ROOT);
            String style = styleOf(cell);
            fitsBoolean =
                    (lower.equals("true") || lower.equals("false"))
                            && (trueStyle.isEmpty() || trueStyle.equals(style));
            trueStyle = style;
        }
    }

    private void observeNumber(String cell, long line) {
        boolean pointed = isNumber(cell, '.');
        fitsPoint &= pointed;
        points.observe(cell);
        if (fitsComma) {
            fitsComma = isNumber(cell, ',');
            commas.observe(cell);
            commaMismatch = fitsComma ? NOTHING : whyNotNumber(cell, line);
        }
        if (looksNumeric(cell)) {
            numeric++;
        }
        if (pointMismatch.fact().isEmpty() && !pointed) {
            pointMismatch = whyNotNumber(cell, line);
        }
    }

    private Diagnostic whyNotNumber(String cell, long line) {
        String cellAndLine = "\"" + DisplayText.text(cell) + "\" in line " + line;
        if (cell.equals(ConsoleCells.NULL)) {
            return new Diagnostic(
                    cellAndLine + " is no number",
                    "; "
                            + DisplayText.flag("--types", name, "N")
                            + " imports numbers and nulls from the column",
                    "; "
                            + DisplayText.flag("the heading", name, "N")
                            + ", with a type in the key's heading too and 'null for null, imports numbers and nulls");
        }
        return DecimalMark.isNumber(cell)
                ? Diagnostic.ofType(
                        cellAndLine + " would change if it were stored as a number",
                        name,
                        "N",
                        "imports it as numbers")
                : Diagnostic.ofType(
                        cellAndLine + " is no number", name, "N", "refuses such rows only");
    }

    /** Returns the cell's letter case: lower, upper or capitalized. */
    private static String styleOf(String cell) {
        if (cell.equals(cell.toLowerCase(Locale.ROOT))) {
            return "lower";
        }
        return cell.equals(cell.toUpperCase(Locale.ROOT)) ? "upper" : "capital";
    }

    /** Returns whether the cell is a number in canonical form, which formatting would reproduce. */
    static boolean isNumber(String cell, char mark) {
        int length = cell.length();
        int first = cell.startsWith("-") ? 1 : 0;
        int digits = 0;
        int markAt = -1;
        boolean nonZero = false;
        for (int i = first; i < length; i++) {
            char c = cell.charAt(i);
            if (c == mark && markAt < 0 && i > first) {
                markAt = i;
            } else if (c >= '0' && c <= '9') {
                digits++;
                nonZero |= c != '0';
            } else {
                return false;
            }
        }
        int integerEnd = markAt < 0 ? length : markAt;
        boolean hasLeadingZero = cell.startsWith("0", first) && integerEnd - first > 1;
        boolean hasTrailingZero = markAt >= 0 && (markAt == length - 1 || cell.endsWith("0"));
        return digits > 0
                && digits <= DIGITS_MAX
                && !hasLeadingZero
                && !hasTrailingZero
                && (nonZero || first == 0);
    }

    /** Whether a person would take it for a number. */
    private static boolean looksNumeric(String cell) {
        int digits = 0;
        for (int i = 0; i < cell.length(); i++) {
            char c = cell.charAt(i);
            if (c >= '0' && c <= '9') {
                digits++;
            } else if ((AROUND_DIGITS.indexOf(c) < 0
                            && Character.getType(c) != Character.CURRENCY_SYMBOL)
                    || (c == '-' && digits > 0)) {
                return false;
            }
        }
        return digits > 0;
    }

    CellType type() {
        if (cells == 0) {
            return CellType.S;
        }
        if ((fitsPoint && !isAmbiguous()) || hasDecimalComma()) {
            return CellType.N;
        }
        return fitsBoolean ? CellType.BOOL : CellType.S;
    }

    /** Whether its numbers are written with a comma. */
    boolean hasDecimalComma() {
        return fitsComma && commas.seen && !commas.thousands;
    }

    /**
     * Returns whether the mark in a number like 1.234 could separate either thousands or decimals.
     */
    private boolean isAmbiguous() {
        return (fitsComma && commas.isAmbiguous())
                || (fitsPoint && separator == ';' && points.isAmbiguous());
    }

    /** Returns why a column that looks numeric is read as text; empty for other columns. */
    Optional<Diagnostic> warning() {
        boolean isMostlyNumeric = type() == CellType.S && 2 * numeric > cells - nulls;
        if (isAmbiguous()) {
            Diagnostic typed =
                    Diagnostic.ofType(
                            DisplayText.text(name)
                                    + ": text, since its comma or point may separate thousands or decimals",
                            name,
                            "N",
                            "imports it as numbers");
            return Optional.of(
                    new Diagnostic(
                            typed.fact(),
                            typed.flagAdvice() + ", with --decimal-comma if that is what it is",
                            typed.fileAdvice() + " once they are written like 1234.56"));
        }
        Diagnostic cause =
                commas.seen && !commaMismatch.fact().isEmpty() ? commaMismatch : pointMismatch;
        return isMostlyNumeric
                ? Optional.of(cause.withPrefix(DisplayText.text(name) + ": text, since "))
                : Optional.empty();
    }
}
