package dev.stator.core.wire;

import dev.stator.generator.Tag;
import dev.stator.replication.Member;
import java.util.List;
import java.util.Optional;

/**
 * What auto-admin is asked: the control plane. Only the auto-admin beside the system group's leader
 * acts.
 */
@Tag(12)
public sealed interface AdminMessage extends Message {

    @Tag(value = 1, since = FeatureLevel.FIRST)
    @To(Address.Role.ADMIN)
    record AdminCall(long callId, AdminRequest request) implements AdminMessage {}

    @Tag(value = 2, since = FeatureLevel.FIRST)
    @To(Address.Role.ROUTER)
    record AdminAnswer(long callId, AdminResponse response) implements AdminMessage {}

    /**
     * A node, and what is known of it at present.
     *
     * @param away it answers nothing
     * @param replicas that it has, or is to have
     * @param leads of so many groups
     * @param usage empty where it has not told it lately
     */
    record NodeReport(
            ClusterNode node, boolean away, int replicas, int leads, Optional<NodeUsage> usage) {}

    /**
     * A group of a partition.
     *
     * @param table its name; of the group of the cluster's own metadata it is empty
     * @param leader by name; empty where none is known
     */
    record GroupReport(long group, String table, String leader, List<MemberReport> members) {
        public GroupReport {
            members = List.copyOf(members);
        }
    }

    /**
     * A member of a group.
     *
     * @param node by name
     * @param missingEntries of the log, as the leader has told lately
     */
    record MemberReport(String node, Member.Role role, long missingEntries) {}
}
