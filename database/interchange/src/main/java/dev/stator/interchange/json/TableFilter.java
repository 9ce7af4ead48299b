package dev.stator.interchange.json;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Decides which rows of a file are read where the file names tables: those of the target, or all if
 * the file names one table only.
 */
final class TableFilter {
    private final String file;
    private final String target;
    private final JsonDocumentReader.TableFinder inFile;
    private final SequencedSet<String> skipped = new LinkedHashSet<>();
    private String chosen = "";
    private long skippedRows;

    TableFilter(String file, String target, JsonDocumentReader.TableFinder inFile) {
        this.file = file;
        this.target = target;
        this.inFile = inFile;
    }

    /** Whether the rows of a table are read. */
    boolean includes(String table) throws IOException {
        if (chosen.isEmpty()) {
            chosen = table.equals(target) ? target : choose(table);
        }
        if (table.equals(chosen)) {
            return true;
        }
        if (!chosen.equals(target)) {
            // This happens with a pipe, where only the beginning could be searched for table names.
            throw several(chosen + ", " + DisplayText.text(table));
        }
        if (skipped.size() < JsonDocumentReader.TABLES_MAX) {
            skipped.add(table);
        }
        return false;
    }

    private String choose(String first) throws IOException {
        SequencedSet<String> tables = inFile.find();
        if (tables.contains(target)) {
            return target;
        }
        if (tables.size() > 1) {
            throw several(DisplayText.names(tables));
        }
        return first;
    }

    private UnreadableFileException several(String names) {
        return new UnreadableFileException(
                file,
                new Diagnostic(
                        "rows for several tables: " + names,
                        "; import into one of these names, or give one file for each",
                        "; name the file after no table to load them all"));
    }

    void skipRow() {
        skippedRows++;
    }

    /** Reports the choice, after the last row. */
    void report(WarningSink warnings) {
        if (skippedRows > 0) {
            warnings.otherTables(
                    new Diagnostic(
                            "rows for several tables; those for %s are left out (%d)"
                                    .formatted(DisplayText.names(skipped), skippedRows),
                            ", --table chooses",
                            "; a file that is named after no table loads them all"));
        }
        if (!chosen.isEmpty() && !target.isEmpty() && !chosen.equals(target)) {
            warnings.accept(
                    "its rows are for the table "
                            + DisplayText.text(chosen)
                            + ", and go into "
                            + target);
        }
    }
}
