package dev.stator.interchange.csv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The name and type of one column in a header.
 *
 * @param name empty for a column without a name
 * @param type null exactly where the style is {@link Style#PLAIN}
 */
record Heading(String name, @Nullable CellType type, Style style) {
    /** How a header spells a column, which also determines how its cells are written. */
    enum Style {
        /** {@code age}: spaces around cells mean nothing. */
        PLAIN,
        /**
         * {@code age:N}, of an export: cells are exact, see {@link Formulas} and {@link
         * ExactQuotes}.
         */
        EXPORT,
        /**
         * {@code age (N)}, of the earlier AWS console: cells are exact, and empty ones are missing.
         */
        CONSOLE
    }

    static Heading plain(String name) {
        return new Heading(name, null, Style.PLAIN);
    }

    /**
     * Reads a row as a header. Types count where a key column has one, since {@code size:M} and
     * {@code Force (N)} are also names.
     */
    static List<Heading> of(CsvRow row, List<String> keys) {
        for (Style style : List.of(Style.EXPORT, Style.CONSOLE)) {
            List<Heading> headings = as(style, row);
            boolean isTyped =
                    keys.isEmpty()
                            ? headings.stream().allMatch(each -> each.style == style)
                            : keys.stream().anyMatch(key -> isTypedIn(key, headings));
            if (isTyped) {
                return headings;
            }
        }
        return as(Style.PLAIN, row);
    }

    private static boolean isTypedIn(String key, List<Heading> headings) {
        return !headings.contains(plain(key))
                && headings.stream().anyMatch(each -> each.type != null && each.resembles(key));
    }

    /** Reads each cell in a style, or else as a plain name. */
    static List<Heading> as(Style style, CsvRow row) {
        List<Heading> headings = new ArrayList<>();
        for (int i = 0; i < row.cells().size(); i++) {
            String cell = CsvRow.text(row.cells().get(i));
            Optional<Heading> typed =
                    switch (style) {
                        case PLAIN -> Optional.empty();
                        case EXPORT -> exported(row.quoted().get(i) ? cell : cell.trim());
                        case CONSOLE -> ofConsole(cell.trim());
                    };
            headings.add(typed.orElseGet(() -> plain(cell.strip())));
        }
        return headings;
    }

    private static Optional<Heading> exported(String cell) {
        int colon = cell.lastIndexOf(':');
        return CellType.of(colon <= 0 ? "" : cell.substring(colon + 1).strip())
                .map(type ->
                        new Heading(
                                Formulas.unescape(cell.substring(0, colon)), type, Style.EXPORT));
    }

    private static Optional<Heading> ofConsole(String cell) {
        int open = cell.endsWith(")") ? cell.lastIndexOf(" (") : -1;
        return CellType.of(open <= 0 ? "" : cell.substring(open + 2, cell.length() - 1))
                .map(type -> new Heading(cell.substring(0, open), type, Style.CONSOLE));
    }

    /** Spreadsheets and databases change the case of names, and people add spaces. */
    boolean resembles(String key) {
        return name.equals(key) || name.strip().equalsIgnoreCase(key);
    }

    static boolean holdKeys(List<Heading> headings, List<String> keys) {
        return keys.stream()
                .allMatch(key -> headings.stream().anyMatch(each -> each.resembles(key)));
    }
}
