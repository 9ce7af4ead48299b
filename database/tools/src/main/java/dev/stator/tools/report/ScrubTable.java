package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ScrubCall.Difference;
import dev.stator.model.admin.ScrubCall.FileCheck;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import dev.stator.model.admin.ScrubCall.Scrubs;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** All pages of one listing by ListScrubs. */
public final class ScrubTable {
    private static final String ROW = "%-9s %-30s %-18s %s";

    private final RowBuffer rows;
    private final Optional<String> table;

    /** Empty where all tables are listed. */
    private final Set<String> groupsOfTable = new HashSet<>();

    private List<ScrubbedNode> nodes = List.of();
    private Optional<ScrubbedArchive> archive = Optional.empty();
    private LossTable losses = LossTable.NONE;
    private long lost;
    private boolean isOn;

    /**
     * @param rows is cleared first
     * @param table if present, only the groups of this table and its indexes are listed, and no
     *     files of nodes
     */
    public ScrubTable(RowBuffer rows, Optional<String> table) throws IOException {
        this.rows = rows;
        this.table = table;
        rows.clear();
    }

    /** Returns the groups of the page that are not left out. */
    public List<ScrubbedGroup> add(Scrubs page) throws IOException {
        List<ScrubbedGroup> kept =
                page.groups().stream()
                        .filter(group ->
                                table.map(GroupTable.nameOf(group.table())::equals).orElse(true))
                        .toList();
        for (ScrubbedGroup group : kept) {
            addRows(group);
        }
        if (table.isPresent()) {
            kept.forEach(group -> groupsOfTable.add(group.group()));
        } else if (nodes.isEmpty()) {
            nodes = page.nodes();
        }
        isOn |= page.on();
        return kept;
    }

    private void addRows(ScrubbedGroup group) throws IOException {
        if (rows.isJson()) {
            rows.add(OperatorCallJson.write(group).serialize());
            return;
        }
        rows.add(
                ROW.formatted(
                        group.group(),
                        GroupTable.nameOf(group.table()),
                        group.status().map(ScrubLines::verified).orElse("unknown"),
                        ScrubLines.coverage(group)));
        for (Difference finding : group.findings()) {
            rows.add("  " + ScrubLines.describe(finding));
        }
    }

    /** Adds the archive's state, after the last page. */
    public void addArchive(Archive answer) {
        archive =
                ScrubbedArchive.of(answer)
                        .map(all -> table.isPresent() ? all.about(groupsOfTable) : all);
        losses = LossTable.of(answer);
        lost = table.isPresent() ? losses.countOf(table.get()) : losses.count();
    }

    /** Returns whether the cluster has the feature level of the scrub. */
    public boolean isOn() {
        return isOn;
    }

    List<ScrubbedNode> nodes() {
        return nodes;
    }

    Optional<ScrubbedArchive> archive() {
        return archive;
    }

    /** Counts the lost backups and recovery windows of the listed tables. */
    long lost() {
        return lost;
    }

    public void print(PrintStream out) throws IOException {
        if (rows.isJson()) {
            printJson(List.of(), out);
        } else {
            printText(archive, out);
        }
    }

    boolean isJson() {
        return rows.isJson();
    }

    void printText(Optional<ScrubbedArchive> shown, PrintStream out) throws IOException {
        out.println(ROW.formatted("partition", "table", "verified", "against"));
        rows.print(out);
        List<String> lines = new ArrayList<>();
        nodes.forEach(node ->
                lines.add(
                        "files of %s: %s"
                                .formatted(
                                        node.node(),
                                        node.files().map(ScrubTable::files).orElse("no answer"))));
        shown.ifPresent(scrubbed -> lines.addAll(scrubbed.asText()));
        lines.addAll(losses.lines());
        if (!isOn) {
            lines.add("the scrub begins at feature level 9");
        }
        lines.forEach(out::println);
    }

    private static String files(FileCheck files) {
        List<String> damaged = files.damagedFiles();
        String result = damaged.isEmpty() ? "intact" : "damaged: " + String.join(", ", damaged);
        return files.checked()
                .map(time -> "checked %s, %s".formatted(time, result))
                .orElse("not checked since its start");
    }

    /**
     * @param first members that come before the listing
     */
    void printJson(List<Json.Member> first, PrintStream out) throws IOException {
        List<Json.Member> members = new ArrayList<>(first);
        members.addAll(
                OperatorCallJson.write(new Scrubs(isOn, List.of(), nodes, Optional.empty()))
                        .members());
        archive.ifPresent(scrubbed -> members.add(new Json.Member("Archive", scrubbed.asJson())));
        members.add(new Json.Member("Losses", new Json.Raw(Long.toString(lost))));
        rows.printWithin(new Json.Obj(members).serialize(), out);
    }
}
