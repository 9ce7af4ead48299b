package dev.stator.core.operations.api;

import dev.stator.replication.Member;
import java.util.List;
import java.util.OptionalLong;

/**
 * Groups of partitions, as their nodes have told during this request.
 *
 * @param next where the next page begins; empty where this is the last one
 */
public record GroupsResponse(List<Group> groups, OptionalLong next) implements ApiResponse {
    public GroupsResponse {
        groups = List.copyOf(groups);
    }

    /**
     * A group.
     *
     * @param table its name; empty for the system group
     * @param leader the name of the node that holds the lease; empty where none does
     */
    public record Group(long group, String table, String leader, List<Replica> members) {
        public Group {
            members = List.copyOf(members);
        }
    }

    /**
     * A member of a group.
     *
     * @param node by name
     * @param missingEntries of the log; at least one for a member that does not follow the log
     */
    public record Replica(String node, Member.Role role, long missingEntries, State state) {}

    /** How a member is. */
    public enum State {
        /** It has all that its role needs, and keeps up with the leader if there is one. */
        OK,
        /** It lacks entries that were committed before the request. */
        BEHIND,
        /** It waits for its items. */
        INCOMPLETE,
        /** Its node has no replica of the group. */
        MISSING,
        DAMAGED,
        STOPPED,
        /** Its node does not answer. */
        AWAY,
        /** Its node, or that of its leader, could not be asked. */
        UNKNOWN
    }
}
