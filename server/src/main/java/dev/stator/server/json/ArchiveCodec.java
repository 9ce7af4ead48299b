package dev.stator.server.json;

import dev.stator.core.operations.api.ArchiveResponse;
import dev.stator.core.operations.backups.AcceptLossRequest;
import dev.stator.core.operations.backups.DescribeArchiveRequest;
import dev.stator.core.wire.ArchiveListing;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.core.wire.LossListing;
import dev.stator.model.error.ApiException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;

/** DescribeArchive and AcceptLoss. */
final class ArchiveCodec {
    private static final int ID_LENGTH_MAX = 1_024;

    private ArchiveCodec() {}

    static DescribeArchiveRequest read(RequestReader in) {
        boolean checksObjects = false;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("CheckObjects")) {
                checksObjects = in.bool();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        return new DescribeArchiveRequest(checksObjects);
    }

    static AcceptLossRequest readAccept(RequestReader in) {
        String id = "";
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            if (member.equals("Id")) {
                id = in.string();
            } else {
                in.skip();
            }
        }
        in.endRequest();
        if (id.isEmpty() || id.length() > ID_LENGTH_MAX) {
            throw ApiException.validation(
                    "Id must name a loss that 'stator admin accept-loss' lists");
        }
        return new AcceptLossRequest(id);
    }

    static void write(ArchiveResponse response, JsonGenerator out) {
        ArchiveListing archive = response.archive();
        out.writeStringProperty("State", state(archive));
        writeText("Location", archive.location(), out);
        writeTime("Now", archive.nowMillis(), out);
        archive.epoch()
                .ifPresent(epoch -> {
                    out.writeStringProperty("Epoch", "%016x".formatted(epoch.id()));
                    writeTime("EpochBegan", epoch.sinceMillis(), out);
                    writeText("EpochCause", epoch.cause(), out);
                });
        archive.status().ifPresent(status -> write(status, out));
        out.writeBooleanProperty("Checking", archive.isChecking());
        out.writeArrayPropertyStart("Tables");
        archive.tables().forEach(table -> write(table, archive.nowMillis(), out));
        out.writeEndArray();
        out.writeArrayPropertyStart("Nodes");
        archive.nodes().forEach(node -> write(node, out));
        out.writeEndArray();
        out.writeArrayPropertyStart("Findings");
        archive.status().ifPresent(status -> status.findings().forEach(each -> write(each, out)));
        out.writeEndArray();
        write(response.losses(), out);
    }

    private static void write(LossListing listing, JsonGenerator out) {
        out.writeNumberProperty("LostBackups", listing.backups());
        out.writeNumberProperty("LostWindows", listing.windows());
        out.writeNumberProperty("ShortBackups", listing.shortBackups());
        out.writeArrayPropertyStart("Losses");
        for (LossListing.Loss loss : listing.losses()) {
            out.writeStartObject();
            out.writeStringProperty("Kind", loss.kind().name());
            out.writeStringProperty("Id", loss.id());
            writeText("Account", loss.accountId(), out);
            writeText("Table", loss.tableName(), out);
            out.writeStringProperty("Detail", loss.detail());
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static String state(ArchiveListing archive) {
        if (archive.location().isEmpty()) {
            return "NONE";
        } else if (archive.epoch().isEmpty() && archive.tables().isEmpty()) {
            return "UNUSED";
        }
        return archive.status().filter(told -> told.state() == ArchiveStatus.State.OPEN).isPresent()
                ? "OPEN"
                : "OPENING";
    }

    private static void write(ArchiveStatus status, JsonGenerator out) {
        writeText("Error", status.lastError(), out);
        out.writeNumberProperty("Manifest", status.manifest().number());
        writeTime("Published", status.manifest().publishedMillis(), out);
        out.writeNumberProperty("Layers", status.manifest().layers());
        out.writeNumberProperty("StoredBytes", status.manifest().storedBytes());
        out.writeNumberProperty("WantedBases", status.wantedBases().size());
        writeTime("Checked", status.check().checkedMillis(), out);
    }

    private static void write(ArchiveListing.Table table, long nowMillis, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Table", table.name());
        writeText("Account", table.accountId(), out);
        out.writeNumberProperty("Days", TimeUnit.MILLISECONDS.toDays(table.retentionMillis()));
        table.window().ifPresent(window -> write(window, nowMillis, out));
        out.writeEndObject();
    }

    private static void write(ArchiveStatus.Window window, long nowMillis, JsonGenerator out) {
        writeMicros("Earliest", window.earliestMicros(), out);
        writeMicros("Latest", window.latestMicros(), out);
        long lagMillis = nowMillis - TimeUnit.MICROSECONDS.toMillis(window.latestMicros());
        out.writeNumberProperty(
                "LagSeconds", TimeUnit.MILLISECONDS.toSeconds(Math.max(0, lagMillis)));
        out.writeArrayPropertyStart("Gaps");
        for (ArchiveStatus.Gap gap : window.gaps()) {
            out.writeStartObject();
            writeMicros("From", gap.fromMicros(), out);
            if (gap.toMicros() != ArchiveStatus.Gap.OPEN) {
                writeMicros("To", gap.toMicros(), out);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(ArchiveListing.Node node, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Node", node.name());
        out.writeBooleanProperty("Answers", node.spool().isPresent());
        node.spool()
                .ifPresent(spool -> {
                    out.writeNumberProperty("SpoolBytes", spool.bytes());
                    out.writeNumberProperty(
                            "SpoolAgeSeconds", TimeUnit.MILLISECONDS.toSeconds(spool.ageMillis()));
                    out.writeNumberProperty("LostBytes", spool.lostBytes());
                    writeText("Error", spool.lastError(), out);
                });
        out.writeEndObject();
    }

    private static void write(ArchiveStatus.Finding finding, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Kind", finding.kind().name());
        out.writeBooleanProperty("Open", finding.isOpen());
        writeTime("Found", finding.foundMillis(), out);
        finding.group()
                .ifPresent(group -> writeText("Group", Long.toUnsignedString(group.value()), out));
        out.writeStringProperty("Detail", finding.detail());
        out.writeEndObject();
    }

    private static void writeText(String name, String text, JsonGenerator out) {
        if (!text.isEmpty()) {
            out.writeStringProperty(name, text);
        }
    }

    /** Writes nothing for zero, which stands for never. */
    private static void writeTime(String name, long millis, JsonGenerator out) {
        if (millis != 0) {
            out.writeStringProperty(name, Instant.ofEpochMilli(millis).toString());
        }
    }

    private static void writeMicros(String name, long micros, JsonGenerator out) {
        out.writeStringProperty(name, Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString());
    }
}
