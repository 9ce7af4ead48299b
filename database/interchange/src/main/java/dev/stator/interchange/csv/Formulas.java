package dev.stator.interchange.csv;

/**
 * Keeps text from being taken for a formula by a spreadsheet, which runs what begins with one of a
 * few characters. Such a cell gets an apostrophe before it, and so does one that begins with an
 * apostrophe; so the first one can be taken away again.
 */
final class Formulas {
    private static final String STARTS = "=+-@\t\r\n'\uFF1D\uFF0B\uFF0D\uFF20";

    private Formulas() {}

    static String escape(String cell) {
        return cell.isEmpty() || STARTS.indexOf(cell.charAt(0)) < 0 ? cell : "'" + cell;
    }

    /** Also keeps the beginning of a name from being taken for padding or a byte-order mark. */
    static String escapeName(String name) {
        return name.startsWith("\uFEFF") || (!name.isEmpty() && name.charAt(0) <= ' ')
                ? "'" + name
                : escape(name);
    }

    /** A null, in a column of whatever type. No text looks so: its apostrophe would be doubled. */
    static final String NULL = "'null";

    static String unescape(String cell) {
        return cell.startsWith("'") ? cell.substring(1) : cell;
    }
}
