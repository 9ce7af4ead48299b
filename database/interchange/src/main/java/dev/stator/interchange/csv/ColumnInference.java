package dev.stator.interchange.csv;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.csv.Heading.Style;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Examines the rows of a CSV file to decide how each column is parsed. */
final class ColumnInference {
    private static final Pattern ROW_NUMBER = Pattern.compile("0|[1-9]\\d{0,17}");

    private final CsvLayout layout;
    private final List<Evidence> columns = new ArrayList<>();
    private boolean isAllQuoted;
    private boolean isNumbered;
    private long lastNumber = -1;

    /**
     * @param known the type that the header or an option gives
     */
    private record Evidence(
            Heading heading,
            @Nullable CellType known,
            ColumnGuess guess,
            ConsoleCells console,
            DecimalMark decimalMark) {}

    ColumnInference(CsvLayout layout, CsvOptions options) {
        this.layout = layout;
        for (Heading heading : layout.headings()) {
            CellType given =
                    heading.name().isEmpty() ? CellType.S : options.types().get(heading.name());
            columns.add(
                    new Evidence(
                            heading,
                            heading.type() == null ? given : heading.type(),
                            new ColumnGuess(heading.name(), layout.dialect().separator()),
                            new ConsoleCells(),
                            new DecimalMark(options.decimalComma())));
        }
        CsvRow header = layout.header();
        isAllQuoted = header != null && header.isAllQuoted();
        isNumbered = columns.size() > 1 && layout.headings().getFirst().name().isEmpty();
    }

    /** Whether all rows have to be seen. If not, the first ones determine the decimal mark. */
    boolean needsAllRows() {
        return isNumbered
                || columns.stream()
                        .anyMatch(each ->
                                each.known == null
                                        || (each.known == CellType.N
                                                && each.heading.type() == null));
    }

    void add(CsvRow row) {
        if (row.isBroken() || layout.repeatsHeader(row)) {
            return;
        }
        isAllQuoted = isAllQuoted && row.isAllQuoted();
        if (isNumbered) {
            String cell = row.cells().getFirst();
            long number = ROW_NUMBER.matcher(cell).matches() ? Long.parseLong(cell) : -1;
            isNumbered = number > lastNumber;
            lastNumber = number;
        }
        for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
            Evidence column = columns.get(i);
            if (column.known == null) {
                String cell = CsvRow.text(row.cells().get(i).strip());
                if (!cell.isEmpty()) {
                    column.guess.add(cell, row.line());
                    column.console.add(cell);
                }
            } else if (column.known == CellType.N) {
                column.decimalMark.add(CsvRow.text(row.cells().get(i).strip()));
            }
        }
    }

    /** Whether the first column has no name and numbers the rows, as data frames are saved. */
    boolean isNumbered() {
        return isNumbered && lastNumber >= 0;
    }

    /** Returns the inferred columns. Call it after all rows were added. */
    List<Column> columns(WarningSink warnings) {
        if (isNumbered()) {
            warnings.accept("the first column has no name and counts the rows; it is left out");
        }
        boolean isOfConsole =
                isAllQuoted && columns.stream().anyMatch(each -> each.console.hasTyped());
        List<Column> decided = new ArrayList<>();
        for (Evidence each : columns) {
            decided.add(
                    each.known == null
                            ? guessed(each, isOfConsole, warnings)
                            : known(each, each.known, warnings));
        }
        return decided;
    }

    private Column known(Evidence column, CellType type, WarningSink warnings) {
        String name = column.heading.name();
        if (column.decimalMark.isAmbiguous() && layout.dialect().separator() == ';') {
            warnings.warn(
                    new Diagnostic(
                            DisplayText.text(name) + ": 1.234 is read as a decimal fraction",
                            "; --decimal-comma reads it as 1234",
                            "; write numbers like 1234.56"));
        }
        return new Column(
                name, type, type == CellType.N ? column.decimalMark : null, column.heading.style());
    }

    private Column guessed(Evidence column, boolean isOfConsole, WarningSink warnings) {
        String name = column.heading.name();
        Optional<Diagnostic> warning = column.guess.warning();
        if (column.guess.type() != CellType.S || warning.isPresent()) {
            warning.ifPresent(warnings::warn);
            DecimalMark decimalMark = column.guess.hasDecimalComma() ? new DecimalMark(true) : null;
            return new Column(name, column.guess.type(), decimalMark, Style.PLAIN);
        }
        ConsoleCells cells = column.console;
        String about = DisplayText.text(name) + ": ";
        Diagnostic keep =
                Diagnostic.ofType(", as the AWS console writes them", name, "S", "keeps the text");
        if (isAllQuoted && cells.areBooleansAndNulls()) {
            warnings.warn(keep.withPrefix(about + "booleans and nulls"));
            return new Column(name, CellType.BOOL, null, Style.PLAIN);
        }
        if (cells.hasTyped()
                || (isAllQuoted && cells.hasLookAlike())
                || (isOfConsole && cells.nulls() > 0)) {
            warnings.warn(keep.withPrefix(about + "lists, maps, sets or nulls"));
            return new Column(name, null, null, Style.PLAIN);
        }
        if (!cells.plainJson().isEmpty()) {
            warnings.warn(
                    Diagnostic.ofType(
                            about + "text that looks like JSON",
                            name,
                            cells.plainJson(),
                            "reads it as such"));
        } else if (isAllQuoted && cells.nulls() > 0) {
            warnings.accept(about + "text, also where a cell says null (" + cells.nulls() + ")");
        }
        return new Column(name, CellType.S, null, Style.PLAIN);
    }
}
