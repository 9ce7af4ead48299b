package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.tools.report.Problem.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** The losses in an answer of DescribeArchive. */
public final class LossTable {
    private final Json archive;

    LossTable(Json archive) {
        this.archive = archive;
    }

    public static LossTable of(String answer) {
        return new LossTable(Json.parse(answer));
    }

    /** Counts the lost backups and windows, also those that are not listed. */
    public long count() {
        return number("LostBackups") + number("LostWindows");
    }

    /** Returns the details of the listed losses that can be accepted, by their identifiers. */
    public SequencedMap<String, String> acceptable() {
        SequencedMap<String, String> details = new LinkedHashMap<>();
        lost().forEach(loss -> details.put(text(loss, "Id"), text(loss, "Detail")));
        return details;
    }

    /** Returns whether the archive is read, and no longer has this loss. */
    public boolean isWithout(String id) {
        return text(archive, "State").equals("OPEN") && !acceptable().containsKey(id);
    }

    long countOf(String table) {
        return lost().filter(loss -> text(loss, "Table").equals(table)).count();
    }

    List<Problem> problems() {
        return Stream.concat(
                        problem(Kind.BACKUP_LOST, "BACKUP", number("LostBackups")),
                        problem(Kind.WINDOW_LOST, "WINDOW", number("LostWindows")))
                .toList();
    }

    private Stream<Problem> problem(Kind kind, String listed, long count) {
        return count == 0 ? Stream.empty() : Stream.of(new Problem(kind, "", first(listed, count)));
    }

    /** Returns the part of a healthy cluster's line that names short backups. */
    String summary() {
        long count = number("ShortBackups");
        return count == 0 ? "" : "; short backups: " + first("SHORT_BACKUP", count);
    }

    private String first(String kind, long count) {
        return listed(kind)
                .findFirst()
                .map(loss ->
                        text(loss, "Detail") + (count > 1 ? "; and " + (count - 1) + " more" : ""))
                .orElse(Long.toString(count));
    }

    public List<String> lostLines() {
        List<String> lines = new ArrayList<>();
        acceptable().forEach((id, detail) -> lines.add("lost %s: %s".formatted(id, detail)));
        if (count() > lines.size()) {
            lines.add("and %d more losses".formatted(count() - lines.size()));
        }
        return lines;
    }

    /** Returns the lines of the losses, and then those of the short backups. */
    List<String> lines() {
        return Stream.concat(
                        lostLines().stream(),
                        listed("SHORT_BACKUP").map(loss -> text(loss, "Detail")))
                .toList();
    }

    private Stream<Json> lost() {
        return Stream.concat(listed("BACKUP"), listed("WINDOW"));
    }

    private Stream<Json> listed(String kind) {
        return archive.member("Losses").list().stream()
                .filter(loss -> text(loss, "Kind").equals(kind));
    }

    private long number(String member) {
        return ScrubbedGroup.number(archive, member);
    }

    private static String text(Json object, String member) {
        return object.member(member).text();
    }
}
