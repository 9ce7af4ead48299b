package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** All pages of one listing by ListScrubs. */
public final class ScrubTable {
    private static final String ROW = "%-8s %-30s %-18s %s";

    private final List<ScrubbedGroup> groups = new ArrayList<>();
    private List<Json> nodes = List.of();
    private Optional<ScrubbedArchive> archive = Optional.empty();
    private LossTable losses = LossTable.of("{}");
    private long lost;
    private boolean isOn;

    /** Adds a page, and returns the group behind which the next one begins. */
    public Optional<String> add(String answer) {
        Json page = Json.parse(answer);
        page.member("Groups").list().forEach(group -> groups.add(new ScrubbedGroup(group)));
        if (nodes.isEmpty()) {
            nodes = page.member("Nodes").list();
        }
        isOn |= ScrubbedGroup.isTrue(page, "On");
        return Optional.of(page.member("LastGroup").text()).filter(last -> !last.isEmpty());
    }

    /** Adds the answer of DescribeArchive. */
    public void addArchive(String answer) {
        archive = ScrubbedArchive.of(answer);
        losses = LossTable.of(answer);
        lost = losses.count();
    }

    /**
     * Drops the nodes' files and all groups but those of a table and its indexes. Returns whether
     * any are left.
     */
    public boolean keepOnly(String table) {
        groups.removeIf(group -> !group.table().equals(table));
        nodes = List.of();
        Set<String> kept = groups.stream().map(ScrubbedGroup::id).collect(Collectors.toSet());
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

    List<Json> nodes() {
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
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("group", "table", "verified", "against"));
        for (ScrubbedGroup group : groups) {
            lines.add(ROW.formatted(group.id(), group.table(), group.verified(), group.against()));
            group.findings().forEach(finding -> lines.add("  " + ScrubbedGroup.describe(finding)));
        }
        nodes.forEach(node ->
                lines.add("files of %s: %s".formatted(node.member("Node").text(), files(node))));
        archive.ifPresent(told -> lines.addAll(told.forPeople()));
        lines.addAll(losses.lines());
        if (!isOn) {
            lines.add("the scrub begins at feature level 9");
        }
        return String.join(System.lineSeparator(), lines);
    }

    private static String files(Json node) {
        List<String> damaged = ScrubbedGroup.texts(node, "DamagedFiles");
        String checked = node.member("Checked").text();
        if (!ScrubbedGroup.isTrue(node, "Answers")) {
            return "no answer";
        } else if (checked.isEmpty()) {
            return "not checked since its start";
        }
        return "checked %s, %s"
                .formatted(
                        checked,
                        damaged.isEmpty() ? "sound" : "damaged: " + String.join(", ", damaged));
    }

    /**
     * @param first members that come before the listing
     */
    public String asJson(List<Json.Member> first) {
        List<Json.Member> members = new ArrayList<>(first);
        members.add(new Json.Member("On", new Json.Raw(Boolean.toString(isOn))));
        members.add(
                new Json.Member(
                        "Groups", new Json.Arr(groups.stream().map(ScrubbedGroup::json).toList())));
        members.add(new Json.Member("Nodes", new Json.Arr(nodes)));
        archive.ifPresent(told -> members.add(new Json.Member("Archive", told.asJson())));
        members.add(new Json.Member("Losses", new Json.Raw(Long.toString(lost))));
        StringBuilder text = new StringBuilder();
        new Json.Obj(members).write(text);
        return text.toString();
    }
}
