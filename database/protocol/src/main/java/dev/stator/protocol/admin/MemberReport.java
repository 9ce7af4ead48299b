package dev.stator.protocol.admin;

import dev.stator.replication.Member;

/**
 * A member of a group.
 *
 * @param node the node's name
 * @param missingEntries the log entries that it lacks, by the leader's last report
 */
public record MemberReport(String node, Member.Role role, long missingEntries) {}
