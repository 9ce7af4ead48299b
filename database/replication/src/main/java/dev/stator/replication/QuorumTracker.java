package dev.stator.replication;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Computes for a leader which LSN a quorum has stored, and whether a quorum grants it a lease. */
final class QuorumTracker {
    private final Configuration configuration;

    /** The present members, and their successors where there are any. */
    private final VoterSet[] voterSets;

    private final boolean leaderMayLead;

    /**
     * Members of whom a majority is needed.
     *
     * @param hasSelf whether the leader is one of them, with a vote
     * @param others without the leader
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record VoterSet(boolean hasSelf, Progress[] others) {
        static VoterSet of(List<Member> members, NodeId self, Map<NodeId, Progress> followers) {
            List<Member> voters = members.stream().filter(Member::votes).toList();
            Progress[] others =
                    voters.stream()
                            .filter(member -> !member.node().equals(self))
                            .map(member -> followers.get(member.node()))
                            .toArray(Progress[]::new);
            return new VoterSet(others.length < voters.size(), others);
        }

        int majority() {
            return Configuration.majorityOf(others.length + (hasSelf ? 1 : 0));
        }

        long quorumLsn(long selfLsn) {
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
                granted += other.holdsLease(nowNanos) ? 1 : 0;
            }
            return granted >= majority();
        }
    }

    /**
     * @param followers all members but the leader, at least
     */
    QuorumTracker(Configuration configuration, NodeId self, Map<NodeId, Progress> followers) {
        this.configuration = configuration;
        this.leaderMayLead = configuration.mayLead(self);
        VoterSet present = VoterSet.of(configuration.members(), self, followers);
        this.voterSets =
                configuration.isJoint()
                        ? new VoterSet[] {
                            present, VoterSet.of(configuration.successors(), self, followers)
                        }
                        : new VoterSet[] {present};
    }

    Configuration configuration() {
        return configuration;
    }

    /** Whether the leader is one of the storage members. */
    boolean includesLeader() {
        return leaderMayLead;
    }

    /**
     * Returns the LSN up to which a quorum has the leader's log on disk.
     *
     * @param selfLsn the leader's own durable LSN
     */
    long quorumLsn(long selfLsn) {
        long lsn = voterSets[0].quorumLsn(selfLsn);
        return voterSets.length == 1 ? lsn : Math.min(lsn, voterSets[1].quorumLsn(selfLsn));
    }

    /** Whether a quorum, the leader included, has granted it a lease that still runs. */
    boolean grantsLease(long nowNanos) {
        return voterSets[0].grants(nowNanos)
                && (voterSets.length == 1 || voterSets[1].grants(nowNanos));
    }
}
