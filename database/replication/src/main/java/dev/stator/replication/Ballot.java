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

    /** No message of an incarnation outlives this many later incarnations. */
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
     * Returns the lowest higher ballot that this incarnation of a node may use. Incarnations whose
     * messages can overlap share no ballot. So a node that has forgotten its ballots, by a crash or
     * a lost disk, cannot count a promise that was made to an earlier incarnation.
     */
    Ballot next(NodeId newOwner, long incarnation) {
        long lowest = round + 1;
        return new Ballot(
                lowest + Math.floorMod(incarnation - lowest, INCARNATION_MODULUS), newOwner);
    }

    /** Is hand-written for speed, as in {@link NodeId}. */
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
