package dev.stator.server.json;

import dev.stator.core.operations.api.ScrubsResponse;
import dev.stator.core.operations.nodes.ListGroupsRequest;
import dev.stator.core.operations.nodes.ListScrubsRequest;
import dev.stator.core.wire.ScrubFinding;
import dev.stator.core.wire.ScrubOrder;
import dev.stator.core.wire.ScrubPass;
import dev.stator.core.wire.ScrubReport;
import dev.stator.core.wire.ScrubState;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import tools.jackson.core.JsonGenerator;

/** ListScrubs. */
final class ScrubsCodec {
    private ScrubsCodec() {}

    static ListScrubsRequest read(RequestReader in) {
        long after = 0;
        List<ScrubOrder.Pass> passes = List.of();
        boolean files = false;
        in.beginRequest();
        String member;
        while ((member = in.nextMember()) != null) {
            switch (member) {
                case "StartAfter" -> after = GroupsCodec.group(member, in.string());
                case "PassesAfter" -> passes = readPasses(in);
                case "CheckFiles" -> files = in.bool();
                default -> in.skip();
            }
        }
        in.endRequest();
        return new ListScrubsRequest(
                new ListGroupsRequest(after, GroupsCodec.LIMIT), new ScrubOrder(passes, files));
    }

    /** Reads a map from groups to the numbers that their passes must exceed. */
    private static List<ScrubOrder.Pass> readPasses(RequestReader in) {
        List<ScrubOrder.Pass> passes = new ArrayList<>();
        in.beginMap();
        String group;
        while ((group = in.nextKey()) != null) {
            long after = in.longInteger();
            if (after < 0 || passes.size() == GroupsCodec.LIMIT) {
                throw new ApiException(
                        new ApiError.Validation(
                                "PassesAfter takes at most %d groups, and no negative number"
                                        .formatted(GroupsCodec.LIMIT)));
            }
            passes.add(
                    new ScrubOrder.Pass(
                            new GroupId(GroupsCodec.group("A key of PassesAfter", group)), after));
        }
        return passes;
    }

    static void write(ScrubsResponse response, JsonGenerator out) {
        Map<NodeId, String> known = new TreeMap<>();
        response.nodes().forEach(node -> known.put(node.id(), node.name()));
        Function<NodeId, String> names = node -> known.getOrDefault(node, node.toString());
        out.writeBooleanProperty("On", response.isOn());
        out.writeArrayPropertyStart("Groups");
        for (ScrubsResponse.Group group : response.groups()) {
            out.writeStartObject();
            out.writeStringProperty("Group", Long.toUnsignedString(group.group()));
            out.writeStringProperty("Table", group.table());
            out.writeBooleanProperty("Answers", group.report().isPresent());
            group.report().ifPresent(report -> write(report, names, out));
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeArrayPropertyStart("Nodes");
        response.nodes().forEach(node -> write(node, out));
        out.writeEndArray();
        response.next()
                .ifPresent(
                        last -> out.writeStringProperty("LastGroup", Long.toUnsignedString(last)));
    }

    private static void write(
            ScrubReport report, Function<NodeId, String> names, JsonGenerator out) {
        ScrubState state = report.state();
        writeTime("Verified", state.verifiedMillis(), out);
        out.writeNumberProperty("AgeSeconds", TimeUnit.MILLISECONDS.toSeconds(report.ageMillis()));
        out.writeBooleanProperty("Overdue", report.isOverdue());
        state.ended().ifPresent(pass -> write("LastPass", pass, names, out));
        state.running().ifPresent(pass -> write("RunningPass", pass, names, out));
        out.writeArrayPropertyStart("Findings");
        for (ScrubFinding finding : state.findings()) {
            out.writeStartObject();
            out.writeStringProperty("Kind", finding.kind().name());
            out.writeBooleanProperty("Open", finding.kind().isOpen());
            finding.node().ifPresent(node -> out.writeStringProperty("Node", names.apply(node)));
            out.writeNumberProperty("Pass", finding.pass());
            writeTime("Found", finding.foundMillis(), out);
            out.writeNumberProperty("Rows", finding.rows());
            out.writeStringProperty("Key", HexFormat.of().formatHex(finding.key().unsafeArray()));
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static void write(
            String name, ScrubPass pass, Function<NodeId, String> names, JsonGenerator out) {
        out.writeObjectPropertyStart(name);
        out.writeNumberProperty("Number", pass.number());
        writeTime("Began", pass.beganMillis(), out);
        out.writeNumberProperty("Bytes", pass.bytes());
        out.writeBooleanProperty("Complete", pass.coverage().isComplete());
        writeTexts("Copies", pass.coverage().copies().stream().map(names).sorted().toList(), out);
        writeTexts("Missed", pass.coverage().missed().stream().map(names).sorted().toList(), out);
        out.writeNumberProperty("Indexes", pass.coverage().indexes());
        out.writeNumberProperty("MissedIndexes", pass.coverage().missedIndexes());
        out.writeStringProperty("Archive", pass.coverage().archive().name());
        out.writeEndObject();
    }

    private static void write(ScrubsResponse.Node node, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("Node", node.name());
        out.writeBooleanProperty("Answers", node.files().isPresent());
        node.files()
                .ifPresent(files -> {
                    writeTime("Checked", files.checkedMillis(), out);
                    out.writeBooleanProperty("Checking", files.isRunning());
                    writeTexts("DamagedFiles", files.damaged(), out);
                });
        out.writeEndObject();
    }

    private static void writeTexts(String name, List<String> texts, JsonGenerator out) {
        out.writeArrayPropertyStart(name);
        texts.forEach(out::writeString);
        out.writeEndArray();
    }

    /** Writes nothing for zero, which stands for never. */
    private static void writeTime(String name, long millis, JsonGenerator out) {
        if (millis != 0) {
            out.writeStringProperty(name, Instant.ofEpochMilli(millis).toString());
        }
    }
}
