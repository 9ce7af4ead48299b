package dev.stator.protocol.admin;

import dev.stator.replication.Member;

/**
 * A member of a group.
 *
 * @param node by name
 * @param missingEntries of the log, as the leader has told lately
 */
public record MemberReport(String node, Member.Role role, long missingEntries) {}
