package dev.stator.tools.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * One answer of ListGroups.
 *
 * @param last the group behind which the next page begins; empty on the last page
 */
public record GroupPage(List<Group> groups, Optional<String> last) {
    private static final JsonFactory FACTORY = new JsonFactory();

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
        List<Group> groups = new ArrayList<>();
        Map<String, String> group = new TreeMap<>();
        Map<String, String> member = new TreeMap<>();
        List<Replica> members = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            boolean inMember = false;
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token == JsonToken.START_ARRAY) {
                    inMember = "Members".equals(parser.currentName());
                } else if (token == JsonToken.END_ARRAY) {
                    inMember = false;
                } else if (token.isScalarValue()) {
                    (inMember ? member : group).put(parser.currentName(), parser.getString());
                } else if (token == JsonToken.END_OBJECT && inMember) {
                    members.add(replica(member));
                    member.clear();
                } else if (token == JsonToken.END_OBJECT && group.containsKey("Group")) {
                    groups.add(group(group, List.copyOf(members)));
                    group.clear();
                    members.clear();
                }
            }
        }
        return new GroupPage(groups, Optional.ofNullable(group.get("LastGroup")));
    }

    private static Group group(Map<String, String> fields, List<Replica> members) {
        String table = fields.getOrDefault("Table", "");
        return new Group(
                fields.getOrDefault("Group", ""),
                table.isEmpty() ? "(metadata)" : table,
                fields.getOrDefault("Leader", ""),
                members);
    }

    private static Replica replica(Map<String, String> fields) {
        return new Replica(
                fields.getOrDefault("Node", ""),
                fields.getOrDefault("Role", "STORAGE"),
                Long.parseLong(fields.getOrDefault("MissingEntries", "0")),
                fields.getOrDefault("State", ""));
    }
}
