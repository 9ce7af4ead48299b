package dev.stator.interchange.csv;

import dev.stator.interchange.csv.CellType.BadCellException;
import dev.stator.interchange.json.TypedValues;
import dev.stator.model.AttributeValue;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Recognises the cells that the AWS console writes under a header without types: lists and maps in
 * the JSON of the API, sets as {@code {"a","b"}} or {@code {1,2}}, and {@code null}. An instance
 * collects what one column has of these.
 */
final class ConsoleCells {
    static final String NULL = "null";

    private long cells;
    private long nulls;
    private long booleans;
    private boolean hasTyped;
    private boolean hasLookAlike;
    private String plainJson = "";

    /** Returns what a cell stands for: one of the above, or else text. */
    static AttributeValue value(String cell) {
        return cell.equals(NULL)
                ? AttributeValue.Null.INSTANCE
                : collection(cell).orElseGet(() -> new AttributeValue.S(cell));
    }

    private static boolean isBracketed(String cell) {
        return (cell.startsWith("[") && cell.endsWith("]"))
                || (cell.startsWith("{") && cell.endsWith("}"));
    }

    private static Optional<AttributeValue> collection(String cell) {
        if (!isBracketed(cell)) {
            return Optional.empty();
        }
        Optional<AttributeValue> document = document(cell);
        try {
            if (document.isPresent()) {
                return members(document.get()).stream().allMatch(TypedValues::isTyped)
                        ? Optional.of(CellType.of(document.get()).read(cell))
                        : Optional.empty();
            }
            if (cell.startsWith("[")) {
                return Optional.empty();
            }
            boolean isOfText = cell.substring(1).stripLeading().startsWith("\"");
            return Optional.of((isOfText ? CellType.SS : CellType.NS).read(cell));
        } catch (BadCellException e) {
            return Optional.empty();
        }
    }

    private static Optional<AttributeValue> document(String cell) {
        try {
            return Optional.of(CellType.document(cell));
        } catch (BadCellException e) {
            return Optional.empty();
        }
    }

    static Collection<AttributeValue> members(AttributeValue document) {
        if (document instanceof AttributeValue.M(var entries)) {
            return entries.values();
        }
        return document instanceof AttributeValue.L(var elements) ? elements : List.of();
    }

    void add(String cell) {
        cells++;
        nulls += cell.equals(NULL) ? 1 : 0;
        booleans += cell.equals("true") || cell.equals("false") ? 1 : 0;
        if (hasTyped || !isBracketed(cell)) {
            return;
        }
        Optional<AttributeValue> value = collection(cell);
        if (value.isPresent()) {
            hasTyped = !members(value.get()).isEmpty();
            hasLookAlike = true;
        } else if (plainJson.isEmpty()) {
            plainJson = document(cell).map(AttributeValue::typeName).orElse("");
        }
    }

    /**
     * Whether a cell is a list or map in the JSON of the API, which hardly anything else writes.
     */
    boolean hasTyped() {
        return hasTyped;
    }

    /** Whether a cell is a set, or an empty list or map, which other programs write alike. */
    boolean hasLookAlike() {
        return hasLookAlike;
    }

    long nulls() {
        return nulls;
    }

    boolean areBooleansAndNulls() {
        return booleans > 0 && booleans + nulls == cells;
    }

    /** The type, L or M, of a cell that is JSON without types; empty if there is none. */
    String plainJson() {
        return plainJson;
    }
}
