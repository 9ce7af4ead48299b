package dev.stator.tools.report;

import dev.stator.model.admin.GroupCall.Group;
import dev.stator.model.admin.GroupCall.Groups;
import dev.stator.model.admin.GroupCall.Replica;
import dev.stator.model.admin.GroupCall.ReplicaState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats the response of ListGroups, one line for each group. */
public final class GroupTable {
    private static final String ROW = "%-9s %-30s %-16s %s";

    private GroupTable() {}

    public static String of(Groups page) {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("partition", "table", "leader", "replicas"));
        for (Group group : page.groups()) {
            lines.add(
                    ROW.formatted(
                            group.group(),
                            nameOf(group.table()),
                            group.leader().isEmpty() ? "(none)" : group.leader(),
                            group.members().stream()
                                    .map(GroupTable::described)
                                    .collect(Collectors.joining(", "))));
        }
        page.lastGroup().ifPresent(last -> lines.add("More follow: add --after " + last));
        return String.join(System.lineSeparator(), lines);
    }

    /** Returns the name of a group's table; the system group has none. */
    static String nameOf(String table) {
        return table.isEmpty() ? "(metadata)" : table;
    }

    private static String described(Replica member) {
        List<String> labels = new ArrayList<>();
        if (!member.role().equals("STORAGE")) {
            labels.add(member.role().toLowerCase(Locale.ROOT));
        }
        boolean hasProblem = member.state().isPresent() && !member.is(ReplicaState.OK);
        if (member.is(ReplicaState.AWAY)) {
            labels.add(NodeTable.DOWN);
        } else if (hasProblem) {
            labels.add(member.state().orElseThrow().name().toLowerCase(Locale.ROOT));
        }
        // The server reports a lag of at least one entry for any member that does not follow the
        // log.
        boolean showsLag = member.missingEntries() > (hasProblem ? 1 : 0);
        return member.node()
                + (labels.isEmpty() ? "" : " (" + String.join(", ", labels) + ")")
                + (showsLag ? " -" + member.missingEntries() : "");
    }
}
