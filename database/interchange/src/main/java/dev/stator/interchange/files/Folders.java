package dev.stator.interchange.files;

import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.json.Documents;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The entries of folders, and the small documents that describe them. */
final class Folders {
    /**
     * Matches files without items: editors' backups, documentation, and the markers that jobs leave
     * beside their data.
     */
    private static final Pattern NO_DATA =
            Pattern.compile(
                    ".*(~|\\.(bak|old|orig|tmp|swp|part|md|md5|crc|checksum))|#.*#|~\\$.*"
                            + "|readme(\\.txt)?|thumbs\\.db|desktop\\.ini|_success|_started"
                            + "|manifest|manifest-summary\\.json|stator-import-.*\\.state",
                    Pattern.CASE_INSENSITIVE);

    private Folders() {}

    /** Returns what is in a folder and not hidden, by name. */
    static List<Path> entries(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> !name(entry).startsWith(".")).sorted().toList();
        }
    }

    /** Returns the files of a folder whose names allow that they hold items. */
    static List<Path> dataFiles(Path folder) throws IOException {
        return entries(folder).stream()
                .filter(file -> Files.isRegularFile(file) && !NO_DATA.matcher(name(file)).matches())
                .toList();
    }

    static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Reads a manifest or a schema, which has at most {@link TextFile#HEAD_BYTES}. */
    static AttributeValue document(Path file) throws IOException {
        try (InputStream in = TextFile.open(file, null, bytes -> {})) {
            byte[] text = in.readNBytes(TextFile.HEAD_BYTES);
            if (in.read() >= 0) {
                throw new UnreadableFileException(file.toString(), "has more than 1 MB");
            }
            return Documents.read(text);
        } catch (Documents.MalformedException e) {
            throw new UnreadableFileException(file.toString(), String.valueOf(e.getMessage()));
        }
    }
}
