package dev.stator.replication;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The members of the configuration in force, as their leader counts them. */
final class Electorate {
    private final Configuration configuration;

    /** The present members, and their successors where there are any. */
    private final Half[] halves;

    private final boolean leaderMayLead;

    /**
     * Members of whom a majority is needed.
     *
     * @param hasSelf whether the leader is one of them, with a vote
     * @param others without the leader
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Half(boolean hasSelf, Progress[] others) {
        static Half of(List<Member> members, NodeId self, Map<NodeId, Progress> followers) {
            List<Member> voters = members.stream().filter(Member::votes).toList();
            Progress[] others =
                    voters.stream()
                            .filter(member -> !member.node().equals(self))
                            .map(member -> followers.get(member.node()))
                            .toArray(Progress[]::new);
            return new Half(others.length < voters.size(), others);
        }

        int majority() {
            return Configuration.majorityOf(others.length + (hasSelf ? 1 : 0));
        }

        long agreedLsn(long selfLsn) {
            long[] matches = new long[others.length + (hasSelf ? 1 : 0)];
            for (int i = 0; i < others.length; i++) {
                matches[i] = others[i].matchLsn;
            }
            if (hasSelf) {
                matches[others.length] = selfLsn;
            }
            Arrays.sort(matches);
            return matches[matches.length - majority()];
        }

        boolean grants(long nowNanos) {
            int granted = hasSelf ? 1 : 0;
            for (Progress other : others) {
                granted += other.holdsGrant(nowNanos) ? 1 : 0;
            }
            return granted >= majority();
        }
    }

    /**
     * @param followers all members but the leader, at least
     */
    Electorate(Configuration configuration, NodeId self, Map<NodeId, Progress> followers) {
        this.configuration = configuration;
        this.leaderMayLead = configuration.mayLead(self);
        Half present = Half.of(configuration.members(), self, followers);
        this.halves =
                configuration.isJoint()
                        ? new Half[] {present, Half.of(configuration.successors(), self, followers)}
                        : new Half[] {present};
    }

    Configuration configuration() {
        return configuration;
    }

    /** Whether the leader is one of the storage members. */
    boolean hasLeader() {
        return leaderMayLead;
    }

    /**
     * Up to where a quorum has the leader's log on disk.
     *
     * @param selfLsn up to where the leader has
     */
    long agreedLsn(long selfLsn) {
        long lsn = halves[0].agreedLsn(selfLsn);
        return halves.length == 1 ? lsn : Math.min(lsn, halves[1].agreedLsn(selfLsn));
    }

    /** Whether a quorum, the leader included, has granted it a lease that still runs. */
    boolean grantsLease(long nowNanos) {
        return halves[0].grants(nowNanos) && (halves.length == 1 || halves[1].grants(nowNanos));
    }
}
