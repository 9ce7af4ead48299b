package dev.stator.interchange.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.ItemRecord;
import dev.stator.interchange.RecordReader;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.csv.CsvOptions;
import dev.stator.interchange.json.Documents;
import dev.stator.interchange.json.JsonLinesReader;
import dev.stator.interchange.json.TypeOverrides;
import dev.stator.interchange.text.TextFile;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The folder of an export as DynamoDB writes it ("DynamoDB table export output format", developer
 * guide). The data files may have been decompressed, or moved beside the manifests.
 *
 * <pre>
 * AWSDynamoDB/EXPORT-ID/manifest-summary.json    what was exported, and how many items
 *                       manifest-files.json      a line for each data file: items and MD5
 *                       manifest-*.md5           the MD5 of each manifest; also *.checksum
 *                       data/NAME.json.gz        {"Item":{…}} on each line; or NAME.ion.gz
 * </pre>
 */
final class ExportFolder {
    static final String FILES_MANIFEST = "manifest-files.json";
    static final String SUMMARY_MANIFEST = "manifest-summary.json";
    static final String STARTED = "_started";
    static final String DATA = "data";
    static final List<String> CHECKSUM_ENDINGS = List.of(".md5", ".checksum");

    private static final int DEPTH_MAX = 6;
    private static final int CHECKSUM_BYTES_MAX = 1 << 10;
    private static final Diagnostic REMEDY =
            new Diagnostic(
                    "; copy the export again, or ",
                    "name its data files to import them unchecked",
                    "put its data files alone into the table's folder to load them unchecked");

    private final Path folder;

    private ExportFolder(Path folder) {
        this.folder = folder;
    }

    /** Finds the one export in or below a folder. */
    static Optional<ExportFolder> below(Path root) throws IOException {
        List<Path> folders = foldersWith(FILES_MANIFEST, root);
        folders = folders.isEmpty() ? foldersWith(SUMMARY_MANIFEST, root) : folders;
        if (folders.size() > 1) {
            throw new UnreadableFileException(
                    root.toString(),
                    "holds several exports; name one of "
                            + DisplayText.names(folders.stream().map(Folders::name).toList()));
        }
        if (folders.isEmpty() && !foldersWith(STARTED, root).isEmpty()) {
            throw new UnreadableFileException(
                    root.toString(),
                    REMEDY.withPrefix("an export without manifests, which is unfinished"));
        }
        return folders.stream().findFirst().map(ExportFolder::new);
    }

    private static List<Path> foldersWith(String name, Path root) throws IOException {
        // The dot leads into a root that is a symbolic link.
        try (Stream<Path> found =
                Files.find(
                        root.resolve("."), DEPTH_MAX, (path, attributes) -> path.endsWith(name))) {
            return found.map(file -> file.resolveSibling("").normalize()).sorted().toList();
        }
    }

    /** Returns the data files in the order of the manifest, after reading each to check it. */
    List<Path> checkedFiles(Consumer<String> warnings) throws IOException {
        Path manifest = folder.resolve(FILES_MANIFEST);
        Path summary = folder.resolve(SUMMARY_MANIFEST);
        checkManifest(manifest);
        checkManifest(summary);
        List<Path> files = new ArrayList<>();
        long items = 0;
        int decompressed = 0;
        for (AttributeValue entry :
                Files.exists(manifest) ? entries(manifest) : unlisted(warnings)) {
            String key = Documents.text(entry, "dataFileS3Key");
            Path file = find(key, manifest);
            String md5 = Documents.text(entry, "md5Checksum");
            if (!md5.isEmpty() && key.endsWith(".gz") && !isCompressed(file)) {
                decompressed++;
            } else if (!md5.isEmpty() && !matchesMd5(md5, file)) {
                throw damaged(file, "its MD5 checksum is not the one in " + manifest);
            }
            long count = count(file);
            checkCount(entry, count, file, manifest);
            items += count;
            files.add(file);
        }
        if (Files.exists(summary)) {
            checkCount(Folders.document(summary), items, folder, summary);
        } else if (files.isEmpty()) {
            throw damaged(manifest, "lists no data files");
        }
        if (decompressed > 0) {
            warnings.accept(
                    "%s: %d of %d data files are decompressed; their counts are checked, their checksums cannot be"
                            .formatted(folder, decompressed, files.size()));
        }
        return files;
    }

