package dev.stator.archive.importexport;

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
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The objects of one export. A data file's name has its number, its count of records and its
 * checksum. So the manifest follows from a listing of the bucket, a checkpoint needs no entry for
 * each file, and the late write of a deposed worker replaces a file by the same bytes.
 */
final class ExportFiles {
    /** The most data files, which is as many as an import reads. */
    static final int FILES_MAX = 50_000;

    private static final Pattern DATA_FILE =
            Pattern.compile("(\\d{6})-(\\d{1,18})-([0-9a-f]{32})\\.(json|ion)\\.gz");

    private final ImportExport export;
    private final ImportExportSpec.Export spec;
    private final Bucket bucket;
    private final LongSupplier wallMillis;
    private final ExportLayout layout;
    private final SequencedMap<String, byte[]> unwritten = new LinkedHashMap<>();

    /** What the keys of the data files begin with. */
    private final String dataPrefix;

    ExportFiles(ImportExport export, Bucket bucket, LongSupplier wallMillis) {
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

    /** Shows that the bucket can be written, before anything is read. */
    void begin() throws IOException {
        bucket.write(layout.startedKey(), new byte[0], spec.sse());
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
        if (number > FILES_MAX) {
            throw new BucketException(
                    ImportExportFailure.LIMIT_EXCEEDED,
                    "The export would have more than " + FILES_MAX + " data files");
        }
        String md5 = HexFormat.of().formatHex(ExportLayout.md5(compressed).unsafeArray());
        bucket.write(
                String.format(
                        Locale.ROOT,
                        "%s%06d-%d-%s.%s.gz",
                        dataPrefix,
                        number,
                        records,
                        md5,
                        isIon() ? "ion" : "json"),
                compressed,
                spec.sse());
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
        List<ExportLayout.FileEntry> files = new ArrayList<>();
        List<Bucket.Listed> page = bucket.list(dataPrefix, "");
        for (int pages = 0; pages * Bucket.LIST_MAX < 2 * FILES_MAX; pages++) {
            for (Bucket.Listed object : page) {
                Matcher name = DATA_FILE.matcher(object.key().substring(dataPrefix.length()));
                if (files.size() < count
                        && name.matches()
                        && Integer.parseInt(name.group(1)) == files.size() + 1) {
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
