package dev.stator.interchange.csv;

import dev.stator.interchange.Notes;
import dev.stator.interchange.Remark;
import java.util.function.Supplier;

/** Counts the rows that have one peculiarity, and names the first of them. */
final class Tally {
    private static final int NAMED_MAX = 5;

    private final Remark kind;
    private final Notes notes;
    private long count;

    /**
     * @param kind completes "N rows in all"
     */
    Tally(Remark kind, Notes notes) {
        this.kind = kind;
        this.notes = notes;
    }

    void add(CsvRow row, Supplier<Remark> what) {
        count++;
        if (count <= NAMED_MAX) {
            notes.remark(what.get().after("line " + row.line() + " "));
        }
    }

    /** Reports the count, after the last row. */
    void finish() {
        if (count > NAMED_MAX) {
            notes.remark(kind.after(count + " rows in all "));
        }
        count = 0;
    }
}
