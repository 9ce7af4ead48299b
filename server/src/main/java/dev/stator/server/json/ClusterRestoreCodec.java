package dev.stator.server.json;

import dev.stator.core.operations.api.RestoreClusterResponse;
import dev.stator.core.operations.backups.RestoreClusterRequest;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.ClusterRestore;
import dev.stator.core.wire.ClusterRestore.Entry;
import dev.stator.core.wire.ClusterRestore.Summary;
import dev.stator.model.error.ApiException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** RestoreCluster of operators. */
final class ClusterRestoreCodec {
    private static final int TEXT_LENGTH_MAX = 1_024;

    /** The year 9999 ends here. */
    private static final long MILLIS_MAX = 253_402_300_799_999L;

    private ClusterRestoreCodec() {}

    static RestoreClusterRequest read(RequestReader in) {
        long run = 0;
        String place = "";
        Optional<String> cluster = Optional.empty();
        Optional<Long> epoch = Optional.empty();
        Optional<Long> atMillis = Optional.empty();
        List<String> tables = List.of();
        boolean checks = true;
        int first = 0;
        List<String> begin = List.of();
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "Run" -> run = in.longInteger();
                case "From" -> place = text(in, member);
                case "Cluster" -> cluster = Optional.of(text(in, member));
                case "Epoch" -> epoch = Optional.of(epoch(in.string()));
                case "RestoreDateTime" -> atMillis = Optional.of(in.timeMillisRoundedDown());
                case "Tables" -> tables = texts(in, member);
                case "CheckObjects" -> checks = in.bool();
                case "First" -> first = in.integer();
                case "Begin" -> begin = texts(in, member);
                default -> in.skip();
            }
        }
        in.endRequest();
        if (place.isBlank()) {
            throw ApiException.validation("From must be a directory or s3://BUCKET/PREFIX");
        }
        if (first < 0 || atMillis.filter(millis -> millis < 0 || millis > MILLIS_MAX).isPresent()) {
            throw ApiException.validation("First or RestoreDateTime is out of range");
        }
        return new RestoreClusterRequest(
                new AdminRequest.RestoreCluster(
                        new ClusterRestore.Query(
                                run, place, cluster, epoch, atMillis, tables, checks),
                        first,
                        begin));
    }

    private static long epoch(String text) {
        if (!text.matches("[0-9a-f]{16}")) {
            throw ApiException.validation("Epoch must have 16 hexadecimal digits");
        }
        return HexFormat.fromHexDigitsToLong(text);
    }

    private static String text(RequestReader in, String member) {
        String text = in.string();
        if (text.length() > TEXT_LENGTH_MAX) {
            throw ApiException.validation(
                    member + " has more than " + TEXT_LENGTH_MAX + " characters");
        }
        return text;
    }

    private static List<String> texts(RequestReader in, String member) {
        List<String> texts = new ArrayList<>();
        in.beginList();
        while (in.nextElement()) {
            if (in.isNull() || texts.size() == ClusterRestore.NAMES_MAX) {
                throw ApiException.validation(
                        member
                                + " must be a list of at most "
                                + ClusterRestore.NAMES_MAX
                                + " names");
            }
            texts.add(text(in, member));
        }
        return texts;
    }

    static void write(RestoreClusterResponse response, JsonGenerator out) {
        switch (response.answer()) {
            case ClusterRestore.Reading(String progress) ->
                    out.writeStringProperty("Reading", progress);
            case ClusterRestore.Page(Summary summary, int total, List<Entry> entries) -> {
                out.writeStringProperty("From", summary.old().place());
                out.writeStringProperty("Cluster", summary.old().cluster());
                out.writeStringProperty("Epoch", HexFormat.of().toHexDigits(summary.old().epoch()));
                out.writeStringProperty("RestoreTime", time(summary.atMillis()));
                out.writeStringProperty("LastWritten", time(summary.writtenMillis()));
                write("Damage", summary.damage(), out);
                write("Notes", summary.notes(), out);
                out.writeNumberProperty("Total", total);
                out.writeArrayPropertyStart("Entries");
                entries.forEach(entry -> write(entry, out));
                out.writeEndArray();
            }
        }
    }

    private static void write(String member, List<String> texts, JsonGenerator out) {
        out.writeArrayPropertyStart(member);
        texts.forEach(out::writeString);
        out.writeEndArray();
    }

    private static void write(Entry entry, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Key", entry.key());
        out.writeStringProperty("Account", entry.accountId());
        out.writeStringProperty("Table", entry.tableName());
        entry.backupName().ifPresent(name -> out.writeStringProperty("Backup", name));
        if (entry.latestMillis() != 0) {
            out.writeStringProperty("Latest", time(entry.latestMillis()));
        }
        out.writeStringProperty("State", entry.state().name());
        out.writeStringProperty("Detail", entry.detail());
        out.writeEndObject();
    }

    private static String time(long millis) {
        return Instant.ofEpochMilli(millis).toString();
    }
}
