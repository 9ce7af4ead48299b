package dev.stator.archive.importexport;

import static dev.stator.protocol.importexport.ImportExportFailure.FILES_MAX;

import dev.stator.api.rules.Arns;
import dev.stator.interchange.ExportRecord;
import dev.stator.interchange.files.ExportLayout;
import dev.stator.interchange.ion.IonExportWriter;
import dev.stator.interchange.json.JsonExportWriter;
import dev.stator.model.Bytes;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportFailure;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The objects of one export. A data file's name has its part if the export is divided, its number,
 * its count of records and its checksum. So the manifest follows from a listing of the bucket, a
 * checkpoint needs no entry for each file, and the late write of a deposed worker replaces a file
 * by the same bytes.
 */
final class ExportFiles {

    private static final Pattern DATA_FILE =
            Pattern.compile("((?:\\d{3}-)?\\d{6})-(\\d{1,18})-([0-9a-f]{32})\\.(json|ion)\\.gz");

    private final ImportExport export;
    private final ImportExportSpec.Export spec;
    private final JobScope scope;
    private final Bucket bucket;
    private final LongSupplier wallMillis;
    private final ExportLayout layout;
    private final SequencedMap<String, byte[]> unwritten = new LinkedHashMap<>();

    /** What the keys of the data files begin with. */
    private final String dataPrefix;

    ExportFiles(ImportExport export, JobScope scope, Bucket bucket, LongSupplier wallMillis) {
        this.scope = scope;
        this.wallMillis = wallMillis;
        this.export = export;
        this.spec = (ImportExportSpec.Export) export.spec();
        this.bucket = bucket;
        this.layout = new ExportLayout(spec.path().folder(), export.name());
        this.dataPrefix =
                spec.increment().isPresent()
                        ? layout.dataFolder(true) + export.name() + "-"
                        : layout.dataFolder(false);
    }

    /**
     * Shows that the bucket can be written, before anything is read. A part shows that its node has
     * the same bucket as the one that has divided the export.
     */
    void begin() throws IOException {
        if (!(scope instanceof JobScope.Keys)) {
            bucket.write(layout.startedKey(), new byte[0], spec.sse());
        } else if (bucket.list(layout.startedKey(), "").isEmpty()) {
            throw new BucketException(
                    ImportExportFailure.BUCKET_ERROR,
                    "The object " + layout.startedKey() + " was deleted while the export ran");
        }
    }

    /** Appends a record's line to the text of a data file. */
    void encode(ExportRecord record, OutputStream text) throws IOException {
        if (isIon()) {
            IonExportWriter.write(record, text);
        } else {
            JsonExportWriter.write(record, text);
        }
        text.write('\n');
    }

    private boolean isIon() {
        return spec.format() == ImportExportSpec.Format.ION;
    }

    /**
     * Writes a data file.
     *
     * @param number counts from 1
     */
    void writeData(long number, long records, byte[] compressed) throws IOException {
        checkCount(number);
        String md5 = HexFormat.of().formatHex(ExportLayout.md5(compressed).unsafeArray());
        bucket.write(
                String.format(
                        Locale.ROOT,
                        "%s%s-%d-%s.%s.gz",
                        dataPrefix,
                        scope instanceof JobScope.Keys keys
                                ? label(keys.part(), number)
                                : label(number),
                        records,
                        md5,
                        isIon() ? "ion" : "json"),
                compressed,
                spec.sse());
    }

    private static void checkCount(long files) throws BucketException {
        if (files > FILES_MAX) {
            throw new BucketException(
                    ImportExportFailure.TOO_MANY_FILES.code(),
                    ImportExportFailure.TOO_MANY_FILES.message());
        }
    }

    private static String label(long number) {
        return String.format(Locale.ROOT, "%06d", number);
    }

    private static String label(int part, long number) {
        return String.format(Locale.ROOT, "%03d-%06d", part + 1, number);
    }

    /**
     * Returns the beginnings of the data files' names. The empty file of a divided export belongs
     * to no part.
     */
    private Stream<String> labels(long files) {
        if (scope instanceof JobScope.ExportManifests(List<Long> counts)
                && counts.stream().anyMatch(count -> count > 0)) {
            return IntStream.range(0, counts.size())
                    .boxed()
                    .flatMap(part ->
                            LongStream.rangeClosed(1, counts.get(part))
                                    .mapToObj(number -> label(part, number)));
        }
        return LongStream.rangeClosed(1, files).mapToObj(ExportFiles::label);
    }

    /** Writes the next object of the manifests, and returns whether it was the last. */
    boolean finish(JobProgress written) throws IOException {
        if (unwritten.isEmpty()) {
            prepareManifests(written);
        }
        bucket.write(
                unwritten.firstEntry().getKey(), unwritten.firstEntry().getValue(), spec.sse());
        unwritten.pollFirstEntry();
        return unwritten.isEmpty();
    }

    /** Fails unless the bucket has all files that were written. */
    private void prepareManifests(JobProgress written) throws IOException {
        checkCount(written.files().files());
        List<ExportLayout.FileEntry> files = listData(written.files().files());
        if (files.size() != written.files().files()
                || files.stream().mapToLong(ExportLayout.FileEntry::items).sum()
                        != written.items()) {
            throw new BucketException(
                    ImportExportFailure.BUCKET_ERROR,
                    "Data files were deleted or changed while the export ran");
        }
        TableDescriptor table = export.table();
        ExportLayout.Summary summary =
                new ExportLayout.Summary(
                        Arns.arn(export.region(), table.accountId(), table.name()),
                        table.id().toUuid(),
                        Instant.ofEpochMilli(export.startedMillis()),
                        Instant.ofEpochMilli(wallMillis.getAsLong()),
                        Instant.ofEpochMilli(export.atMillis()),
                        spec.increment()
                                .map(increment ->
                                        new ExportLayout.Increment(
                                                Instant.ofEpochMilli(increment.fromMillis()),
                                                increment.view().name())),
                        new ExportLayout.Destination(
                                Optional.of(spec.path().bucket()), spec.path().prefix(),
                                Optional.of(
                                                spec.sse()
                                                        .algorithm()
                                                        .orElse(
                                                                ImportExportSpec.SseAlgorithm
                                                                        .AES256)
                                                        .name()),
                                        spec.sse().keyId()),
                        spec.format().name(),
                        written.sizeBytes());
        layout.writeManifests(summary, files, unwritten::put);
    }

    /**
     * Lists the data files. Workers whose libraries compress differently may have left two files
     * with one number, and either is valid.
     */
    private List<ExportLayout.FileEntry> listData(long count) throws IOException {
        Set<String> wanted = labels(count).collect(Collectors.toCollection(HashSet::new));
        List<ExportLayout.FileEntry> files = new ArrayList<>();
        List<Bucket.Listed> page = bucket.list(dataPrefix, "");
        for (int pages = 0; pages * Bucket.LIST_MAX < 2 * FILES_MAX; pages++) {
            for (Bucket.Listed object : page) {
                Matcher name = DATA_FILE.matcher(object.key().substring(dataPrefix.length()));
                if (name.matches() && wanted.remove(name.group(1))) {
                    files.add(
                            new ExportLayout.FileEntry(
                                    object.key(),
                                    Long.parseLong(name.group(2)),
                                    Bytes.wrap(HexFormat.of().parseHex(name.group(3)))));
                }
            }
            if (page.size() < Bucket.LIST_MAX) {
                break;
            }
            page = bucket.list(dataPrefix, page.getLast().key());
        }
        return files;
    }
}
