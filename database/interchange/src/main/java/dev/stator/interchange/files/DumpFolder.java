package dev.stator.interchange.files;

import dev.stator.interchange.json.Documents;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the program dynamodump writes.
 *
 * <pre>
 * dump/TABLE/schema.json       the answer of DescribeTable
 *            data/0001.json    a page of a Scan; there is no such folder after --schemaOnly
 * </pre>
 */
final class DumpFolder {
    private static final String SCHEMA = "schema.json";

    private DumpFolder() {}

    /** Returns the table of a folder, or else those of the folders in it. */
    static List<DescribedTable> tables(Path folder) throws IOException {
        Optional<DescribedTable> own = table(folder);
        if (own.isPresent()) {
            return List.of(own.get());
        }
        List<DescribedTable> tables = new ArrayList<>();
        for (Path inside : Folders.entries(folder)) {
            table(inside).ifPresent(tables::add);
        }
        return tables;
    }

    private static Optional<DescribedTable> table(Path folder) throws IOException {
        Path schema = folder.resolve(SCHEMA);
        if (!Files.isRegularFile(schema)
                || !(Documents.member(Folders.document(schema), "Table")
                        instanceof AttributeValue.M table)
                || Documents.member(table, "KeySchema") == null) {
            return Optional.empty();
        }
        Path data = folder.resolve(ExportFolder.DATA);
        List<Path> files =
                new ArrayList<>(Folders.dataFiles(Files.isDirectory(data) ? data : folder));
        files.remove(schema);
        return Optional.of(
                new DescribedTable(Documents.text(table, "TableName"), table, schema, files));
    }
}
