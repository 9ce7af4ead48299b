package dev.stator.interchange.files;

import dev.stator.interchange.json.JsonWriter;
import dev.stator.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/**
 * The keys and the manifests of one export, see {@link ExportFolder}. Keys begin at the root of a
 * bucket.
 *
 * @param folder empty, or with a slash at its end
 * @param name the last part of the export's ARN
 */
public record ExportLayout(String folder, String name) {
    private static final String ROOT = "AWSDynamoDB/";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** Stores the files of an export. */
    public interface Sink {
        void write(String key, byte[] content) throws IOException;
    }

    /**
     * A data file.
     *
     * @param md5 of the compressed file
     */
    public record FileEntry(String key, long items, Bytes md5) {}

    /** The bucket of an export, and how it was asked to encrypt. Each part may be absent. */
    public record Destination(
            Optional<String> bucket,
            Optional<String> prefix,
            Optional<String> sseAlgorithm,
            Optional<String> sseKeyId) {
        public static final Destination NONE =
                new Destination(
                        Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** The beginning of an incremental export, and the images that it has. */
    public record Increment(Instant from, String view) {}

    /**
     * The summary manifest's content besides the number of items.
     *
     * @param at the exported point in time, or the end of the increment
     */
    public record Summary(
            String tableArn,
            String tableId,
            Instant start,
            Instant end,
            Instant at,
            Optional<Increment> increment,
            Destination destination,
            String format,
            long sizeBytes) {}

    /** Returns the key of the empty file that an export writes first. */
    public String startedKey() {
        return keyOf(ExportFolder.STARTED);
    }

    public String summaryKey() {
        return keyOf(ExportFolder.SUMMARY_MANIFEST);
    }

    /** Returns the folder of the data files, with its slash. Incremental exports share one. */
    public String dataFolder(boolean isIncremental) {
        return isIncremental
                ? folder + ROOT + ExportFolder.DATA + "/"
                : keyOf(ExportFolder.DATA + "/");
    }

    private String keyOf(String file) {
        return folder + ROOT + name + "/" + file;
    }

    /** Returns the checksum that the manifests have. */
    public static Bytes md5(byte[] content) {
        return Bytes.wrap(ExportFolder.md5().digest(content));
    }

    /**
     * Writes the manifests, after all data files. The summary comes last, and completes the export.
     */
    public void writeManifests(Summary summary, List<FileEntry> files, Sink sink)
            throws IOException {
        ByteArrayOutputStream lines = new ByteArrayOutputStream();
        for (FileEntry file : files) {
            lines.writeBytes(object(json -> describe(file, json)));
            lines.write('\n');
        }
        write(ExportFolder.FILES_MANIFEST, lines.toByteArray(), sink);
        long items = files.stream().mapToLong(FileEntry::items).sum();
        write(ExportFolder.SUMMARY_MANIFEST, object(json -> describe(summary, items, json)), sink);
    }

    private static void describe(FileEntry file, JsonGenerator json) {
        json.writeNumberProperty("itemCount", file.items());
        json.writeStringProperty(
                "md5Checksum", Base64.getEncoder().encodeToString(file.md5().unsafeArray()));
        json.writeStringProperty("etag", HexFormat.of().formatHex(file.md5().unsafeArray()));
        json.writeStringProperty("dataFileS3Key", file.key());
    }

    private void describe(Summary summary, long items, JsonGenerator json) {
        Increment increment = summary.increment().orElse(null);
        json.writeStringProperty("version", increment == null ? "2020-06-30" : "2023-08-01");
        json.writeStringProperty("exportArn", summary.tableArn() + "/export/" + name);
        json.writeStringProperty("startTime", TIME.format(summary.start()));
        json.writeStringProperty("endTime", TIME.format(summary.end()));
        json.writeStringProperty("tableArn", summary.tableArn());
        json.writeStringProperty("tableId", summary.tableId());
        if (increment != null) {
            json.writeStringProperty("exportFromTime", TIME.format(increment.from()));
        }
        json.writeStringProperty(
                increment == null ? "exportTime" : "exportToTime", TIME.format(summary.at()));
        Destination destination = summary.destination();
        json.writeStringProperty("s3Bucket", destination.bucket().orElse(null));
        json.writeStringProperty("s3Prefix", destination.prefix().orElse(null));
        json.writeStringProperty("s3SseAlgorithm", destination.sseAlgorithm().orElse(null));
        json.writeStringProperty("s3SseKmsKeyId", destination.sseKeyId().orElse(null));
        json.writeStringProperty("manifestFilesS3Key", keyOf(ExportFolder.FILES_MANIFEST));
        json.writeNumberProperty("billedSizeBytes", summary.sizeBytes());
        json.writeNumberProperty("itemCount", items);
        json.writeStringProperty("outputFormat", summary.format());
        if (increment != null) {
            json.writeStringProperty("outputView", increment.view());
        }
        json.writeStringProperty(
                "exportType", increment == null ? "FULL_EXPORT" : "INCREMENTAL_EXPORT");
    }

    private static byte[] object(Consumer<JsonGenerator> members) {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonWriter.to(target)) {
            json.writeStartObject();
            members.accept(json);
            json.writeEndObject();
        }
        return target.toByteArray();
    }

    private void write(String file, byte[] content, Sink sink) throws IOException {
        byte[] sum = Base64.getEncoder().encode(md5(content).unsafeArray());
        for (String ending : ExportFolder.CHECKSUM_ENDINGS) {
            sink.write(keyOf(file.replace(".json", ending)), sum);
        }
        sink.write(keyOf(file), content);
    }
}
