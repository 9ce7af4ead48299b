package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.OperatorCallJson;
import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ScrubCall.FileCheck;
import dev.stator.model.admin.ScrubCall.ScrubbedGroup;
import dev.stator.model.admin.ScrubCall.ScrubbedNode;
import dev.stator.model.admin.ScrubCall.Scrubs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** All pages of one listing by ListScrubs. */
public final class ScrubTable {
    private static final String ROW = "%-9s %-30s %-18s %s";

    private final List<ScrubbedGroup> groups = new ArrayList<>();
    private List<ScrubbedNode> nodes = List.of();
    private Optional<ScrubbedArchive> archive = Optional.empty();
    private LossTable losses = LossTable.NONE;
    private long lost;
    private boolean isOn;

    public void add(Scrubs page) {
        groups.addAll(page.groups());
        if (nodes.isEmpty()) {
            nodes = page.nodes();
        }
        isOn |= page.on();
    }

    public void addArchive(Archive answer) {
        archive = ScrubbedArchive.of(answer);
        losses = LossTable.of(answer);
        lost = losses.count();
    }

    /**
     * Drops the nodes' files and all groups but those of a table and its indexes. Returns whether
     * any are left.
     */
    public boolean keepOnly(String table) {
        groups.removeIf(group -> !GroupTable.nameOf(group.table()).equals(table));
        nodes = List.of();
        Set<String> kept = groups.stream().map(ScrubbedGroup::group).collect(Collectors.toSet());
        archive = archive.map(all -> all.about(kept));
        lost = losses.countOf(table);
        return !groups.isEmpty();
    }

    /** Returns whether the cluster has the feature level of the scrub. */
    public boolean isOn() {
        return isOn;
    }

    List<ScrubbedGroup> groups() {
        return groups;
    }

    List<ScrubbedNode> nodes() {
        return nodes;
    }

    Optional<ScrubbedArchive> archive() {
        return archive;
    }

    /** Counts the lost backups and windows of the listed tables. */
    long lost() {
        return lost;
    }

    public String forPeople() {
        return forPeople(archive);
    }

    String forPeople(Optional<ScrubbedArchive> shown) {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("partition", "table", "verified", "against"));
        for (ScrubbedGroup group : groups) {
            lines.add(
                    ROW.formatted(
                            group.group(),
                            GroupTable.nameOf(group.table()),
                            group.status().map(ScrubLines::verified).orElse("unknown"),
                            ScrubLines.against(group)));
            group.findings().forEach(finding -> lines.add("  " + ScrubLines.describe(finding)));
        }
        nodes.forEach(node ->
                lines.add(
                        "files of %s: %s"
                                .formatted(
                                        node.node(),
                                        node.files().map(ScrubTable::files).orElse("no answer"))));
        shown.ifPresent(told -> lines.addAll(told.forPeople()));
        lines.addAll(losses.lines());
        if (!isOn) {
            lines.add("the scrub begins at feature level 9");
        }
        return String.join(System.lineSeparator(), lines);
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
    public String asJson(List<Json.Member> first) {
        List<Json.Member> members = new ArrayList<>(first);
        members.addAll(
                OperatorCallJson.write(new Scrubs(isOn, groups, nodes, Optional.empty()))
                        .members());
        archive.ifPresent(told -> members.add(new Json.Member("Archive", told.asJson())));
        members.add(new Json.Member("Losses", new Json.Raw(Long.toString(lost))));
        return new Json.Obj(members).written();
    }
}
