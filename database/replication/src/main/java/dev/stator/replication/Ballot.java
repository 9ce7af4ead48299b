package dev.stator.replication;

import org.jspecify.annotations.Nullable;

/**
 * A ballot of a replication group: rounds are ordered, and within a round the owner decides, so
 * that two nodes never use the same ballot. Only its owner proposes in a ballot ("Paxos Made
 * Simple", section 2.2).
 */
public record Ballot(long round, NodeId owner) implements Comparable<Ballot> {
    /** Below every ballot that is ever used. */
    public static final Ballot NONE = new Ballot(0, new NodeId(0, 0));

    /** A message of a run does not outlive so many later ones. */
    private static final int INCARNATION_MODULUS = 1 << 10;

    @Override
    public int compareTo(Ballot other) {
        int byRound = Long.compare(round, other.round);
        return byRound != 0 ? byRound : owner.compareTo(other.owner);
    }

    public boolean isAbove(Ballot other) {
        return compareTo(other) > 0;
    }

    /** The lowest ballot of the given owner that is above this one. */
    public Ballot next(NodeId newOwner) {
        return new Ballot(round + 1, newOwner);
    }

    /**
     * The lowest ballot above this one that a run of a node may use. No two runs that can still
     * hear of each other share any: one that has forgotten its ballots, with its disk or what was
     * not on it, does not take a promise for its own that was made to an earlier run.
     */
    Ballot next(NodeId newOwner, long incarnation) {
        long lowest = round + 1;
        return new Ballot(
                lowest + Math.floorMod(incarnation - lowest, INCARNATION_MODULUS), newOwner);
    }

    /** Written out, as for {@link NodeId}. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ballot that && round == that.round && owner.equals(that.owner);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(round) * 31 + owner.hashCode();
    }

    @Override
    public String toString() {
        return round + "." + Long.toHexString(owner.high() >>> 48);
    }
}
