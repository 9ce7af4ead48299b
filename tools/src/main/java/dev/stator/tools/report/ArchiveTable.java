package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The answer of DescribeArchive, for people to read. */
public final class ArchiveTable {
    private static final String TABLE_ROW = "%-30s %4s  %-27s  %s";
    private static final String NODE_ROW = "%-30s %s";

    private final Json archive;
    private final List<String> lines = new ArrayList<>();

    private ArchiveTable(Json archive) {
        this.archive = archive;
    }

    public static String of(String answer) {
        Json archive = Json.parse(answer);
        String state =
                switch (text(archive, "State")) {
                    case "NONE" -> "no archive: the configuration lacks the key 'archive'";
                    case "UNUSED" ->
                            "archive %s: unused until a table enables point-in-time recovery"
                                    .formatted(text(archive, "Location"));
                    default -> new ArchiveTable(archive).describe();
                };
        List<String> lines = new ArrayList<>(new LossTable(archive).lines());
        lines.addAll(0, lines.isEmpty() ? List.of(state) : List.of(state, ""));
        return String.join(System.lineSeparator(), lines);
    }

    private String describe() {
        addSummary();
        lines.add("");
        lines.add(TABLE_ROW.formatted("table", "days", "earliest", "latest"));
        archive.member("Tables").list().forEach(this::addTable);
        lines.add("");
        lines.add(NODE_ROW.formatted("node", "spool"));
        for (Json node : archive.member("Nodes").list()) {
            lines.add(NODE_ROW.formatted(text(node, "Node"), spool(node)));
        }
        List<Json> findings = archive.member("Findings").list();
        if (!findings.isEmpty()) {
            lines.add("");
            findings.forEach(finding -> lines.add(finding(finding)));
        }
        return String.join(System.lineSeparator(), lines);
    }

    private void addSummary() {
        lines.add("archive %s".formatted(text(archive, "Location")));
        if (text(archive, "Epoch").isEmpty()) {
            lines.add("no epoch yet: the archive begins at feature level 9");
            return;
        }
        lines.add(
                "epoch %s since %s".formatted(text(archive, "Epoch"), text(archive, "EpochBegan")));
        addIfGiven("EpochCause", "the epoch before was left: %s");
        addIfGiven("Error", "the archivist fails: %s");
        if (!text(archive, "State").equals("OPEN")) {
            lines.add("the archivist has not read the manifest yet");
            return;
        }
        lines.add(
                "manifest %d: %s in %s"
                        .formatted(
                                number(archive, "Manifest"),
                                size(number(archive, "StoredBytes")),
                                Problem.counted(number(archive, "Layers"), "layer")));
        addIfGiven("Checked", "all objects were checked at %s");
        if (number(archive, "WantedBases") > 0) {
            lines.add(Problem.counted(number(archive, "WantedBases"), "base") + " wanted");
        }
    }

    private void addIfGiven(String member, String format) {
        if (!text(archive, member).isEmpty()) {
            lines.add(format.formatted(text(archive, member)));
        }
    }

    private void addTable(Json table) {
        String name = text(table, "Table").isEmpty() ? "(metadata)" : text(table, "Table");
        boolean hasWindow = !text(table, "Latest").isEmpty();
        String lag = ScrubbedGroup.age(number(table, "LagSeconds"));
        lines.add(
                TABLE_ROW.formatted(
                        name,
                        text(table, "Days"),
                        hasWindow ? text(table, "Earliest") : "none yet",
                        hasWindow ? "%s (%s ago)".formatted(text(table, "Latest"), lag) : "-"));
        for (Json gap : table.member("Gaps").list()) {
            String to = text(gap, "To");
            lines.add(
                    "  gap from %s %s"
                            .formatted(
                                    text(gap, "From"),
                                    to.isEmpty() ? "until a new base ends it" : "to " + to));
        }
    }

    private static String spool(Json node) {
        if (!ScrubbedGroup.isTrue(node, "Answers")) {
            return "no answer";
        }
        List<String> parts = new ArrayList<>();
        long bytes = number(node, "SpoolBytes");
        String age = ScrubbedGroup.age(number(node, "SpoolAgeSeconds"));
        parts.add(bytes == 0 ? "empty" : "%s, the oldest for %s".formatted(size(bytes), age));
        if (number(node, "LostBytes") > 0) {
            parts.add(size(number(node, "LostBytes")) + " given up");
        }
        if (!text(node, "Error").isEmpty()) {
            parts.add("the upload fails: " + text(node, "Error"));
        }
        return String.join("; ", parts);
    }

    static String finding(Json finding) {
        String group = text(finding, "Group");
        return "%s %s%s%s: %s"
                .formatted(
                        text(finding, "Found"),
                        text(finding, "Kind").toLowerCase(Locale.ROOT).replace('_', ' '),
                        group.isEmpty() ? "" : " in group " + group,
                        ScrubbedGroup.isTrue(finding, "Open") ? " (open)" : "",
                        text(finding, "Detail"));
    }

    /** Rounds up, so that only nothing shows as zero. */
    private static String size(long bytes) {
        return bytes < 10 << 20
                ? Math.ceilDiv(bytes, 1 << 10) + " KiB"
                : Math.ceilDiv(bytes, 1 << 20) + " MiB";
    }

    private static String text(Json object, String member) {
        return object.member(member).text();
    }

    private static long number(Json object, String member) {
        return ScrubbedGroup.number(object, member);
    }
}
