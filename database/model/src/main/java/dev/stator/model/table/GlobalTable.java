package dev.stator.model.table;

import dev.stator.generator.Tag;
import dev.stator.generator.Withers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What one replica knows of its global table.
 *
 * @param region the region of this replica
 * @param generation rises with each added replica and each change of a shared setting
 * @param round counts the passes that all regions have completed; it determines when tombstones are
 *     purged
 * @param replicas all of them, including this one. The first one decides on changes
 * @param disassociationProtection of this replica only
 * @param capacityMillis when its capacity was last changed; the latest change wins. Zero if that is
 *     not known
 * @param intent this replica's last one; null before the first
 */
@Withers
public record GlobalTable(
        String region,
        long generation,
        long round,
        List<Replica> replicas,
        boolean disassociationProtection,
        long capacityMillis,
        @Nullable Intent intent)
        implements GlobalTableWithers {
    /** A tombstone is purged once its round is this far below the table's. */
    public static final int TOMBSTONE_ROUNDS = 7;

    public static final int REPLICAS_MAX = 10;

    public GlobalTable {
        replicas = List.copyOf(replicas);
    }

    public GlobalTable(String region, long generation, long round, List<Replica> replicas) {
        this(region, generation, round, replicas, true, 0, null);
    }

    /**
     * A record that a replica stores before it asks another one for a change. The receiver reads it
     * back from the sender's region, so it refuses requests from a copy of that region. If replicas
     * try to delete each other, the one with the highest number survives.
     *
     * @param digest identifies the call
     */
    public record Intent(long number, String digest) {
        /** Shows a remote region that this one supports intents, but has stored none. */
        public static final Intent NONE = new Intent(0, "");

        /** The digest that a replica stores before it notifies the others that it has left. */
        public static final String LEAVING = "leaving";
    }

    /**
     * The table in one region.
     *
     * @param id differs from that of every other replica, also of an earlier one in this region
     * @param reachedGeneration the last one that this remote replica was seen to have in full; zero
     *     if it is not known
     */
    @Withers
    public record Replica(
            String region,
            String id,
            Status status,
            ReplicaOverrides overrides,
            long reachedGeneration,
            Fault fault)
            implements GlobalTableReplicaWithers {
        public Replica(String region, String id, Status status) {
            this(region, id, status, ReplicaOverrides.NONE);
        }

        public Replica(String region, String id, Status status, ReplicaOverrides overrides) {
            this(region, id, status, overrides, 0, Fault.NONE);
        }

        public boolean lacks(long generation) {
            return reachedGeneration > 0 && reachedGeneration < generation;
        }

        /** Returns the replica without this region's observations of it. */
        public Replica asShared() {
            return new Replica(region, id, status, overrides);
        }
    }

    /** Why a replica that has not left takes no part. */
    public enum Fault {
        @Tag(0)
        NONE,
        /** Its region answers, and has no such table. */
        @Tag(1)
        MISSING,
        /** It was restored from old copies, or is in a second cluster. */
        @Tag(2)
        REFUSED
    }

    /** Each replica decides on its own status, and the others copy it. */
    public enum Status {
        @Tag(0)
        CREATING,
        @Tag(1)
        ACTIVE,
        @Tag(2)
        DELETING,
        @Tag(3)
        DISASSOCIATING;

        public boolean isLeaving() {
            return this == DELETING || this == DISASSOCIATING;
        }
    }

    /**
     * The history of a table's replicas, which it keeps even after it has become regional.
     *
     * @param ids of the replicas that have left or were removed, the latest last
     * @param round where the rounds go on if the table becomes global again
     * @param seededMillis when other regions had filled the table; zero if it began in this one
     * @param removals the last one of each region
     * @param endedBy the region whose operator has made the table regional; empty once this
     *     region's has accepted that
     * @param isIncomplete whether it became regional before it was filled. It stays closed until an
     *     operator accepts that
     */
    @Withers
    public record FormerReplicas(
            List<String> ids,
            long round,
            long seededMillis,
            List<Removal> removals,
            String endedBy,
            boolean isIncomplete)
            implements GlobalTableFormerReplicasWithers {
        public static final int IDS_MAX = 32;
        public static final FormerReplicas NONE = new FormerReplicas(List.of(), 0, 0);

        public FormerReplicas {
            ids = List.copyOf(ids);
            removals = List.copyOf(removals);
        }

        public FormerReplicas(List<String> ids, long round, long seededMillis) {
            this(ids, round, seededMillis, List.of(), "", false);
        }

        public FormerReplicas with(String id, long presentRound) {
            return withIds(appended(ids, id)).withRound(presentRound);
        }

        public FormerReplicas with(Removal removal) {
            return withRemovals(appended(withoutRemovalOf(removal.region()).removals, removal));
        }

        public FormerReplicas withoutRemovalOf(String region) {
            return withRemovals(
                    removals.stream().filter(it -> !it.region().equals(region)).toList());
        }

        private static <T> List<T> appended(List<T> earlier, T last) {
            List<T> all = new ArrayList<>(earlier);
            all.add(last);
            return all.subList(Math.max(0, all.size() - IDS_MAX), all.size());
        }

        public boolean hasLostRegions() {
            return !removals.isEmpty() || isIncomplete;
        }

        public Optional<Removal> removalOf(String region) {
            return removals.stream().filter(it -> it.region().equals(region)).findFirst();
        }

        /** Returns a removal for which the table keeps its versions and all tombstones. */
        public Optional<Removal> keptRemoval() {
            return removals.stream().filter(Removal::keepsVersions).findFirst();
        }
    }

    /**
     * A replica that was separated from this one without a last exchange of writes. Both sides have
     * one.
     *
     * @param ownRegion and {@code ownId} are those that this table had
     * @param round this table's at the time. Its tombstones of much earlier rounds were purged
     * @param roundBeganMillis no tombstone from after this time was purged
     * @param arrivedUpToMillis the other's writes from before this time had arrived; zero if that
     *     is not known
     * @param hasEndedHere whether another region's operator has thereby made this table regional
     */
    @Withers
    public record Removal(
            String region,
            String id,
            String ownRegion,
            String ownId,
            long round,
            long roundBeganMillis,
            long arrivedUpToMillis,
            long sinceMillis,
            boolean keepsVersions,
            boolean hasEndedHere)
            implements GlobalTableRemovalWithers {}

    /**
     * What the partitions must know.
     *
     * @param remoteIds the replicas whose writes they take; none while a regional table keeps
     *     versions
     */
    public record Definition(String region, long round, List<String> remoteIds) {
        /** Stands for the sender of the writes that an operator fetches from a removed region. */
        public static final String OPERATOR = "";

        public Definition {
            remoteIds = List.copyOf(remoteIds);
        }

        public boolean takesWritesOf(String replicaId) {
            return remoteIds.contains(replicaId) || replicaId.equals(OPERATOR);
        }
    }

    public Optional<Replica> replicaIn(String name) {
        return replicas.stream().filter(replica -> replica.region().equals(name)).findFirst();
    }

    public Optional<Replica> replicaWith(String id) {
        return replicas.stream().filter(replica -> replica.id().equals(id)).findFirst();
    }

    /** Allocates nothing, since every request to the table asks for it. */
    public Replica own() {
        for (int i = 0; i < replicas.size(); i++) {
            if (replicas.get(i).region().equals(region)) {
                return replicas.get(i);
            }
        }
        throw new IllegalStateException("no replica in the own region " + region);
    }

    public boolean decides() {
        return replicas.getFirst().region().equals(region);
    }

    public boolean hasReplicaThatIs(Status status) {
        return replicas.stream().anyMatch(replica -> replica.status() == status);
    }

    /** Returns whether no replica is being added or is leaving. */
    public boolean areAllActive() {
        return replicas.stream().allMatch(replica -> replica.status() == Status.ACTIVE);
    }

    /** Returns whether a remote replica still lacks a change of the shared settings. */
    public boolean isChangeInProgress() {
        return replicas.stream().anyMatch(it -> it.lacks(generation));
    }

    /**
     * Returns whether this replica is so many rounds behind a remote one that its writes are
     * refused there.
     */
    public boolean isRefusedBy(GlobalTable remote) {
        return remote.round > round + 1;
    }

    /** Returns whether this replica is leaving, and all its writes have reached the others. */
    public boolean hasDeliveredWrites() {
        return intent != null && intent.digest().equals(Intent.LEAVING);
    }

    public GlobalTable withEach(UnaryOperator<Replica> change) {
        return withReplicas(replicas.stream().map(change).toList());
    }

    public List<Replica> remotes() {
        return replicas.stream().filter(replica -> !replica.region().equals(region)).toList();
    }

    public Definition definition() {
        return new Definition(region, round, remotes().stream().map(Replica::id).toList());
    }
}
