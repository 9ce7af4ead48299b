package dev.stator.protocol.admin;

import java.util.List;

/**
 * A replication group, for operators.
 *
 * @param table the table's name; empty for the system group
 * @param leader the leader's node name, or empty if it is unknown
 */
public record GroupReport(long group, String table, String leader, List<MemberReport> members) {
    public GroupReport {
        members = List.copyOf(members);
    }
}
