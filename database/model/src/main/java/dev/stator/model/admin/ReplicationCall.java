package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import dev.stator.generator.Tag;
import dev.stator.generator.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The calls about the replication of global tables. */
public sealed interface ReplicationCall<A> extends OperatorCall<A> {
    record ListReplication(Optional<String> startAfter) implements ReplicationCall<Replication> {}

    /**
     * @param lastTable where the next page begins; empty on the last one
     */
    record Replication(
            List<ReplicatedTable> tables,
            Optional<String> lastTable,
            @Default("[]") List<EndedTable> ended,
            @Default("[]") List<RemovedReplica> removed,
            @Default("[]") List<LostReplica> lost) {}

    /**
     * A table that another region lists with a replica here, which this one lacks. The first page
     * has the first few.
     */
    record LostReplica(String account, String table, String region) {
        public String describe() {
            return "region " + region + " lists a replica here, which this region has lost";
        }
    }

    /**
     * A table that has become regional, and waits for an operator to accept that.
     *
     * @param endedBy the region that has reported a removal
     * @param incomplete whether it was still being filled, and so is closed
     */
    record EndedTable(String account, String table, Optional<String> endedBy, boolean incomplete) {
        public String describe() {
            return endedBy.map(region ->
                            "its replication has ended without a command in this region, as "
                                    + region
                                    + " tells")
                            .orElse("it has lost its other regions")
                    + (incomplete
                            ? "; it may lack items, and stays CREATING"
                            : "; its writes reach no other region");
        }
    }

    /**
     * @param keepsVersions whether this region can still tell which of the two has the later write
     * @param removedHere whether this region is the one that was removed
     */
    record RemovedReplica(
            String account,
            String table,
            String region,
            Instant since,
            boolean keepsVersions,
            boolean removedHere) {}

    /** Has all regions of a global table compare their items with each other's. */
    record VerifyReplication(String account, String table)
            implements ReplicationCall<Verification> {}

    /**
     * @param request the verification has ended once the table's {@code verifiedRequest} reaches it
     */
    record Verification(long request) {}

    /**
     * A global table, as its replicator in this region has last stored it.
     *
     * @param roundOverdue whether the round has lasted three times its length
     * @param verifiedRequest the last request of this region for which all regions have been
     *     verified against each other
     */
    record ReplicatedTable(
            String account,
            String table,
            String region,
            long round,
            Instant roundBegan,
            boolean roundOverdue,
            long verifiedRequest,
            List<PeerRegion> peers) {}

    /**
     * The replication between this region and another.
     *
     * @param cause why it does not work
     * @param latencyMillis the age of the oldest write that the remote region has not acknowledged
     * @param pendingRecords an estimate from sequence numbers, which also count other entries
     * @param arrivedUpTo the remote region has all writes that were acknowledged here before this
     *     time
     * @param receivedUpTo this region has all writes that the remote region acknowledged before
     *     this time
     * @param round the remote region's, if it has answered
     * @param verified when this region last finished comparing its items with the remote region's
     * @param findingCount all differences that this region has found in the remote region
     * @param peerFindingCount all that the remote region has found in any region; it has their
     *     evidence
     * @param findings the latest of this region's
     */
    @Withers
    record PeerRegion(
            String region,
            State state,
            Optional<String> cause,
            long latencyMillis,
            long pendingRecords,
            Optional<Instant> arrivedUpTo,
            Optional<Instant> receivedUpTo,
            Optional<Long> round,
            Optional<Instant> verified,
            long findingCount,
            long peerFindingCount,
            List<Finding> findings,
            @Inline Lag lag)
            implements ReplicationCallPeerRegionWithers {
        /** A remote region is behind once a write has waited this long for it. */
        public static final long BEHIND_MILLIS = 60_000;

        /** Returns whether the writes reach the remote region, but late. */
        public boolean isBehind() {
            return state.isWorking() && state != State.SEEDING && latencyMillis > BEHIND_MILLIS;
        }

        public static PeerRegion starting(String region) {
            return new PeerRegion(
                    region,
                    State.STARTING,
                    Optional.empty(),
                    0,
                    0,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    0,
                    0,
                    List.of(),
                    Lag.NONE);
        }
    }

    /**
     * How far this region is behind a remote region. It is computed for each answer, and never
     * stored.
     *
     * @param stalenessMillis the age of the oldest write of the remote region that it may lack;
     *     empty while this replica is being filled, or a new remote region has not answered
     * @param stale whether that is far above what it is with a working link
     * @param caughtUp whether the link works, the staleness is normal, and all writes from before
     *     the last outage are here
     */
    record Lag(
            Optional<Long> stalenessMillis,
            @Default("false") boolean stale,
            @Default("false") boolean caughtUp) {
        public static final Lag NONE = new Lag(Optional.empty(), false, false);
    }

    /**
     * A key for which the remote region lacked what this region had.
     *
     * @param key its attributes, truncated to a bounded length
     * @param peer empty if the remote region had neither an item nor a tombstone
     */
    record Finding(Instant found, String key, Copy local, Optional<Copy> peer) {
        public String describe() {
            return "key %s: here %s; there %s"
                    .formatted(key, local.describe(), peer.map(Copy::describe).orElse("nothing"));
        }
    }

    /**
     * The version of an item or tombstone in one region.
     *
     * @param micros since 1970, as decimal digits
     * @param region where it was written
     * @param checksum of the attributes, as hexadecimal digits
     */
    record Copy(String micros, String region, boolean deleted, String checksum) {
        String describe() {
            return deleted
                    ? "a delete of version %s in %s".formatted(micros, region)
                    : "version %s in %s with checksum %s".formatted(micros, region, checksum);
        }
    }

    enum State {
        /** The remote region or the partitions of the table are not ready yet. */
        @Tag(1)
        STARTING,
        @Tag(2)
        SEEDING,
        /** A pass sends the writes that the stream cannot supply. */
        @Tag(3)
        CATCHING_UP,
        @Tag(4)
        ACTIVE,
        @Tag(5)
        UNREACHABLE,
        /** The remote region has no such replica. */
        @Tag(6)
        MISSING,
        /** One of the two regions was restored from old copies, or this one is a second cluster. */
        @Tag(7)
        REFUSED,
        /** The remote region answers, but reads here or writes there fail. */
        @Tag(8)
        FAILING,
        /** No process replicates the table. */
        @Tag(9)
        NOT_RUNNING,
        /** An operator of this region has paused the link. */
        @Tag(10)
        PAUSED;

        public boolean isWorking() {
            return this == STARTING || this == SEEDING || this == CATCHING_UP || this == ACTIVE;
        }
    }
}
