package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The answer of ListGroups, for people to read: a line for each group. */
public final class GroupTable {
    private static final String ROW = "%-8s %-30s %-16s %s";

    private GroupTable() {}

    public static String of(String json) {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("group", "table", "leader", "members"));
        for (GroupPage.Group group : GroupPage.of(json).groups()) {
            lines.add(
                    ROW.formatted(
                            group.id(),
                            group.table(),
                            group.leader().isEmpty() ? "(none)" : group.leader(),
                            group.members().stream()
                                    .map(GroupTable::described)
                                    .collect(Collectors.joining(", "))));
        }
        return String.join(System.lineSeparator(), lines);
    }

    private static String described(GroupPage.Replica member) {
        List<String> remarks = new ArrayList<>();
        if (!member.role().equals("STORAGE")) {
            remarks.add(member.role().toLowerCase(Locale.ROOT));
        }
        boolean isFlawed = !member.state().isEmpty() && !member.state().equals("OK");
        if (isFlawed) {
            remarks.add(member.state().toLowerCase(Locale.ROOT));
        }
        // One entry is the least that the server says of a member that does not follow the log.
        boolean showsLag = member.missingEntries() > (isFlawed ? 1 : 0);
        return member.node()
                + (remarks.isEmpty() ? "" : " (" + String.join(", ", remarks) + ")")
                + (showsLag ? " -" + member.missingEntries() : "");
    }
}
