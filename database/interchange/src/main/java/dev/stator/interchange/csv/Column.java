package dev.stator.interchange.csv;

import dev.stator.interchange.csv.CellType.BadCellException;
import dev.stator.interchange.csv.Heading.Style;
import dev.stator.model.AttributeValue;
import org.jspecify.annotations.Nullable;

/**
 * How the cells of a column become values.
 *
 * @param type null where each cell has its own type, see {@link ConsoleCells}
 * @param decimalMark null where numbers are written as the API has them
 */
record Column(
        String name, @Nullable CellType type, @Nullable DecimalMark decimalMark, Style style) {
    /** Returns whether an empty cell stands for a missing attribute rather than an empty value. */
    boolean omitsEmptyCell(boolean isQuoted) {
        // A spreadsheet may quote all cells, and only text and binaries can be empty.
        return style != Style.EXPORT || !isQuoted || (type != CellType.S && type != CellType.B);
    }

    AttributeValue read(String cell) throws BadCellException {
        if (type == null) {
            return ConsoleCells.value(cell);
        }
        boolean isNull =
                style == Style.EXPORT
                        ? cell.equals(Formulas.NULL)
                        : cell.equals(ConsoleCells.NULL)
                                && type != CellType.S
                                && type != CellType.B;
        if (isNull) {
            return AttributeValue.Null.INSTANCE;
        }
        String text = style == Style.EXPORT ? Formulas.unescape(cell) : cell;
        return type.read(decimalMark == null ? text : decimalMark.normalize(text.strip()));
    }
}
