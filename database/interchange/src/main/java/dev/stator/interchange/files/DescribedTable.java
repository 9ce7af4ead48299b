package dev.stator.interchange.files;

import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.WorkbenchModel;
import dev.stator.interchange.text.LookaheadBuffer;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A table whose definition comes with its items.
 *
 * @param definition a document: a CreateTable request for a NoSQL Workbench model, and the member
 *     {@code Table} of a DescribeTable answer for a dynamodump folder
 * @param source the file that has the definition
 * @param files hold its items; {@link ItemFile} reads them with the table's name as the target
 */
public record DescribedTable(
        String name, AttributeValue.M definition, Path source, List<Path> files) {
    /**
     * Returns the tables of a NoSQL Workbench model, of a table's folder in a dynamodump, or of a
     * folder of those. Returns none for anything else.
     */
    public static List<DescribedTable> in(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return DumpFolder.tables(path);
        }
        List<DescribedTable> tables = new ArrayList<>();
        try (InputStream in = TextFile.open(path, null, bytes -> {})) {
            if (WorkbenchModel.isIn(TextFile.head(in, TextFile.HEAD_BYTES))) {
                byte[] text = in.readNBytes(LookaheadBuffer.RECORD_BYTES_MAX);
                for (AttributeValue.M request : WorkbenchModel.requests(text, path.toString())) {
                    String name = Documents.text(request, "TableName");
                    tables.add(new DescribedTable(name, request, path, List.of(path)));
                }
            }
        }
        return tables;
    }
}
