package dev.stator.interchange.csv;

/**
 * Escapes cells that a spreadsheet would run as formulas, by prefixing an apostrophe. A cell that
 * begins with an apostrophe gets one too, so the escaping is reversible.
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

    /**
     * The cell for a null, in a column of any type. No text collides with it, since its apostrophe
     * would be doubled.
     */
    static final String NULL = "'null";

    static String unescape(String cell) {
        return cell.startsWith("'") ? cell.substring(1) : cell;
    }
}
