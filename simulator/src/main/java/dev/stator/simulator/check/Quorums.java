package dev.stator.simulator.check;

import dev.stator.replication.Configuration;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.function.Predicate;

/** Counts quorums independently of the code under test. */
final class Quorums {
    private Quorums() {}

    /**
     * Returns whether the predicate holds for a majority of the voters, and in a joint
     * configuration also for a majority of their successors.
     */
    static boolean agree(Configuration configuration, Predicate<NodeId> holds) {
        return isMajority(configuration.members(), holds)
                && (configuration.successors().isEmpty()
                        || isMajority(configuration.successors(), holds));
    }

    private static boolean isMajority(List<Member> members, Predicate<NodeId> holds) {
        int lead = 0;
        for (Member member : members) {
            if (member.role() != Member.Role.ABSENT) {
                lead += holds.test(member.node()) ? 1 : -1;
            }
        }
        return lead > 0;
    }
}
