package dev.stator.protocol.admin;

import java.util.List;

/**
 * A group of a partition.
 *
 * @param table its name; of the group of the cluster's own metadata it is empty
 * @param leader by name; empty where none is known
 */
public record GroupReport(long group, String table, String leader, List<MemberReport> members) {
    public GroupReport {
        members = List.copyOf(members);
    }
}
