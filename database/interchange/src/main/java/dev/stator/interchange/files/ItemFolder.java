package dev.stator.interchange.files;

import dev.stator.interchange.Diagnostic;
import dev.stator.interchange.DisplayText;
import dev.stator.interchange.UnreadableFileException;
import dev.stator.interchange.WarningSink;
import dev.stator.interchange.json.Documents;
import dev.stator.model.AttributeValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A folder with items: an export of DynamoDB, a dynamodump, or any data files. */
public final class ItemFolder {
    private static final String PIPELINE_MANIFEST = "manifest";

    private ItemFolder() {}

    /**
     * Returns the files with items, in the order in which they are read. An export has been checked
     * against its manifests by then.
     *
     * @param table chooses among the tables of a dynamodump
     * @param warnings receives what is left out or could not be checked
     */
    public static List<Path> dataFiles(Path folder, String table, WarningSink warnings)
            throws IOException {
        Optional<ExportFolder> export = ExportFolder.below(folder);
        List<Path> files;
        if (export.isPresent()) {
            files = export.get().checkedFiles(warnings);
        } else {
            List<DescribedTable> dumped = DumpFolder.tables(folder);
            if (dumped.isEmpty()) {
                files = plain(folder);
            } else {
                DescribedTable chosen = choose(dumped, table, folder);
                Set<Path> used = new HashSet<>(chosen.files());
                used.add(chosen.source());
                used.add(chosen.source().resolveSibling(ExportFolder.DATA));
                warnOfUnused(folder, used, warnings);
                return chosen.files();
            }
        }
        warnOfUnused(folder, new HashSet<>(files), warnings);
        return files;
    }

    private static DescribedTable choose(List<DescribedTable> tables, String name, Path folder)
            throws UnreadableFileException {
        for (DescribedTable table : tables) {
            if (tables.size() == 1 || table.name().equals(name)) {
                return table;
            }
        }
        throw new UnreadableFileException(
                folder.toString(),
                "a dump of several tables: "
                        + DisplayText.names(tables.stream().map(DescribedTable::name).toList())
                        + "; name the folder of one");
    }

    private static List<Path> plain(Path folder) throws IOException {
        List<Path> files = Folders.dataFiles(folder);
        Path data = folder.resolve(ExportFolder.DATA);
        if (files.isEmpty() && Files.isDirectory(data)) {
            files = Folders.dataFiles(data);
        }
        if (files.isEmpty()) {
            List<String> names = Folders.entries(folder).stream().map(Folders::name).toList();
            throw new UnreadableFileException(
                    folder.toString(),
                    "a folder without data files"
                            + (names.isEmpty() ? "" : "; it has " + DisplayText.names(names)));
        }
        checkPipelineManifest(folder);
        return files;
    }

    /** Data Pipeline lists the files of its export as {@code {"entries":[{"url":…}]}}. */
    private static void checkPipelineManifest(Path folder) throws IOException {
        Path manifest = folder.resolve(PIPELINE_MANIFEST);
        if (!Files.isRegularFile(manifest)) {
            return;
        }
        for (AttributeValue entry : Documents.elements(Folders.document(manifest), "entries")) {
            String url = Documents.text(entry, "url");
            Path file = ExportFolder.fileOf(url, folder);
            if (!Files.exists(file)) {
                throw new UnreadableFileException(
                        file.toString(), "listed in " + manifest + ", and missing");
            }
        }
    }

    private static void warnOfUnused(Path folder, Set<Path> files, WarningSink warnings)
            throws IOException {
        Set<Path> used = new HashSet<>();
        for (Path file : files) {
            for (Path above = file.toAbsolutePath().normalize();
                    above != null;
                    above = above.getParent()) {
                used.add(above);
            }
        }
        List<String> unused = new ArrayList<>();
        addUnused(folder, folder, used, unused);
        if (!unused.isEmpty()) {
            warnings.warn(
                    new Diagnostic(
                            folder + ": left out " + DisplayText.names(unused),
                            "; name a file to import it",
                            "; to load a file, move it beside the definition and name it after its table"));
        }
    }

    private static void addUnused(Path root, Path folder, Set<Path> used, List<String> unused)
            throws IOException {
        for (Path entry : Folders.entries(folder)) {
            boolean isFolder = Files.isDirectory(entry);
            if (!used.contains(entry.toAbsolutePath().normalize())) {
                if (!isPartOfExport(Folders.name(entry))) {
                    unused.add(root.relativize(entry) + (isFolder ? "/" : ""));
                }
            } else if (isFolder) {
                addUnused(root, entry, used, unused);
            }
        }
    }

    private static boolean isPartOfExport(String name) {
        return name.matches("manifest(-(files|summary)\\.(json|md5|checksum))?|_started|_SUCCESS");
    }
}
