package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One group in an answer of ListScrubs. */
record ScrubbedGroup(Json json) {

    String id() {
        return json.member("Group").text();
    }

    String table() {
        String table = json.member("Table").text();
        return table.isEmpty() ? "(metadata)" : table;
    }

    boolean answers() {
        return isTrue(json, "Answers");
    }

    boolean wasVerified() {
        return !json.member("Verified").text().isEmpty();
    }

    long ageSeconds() {
        return number(json, "AgeSeconds");
    }

    boolean isOverdue() {
        return isTrue(json, "Overdue");
    }

    /** Returns the number of the last pass that has ended, or zero. */
    long endedPass() {
        return number(json.member("LastPass"), "Number");
    }

    /** Returns the number of the last pass that was begun, or zero. */
    long begunPass() {
        return Math.max(endedPass(), number(json.member("RunningPass"), "Number"));
    }

    long runningBytes() {
        return number(json.member("RunningPass"), "Bytes");
    }

    boolean isComplete() {
        return isTrue(json.member("LastPass"), "Complete");
    }

    List<Json> findings() {
        return json.member("Findings").list();
    }

    boolean hasOpenFinding() {
        return findings().stream().anyMatch(finding -> isTrue(finding, "Open"));
    }

    boolean hasFindingAfter(long pass) {
        return findings().stream().anyMatch(finding -> number(finding, "Pass") > pass);
    }

    String verified() {
        if (!answers()) {
            return "unknown";
        }
        return (wasVerified() ? age(ageSeconds()) + " ago" : "never")
                + (isOverdue() ? ", overdue" : "");
    }

    /** Says what the last pass has compared, and what it has left out. */
    String against() {
        Json last = json.member("LastPass");
        List<String> copies = new ArrayList<>(texts(last, "Copies"));
        List<String> missed = new ArrayList<>(texts(last, "Missed"));
        switch (last.member("Archive").text()) {
            case "COMPARED" -> copies.add("archive");
            case "AWAY" -> missed.add("archive (away or behind)");
            case "GAP" -> missed.add("archive (gap)");
            case "DAMAGED" -> missed.add("archive (damaged)");
            default -> {}
        }
        addIndexes(number(last, "Indexes"), copies);
        addIndexes(number(last, "MissedIndexes"), missed);
        List<String> parts = new ArrayList<>();
        if (!copies.isEmpty()) {
            parts.add(String.join(", ", copies));
        }
        if (!missed.isEmpty()) {
            parts.add("not verified: " + String.join(", ", missed));
        }
        if (begunPass() > endedPass()) {
            parts.add("a pass has read %d MiB".formatted(runningBytes() >> 20));
        }
        return parts.isEmpty() ? "-" : String.join("; ", parts);
    }

    private static void addIndexes(long count, List<String> names) {
        if (count > 0) {
            names.add(count + (count == 1 ? " index" : " indexes"));
        }
    }

    static String describe(Json finding) {
        String node = finding.member("Node").text();
        long count = number(finding, "Rows");
        String rows = Problem.counted(count, "row");
        String kind = finding.member("Kind").text();
        String what =
                switch (kind) {
                    case "UNREADABLE" ->
                            "the store of %s has failed a checksum, which starts a repair"
                                    .formatted(node);
                    case "WRONG" ->
                            "%s differed from two other copies; %s"
                                    .formatted(
                                            node,
                                            count == 0
                                                    ? "no row was healed"
                                                    : "healed %s, with evidence on %s"
                                                            .formatted(rows, node));
                    case "UNHEALED" ->
                            "%s differs from two other copies in %s; nothing was changed, its log says why"
                                    .formatted(node, rows);
                    case "UNDECIDED" ->
                            "the copies differ in %s, and no value has a majority; nothing was changed"
                                    .formatted(rows);
                    case "CONTRADICTED" ->
                            "two against two: %s and the archive differ from the other replicas in %s; nothing was changed"
                                    .formatted(node, rows);
                    case "UNCONFIRMED" ->
                            "%s differs from two other copies in %s, and the archive could not be asked; nothing was changed"
                                    .formatted(node, rows);
                    case "ARCHIVE" ->
                            "the archive differs from the replicas in %s; no replica was changed"
                                    .formatted(count == 0 ? "a range" : rows);
                    case "STATE" ->
                            "the state of %s differs; nothing was changed"
                                    .formatted(node.isEmpty() ? "the replicas" : node);
                    case "INDEX" ->
                            "a global index differs from the items in %s; nothing was changed"
                                    .formatted(rows);
                    default -> rows;
                };
        String key = finding.member("Key").text();
        return "%s %s: %s%s"
                .formatted(
                        finding.member("Found").text(),
                        kind.toLowerCase(Locale.ROOT),
                        what,
                        key.isEmpty() ? "" : " (from key " + key + ")");
    }

    static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        if (age.toHours() >= 2) {
            return age.toHours() + " h";
        }
        return age.toMinutes() >= 2 ? age.toMinutes() + " min" : seconds + " s";
    }

    static boolean isTrue(Json object, String member) {
        return object.member(member).text().equals("true");
    }

    static List<String> texts(Json object, String member) {
        return object.member(member).list().stream().map(Json::text).toList();
    }

    static long number(Json object, String member) {
        String text = object.member(member).text();
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }
}
