package dev.stator.interchange.json;

import dev.stator.interchange.Notes;
import dev.stator.interchange.Remark;
import dev.stator.interchange.Shown;
import dev.stator.interchange.UnreadableFileException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Decides which rows of a file are read where the file names tables: those of the target, or all if
 * the file names one table only.
 */
final class TableChoice {
    private final String file;
    private final String target;
    private final JsonDocumentReader.Tables inFile;
    private final SequencedSet<String> leftOut = new LinkedHashSet<>();
    private String chosen = "";
    private long rowsLeftOut;

    TableChoice(String file, String target, JsonDocumentReader.Tables inFile) {
        this.file = file;
        this.target = target;
        this.inFile = inFile;
    }

    /** Whether the rows of a table are read. */
    boolean takes(String table) throws IOException {
        if (chosen.isEmpty()) {
            chosen = table.equals(target) ? target : choose(table);
        }
        if (table.equals(chosen)) {
            return true;
        }
        if (!chosen.equals(target)) {
            // Of a pipe, only the beginning could be searched for names.
            throw several(chosen + ", " + Shown.text(table));
        }
        if (leftOut.size() < JsonDocumentReader.TABLES_MAX) {
            leftOut.add(table);
        }
        return false;
    }

    private String choose(String first) throws IOException {
        SequencedSet<String> tables = inFile.find();
        if (tables.contains(target)) {
            return target;
        }
        if (tables.size() > 1) {
            throw several(Shown.names(tables));
        }
        return first;
    }

    private UnreadableFileException several(String names) {
        return new UnreadableFileException(
                file,
                new Remark(
                        "rows for several tables: " + names,
                        "; import into one of these names, or give one file for each",
                        "; name the file after no table to load them all"));
    }

    void leaveOutRow() {
        rowsLeftOut++;
    }

    /** Reports the choice, after the last row. */
    void report(Notes notes) {
        if (rowsLeftOut > 0) {
            notes.otherTables(
                    new Remark(
                            "rows for several tables; those for %s are left out (%d)"
                                    .formatted(Shown.names(leftOut), rowsLeftOut),
                            ", --table chooses",
                            "; a file that is named after no table loads them all"));
        }
        if (!chosen.isEmpty() && !target.isEmpty() && !chosen.equals(target)) {
            notes.accept(
                    "its rows are for the table " + Shown.text(chosen) + ", and go into " + target);
        }
    }
}
