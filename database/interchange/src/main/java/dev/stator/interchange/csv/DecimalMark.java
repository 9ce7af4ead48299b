package dev.stator.interchange.csv;

import dev.stator.interchange.Diagnostic;
import java.util.regex.Pattern;

/**
 * Finds out how the numbers of a column are written, from those that can be read in one way only:
 * {@code 3,5} and {@code 1.234,56} have a decimal comma, {@code 1,234.56} has a point, {@code
 * 1.234} may be either.
 */
final class DecimalMark {
    /** Spaces of all widths, and the apostrophes of Switzerland. They are never decimal marks. */
    static final String BETWEEN_THOUSANDS = " \u00A0\u202F\u2009'\u2019";

    /** No number is longer, and the patterns recurse for each group of digits. */
    private static final int GROUPED_CHARS_MAX = 200;

    private static final Pattern GROUP_MARK = Pattern.compile("[" + BETWEEN_THOUSANDS + "]");
    private static final Pattern GROUPED =
            Pattern.compile("[+-]?[1-9]\\d{0,2}(" + GROUP_MARK + "\\d{3})+([.,]\\d*)?");
    private static final Pattern EITHER = Pattern.compile("[+-]?[1-9]\\d{0,2}[.,]\\d{3}");
    private static final Pattern POINTS_BETWEEN_THOUSANDS =
            Pattern.compile("[+-]?[1-9]\\d{0,2}(\\.\\d{3})+(,\\d*)?");
    private static final Pattern COMMAS_BETWEEN_THOUSANDS =
            Pattern.compile("[+-]?[1-9]\\d{0,2}(,\\d{3})+(\\.\\d*)?");
    private static final Pattern WITH_COMMA = Pattern.compile("[+-]?\\d*,\\d*([eE][+-]?\\d+)?");
    private static final Pattern WITH_POINT = Pattern.compile("[+-]?\\d*\\.\\d*");

    private static final Pattern WITH_ONE_MARK =
            Pattern.compile("[+-]?(\\d+[.,]?\\d*|[.,]\\d+)([eE][+-]?\\d+)?");

    private final boolean givenComma;
    private boolean comma;
    private boolean point;
    private boolean isAmbiguous;

    /**
     * @param givenComma whether a number that can be read in both ways has a comma
     */
    DecimalMark(boolean givenComma) {
        this.givenComma = givenComma;
    }

    /** Whether a column of numbers takes a cell, with one mark or the other. */
    static boolean isNumber(String written) {
        if (written.length() > GROUPED_CHARS_MAX) {
            return false;
        }
        String cell = ungrouped(written);
        return WITH_ONE_MARK.matcher(cell).matches()
                || POINTS_BETWEEN_THOUSANDS.matcher(cell).matches()
                || COMMAS_BETWEEN_THOUSANDS.matcher(cell).matches();
    }

    /** Removes unambiguous thousands separators, and replaces a typographic minus. */
    private static String ungrouped(String written) {
        String cell = written.replace('\u2212', '-');
        for (int i = 0; i < cell.length(); i++) {
            if (BETWEEN_THOUSANDS.indexOf(cell.charAt(i)) >= 0) {
                return GROUPED.matcher(cell).matches()
                        ? GROUP_MARK.matcher(cell).replaceAll("")
                        : cell;
            }
        }
        return cell;
    }

    void add(String written) {
        if (written.length() > GROUPED_CHARS_MAX
                || (written.indexOf(',') < 0 && written.indexOf('.') < 0)) {
            return;
        }
        String cell = ungrouped(written);
        if (EITHER.matcher(cell).matches()) {
            isAmbiguous = true;
        } else {
            boolean points = POINTS_BETWEEN_THOUSANDS.matcher(cell).matches();
            boolean commas = COMMAS_BETWEEN_THOUSANDS.matcher(cell).matches();
            comma |= points || (!commas && WITH_COMMA.matcher(cell).matches());
            point |= commas || (!points && WITH_POINT.matcher(cell).matches());
        }
    }

    /**
     * Returns whether no cell or option decides if the mark in 1.234 separates thousands or
     * decimals.
     */
    boolean isAmbiguous() {
        return isAmbiguous && !comma && !point && !givenComma;
    }

    private boolean isComma() {
        return comma == point ? givenComma : comma;
    }

    /**
     * Rewrites a number with a decimal point and without thousands separators, as far as that is
     * unambiguous.
     */
    String normalize(String written) throws CellType.BadCellException {
        if (written.length() > GROUPED_CHARS_MAX) {
            return written;
        }
        String cell = ungrouped(written);
        if (cell.indexOf(',') < 0 && !isComma()) {
            return cell;
        }
        if (isComma()) {
            return POINTS_BETWEEN_THOUSANDS.matcher(cell).matches()
                    ? cell.replace(".", "").replace(',', '.')
                    : cell.replace(',', '.');
        }
        if (point && COMMAS_BETWEEN_THOUSANDS.matcher(cell).matches()) {
            return cell.replace(",", "");
        }
        // The rows that were seen may not have had a mark at all.
        if (!point && WITH_COMMA.matcher(cell).matches() && !EITHER.matcher(cell).matches()) {
            return cell.replace(',', '.');
        }
        throw new CellType.BadCellException(
                new Diagnostic(
                        "the comma may separate thousands or decimals: " + cell,
                        "; --decimal-comma if it is the decimal one",
                        "; write numbers like 1234.56"));
    }
}
