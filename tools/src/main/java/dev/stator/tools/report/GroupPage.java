package dev.stator.tools.report;

import dev.stator.interchange.json.Json;
import java.util.List;
import java.util.Optional;

/**
 * One answer of ListGroups.
 *
 * @param last the group behind which the next page begins; empty on the last page
 */
public record GroupPage(List<Group> groups, Optional<String> last) {

    /**
     * A group.
     *
     * @param leader empty where it has none
     */
    public record Group(String id, String table, String leader, List<Replica> members) {}

    /**
     * A member of a group.
     *
     * @param state empty where the server is of a version that does not tell it
     */
    public record Replica(String node, String role, long missingEntries, String state) {}

    public static GroupPage of(String json) {
        Json page = Json.parse(json);
        return new GroupPage(
                page.member("Groups").list().stream().map(GroupPage::group).toList(),
                Optional.of(page.member("LastGroup")).filter(Json::isPresent).map(Json::text));
    }

    private static Group group(Json group) {
        String table = group.member("Table").text();
        return new Group(
                group.member("Group").text(),
                table.isEmpty() ? "(metadata)" : table,
                group.member("Leader").text(),
                group.member("Members").list().stream().map(GroupPage::replica).toList());
    }

    private static Replica replica(Json member) {
        return new Replica(
                member.member("Node").text(),
                member.member("Role").textOr("STORAGE"),
                member.member("MissingEntries").number(),
                member.member("State").text());
    }
}
