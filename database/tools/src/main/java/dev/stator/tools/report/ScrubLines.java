package dev.stator.tools.report;

import dev.stator.model.admin.ScrubCall.Difference;
import dev.stator.model.admin.ScrubCall.Pass;
import dev.stator.model.admin.ScrubCall.ScrubStatus;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the groups and findings of ListScrubs as text. */
final class ScrubLines {
    private ScrubLines() {}

    static String verified(ScrubStatus status) {
        return (status.verified().isPresent() ? age(status.ageSeconds()) + " ago" : "never")
                + (status.overdue() ? ", overdue" : "");
    }

    /**
     * Describes what the last pass has compared, what it has left out, and how far the next one is.
     */
    static String coverage(ScrubbedGroup group) {
        List<String> parts = new ArrayList<>();
        group.lastPass().ifPresent(last -> addCoverage(last, parts));
        group.runningPass()
                .filter(running -> running.number() > group.endedPass())
                .ifPresent(running ->
                        parts.add("a pass has read %d MiB".formatted(running.bytes() >> 20)));
        return parts.isEmpty() ? "-" : String.join("; ", parts);
    }

    private static void addCoverage(Pass last, List<String> parts) {
        List<String> copies = new ArrayList<>(last.copies());
        List<String> missed = new ArrayList<>(last.missed());
        switch (last.archive()) {
            case "COMPARED" -> copies.add("archive");
            case "AWAY" -> missed.add("archive (unreachable or behind)");
            case "GAP" -> missed.add("archive (gap)");
            case "DAMAGED" -> missed.add("archive (damaged)");
            default -> {}
        }
        addIndexes(last.indexes(), copies);
        addIndexes(last.missedIndexes(), missed);
        if (!copies.isEmpty()) {
            parts.add(String.join(", ", copies));
        }
        if (!missed.isEmpty()) {
            parts.add("not verified: " + String.join(", ", missed));
        }
    }

    private static void addIndexes(long count, List<String> names) {
        if (count > 0) {
            names.add(count + (count == 1 ? " index" : " indexes"));
        }
    }

    static String describe(Difference finding) {
        String node = finding.node().orElse("");
        long count = finding.rows();
        String rows = Problem.counted(count, "row");
        String kind = finding.kind();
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
                                                    ? "no row was repaired"
                                                    : "repaired %s, and saved the old values on %s"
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
                            "the metadata of %s differs; nothing was changed"
                                    .formatted(node.isEmpty() ? "the replicas" : node);
                    case "INDEX" ->
                            "a global index differs from the items in %s; nothing was changed"
                                    .formatted(rows);
                    default -> rows;
                };
        String key = finding.key();
        return "%s %s: %s%s"
                .formatted(
                        finding.found(),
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
}
