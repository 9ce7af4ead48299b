package dev.stator.simulator.check;

import dev.stator.replication.Configuration;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.function.Predicate;

/** Who makes up a quorum, counted apart from the code that is checked. */
final class Quorums {
    private Quorums() {}

    /** Whether it holds of a majority of the voters, and of one of their successors. */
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