    private static List<AttributeValue> entries(Path manifest) throws IOException {
        List<AttributeValue> entries = new ArrayList<>();
        InputStream in = TextFile.open(manifest, null, bytes -> {});
        try (RecordReader lines =
                new JsonLinesReader(in, manifest.toString(), TypeOverrides.NONE)) {
            for (ItemRecord line = lines.next(); line != null; line = lines.next()) {
                try {
                    entries.add(Documents.read(line.text()));
                } catch (Documents.MalformedException e) {
                    throw damaged(
                            manifest, "line " + line.position().line() + ": " + e.getMessage());
                }
                if (Documents.text(entries.getLast(), "dataFileS3Key").isEmpty()) {
                    throw damaged(
                            manifest, "line " + line.position().line() + " names no data file");
                }
            }
        }
        return entries;
    }

    /** Returns an entry for each data file of an export that has its summary only. */
    private List<AttributeValue> unlisted(Consumer<String> warnings) throws IOException {
        warnings.accept(folder + ": without " + FILES_MANIFEST + ", checksums cannot be checked");
        Path data = folder.resolve(DATA);
        List<AttributeValue> entries = new ArrayList<>();
        for (Path file : Folders.dataFiles(Files.isDirectory(data) ? data : folder)) {
            entries.add(
                    AttributeValue.M.of(
                            Map.of("dataFileS3Key", new AttributeValue.S(Folders.name(file)))));
        }
        return entries;
    }

    private Path find(String key, Path manifest) throws UnreadableFileException {
        // An incremental export keeps its data beside the folders of all exports.
        Path shared = folder.resolve("..").resolve(DATA).normalize();
        for (Path directory : List.of(folder.resolve(DATA), shared, folder)) {
            for (String name : List.of(key, key.replaceFirst("\\.gz$", ""))) {
                if (Files.isRegularFile(fileOf(name, directory))) {
                    return fileOf(name, directory);
                }
            }
        }
        throw damaged(fileOf(key, folder.resolve(DATA)), "listed in " + manifest + ", and missing");
    }

    /** Returns the file in a folder that has the last part of an S3 key as its name. */
    static Path fileOf(String key, Path folder) {
        return folder.resolve(key.substring(key.lastIndexOf('/') + 1).replace('\0', '?'));
    }

    private static boolean isCompressed(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.read() == 0x1F && in.read() == 0x8B;
        }
    }

    private static long count(Path file) throws IOException {
        CsvOptions any = new CsvOptions(null, List.of(), Map.of(), List.of(), false);
        ItemFile items = new ItemFile(file, new ItemFile.Options(null, null, any));
        long count = 0;
        try (RecordReader reader = items.open(note -> {}, bytes -> {})) {
            while (reader.next() != null) {
                count++;
            }
        }
        return count;
    }

    private static void checkCount(AttributeValue entry, long count, Path what, Path manifest)
            throws UnreadableFileException {
        if (Documents.member(entry, "itemCount") instanceof AttributeValue.N(var listed)
                && !listed.toString().equals(Long.toString(count))) {
            throw damaged(
                    what, "has %d items, and %s counts %s".formatted(count, manifest, listed));
        }
    }

    private static void checkManifest(Path manifest) throws IOException {
        for (String ending : CHECKSUM_ENDINGS) {
            Path file = manifest.resolveSibling(Folders.name(manifest).replace(".json", ending));
            if (Files.exists(file) && Files.exists(manifest)) {
                try (InputStream in = Files.newInputStream(file)) {
                    String sum = new String(in.readNBytes(CHECKSUM_BYTES_MAX), ISO_8859_1).strip();
                    if (!matchesMd5(sum, manifest)) {
                        throw damaged(manifest, "its MD5 checksum is not the one in " + file);
                    }
                }
            }
        }
    }

    /** Whether a text is the MD5 of a file, in Base64 as DynamoDB writes it or in hexadecimal. */
    private static boolean matchesMd5(String text, Path file) throws IOException {
        MessageDigest digest = md5();
        try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        byte[] sum = digest.digest();
        return text.equals(Base64.getEncoder().encodeToString(sum))
                || text.startsWith(HexFormat.of().formatHex(sum));
    }

    /** The format prescribes MD5, which detects only accidental damage. */
    static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has MD5", e);
        }
    }

    private static UnreadableFileException damaged(Path path, String problem) {
        return new UnreadableFileException(path.toString(), REMEDY.withPrefix(problem));
    }
}
