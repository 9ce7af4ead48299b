package dev.stator.storagenode.shard.split;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.Optional;

/**
 * What splits and key ownership ask of the other parts of their shard. All calls are made on the
 * shard's thread.
 */
public interface SplitHost {
    /** Returns the replica of a group, unless it is joining and has no log yet. */
    Optional<HostedReplica> member(GroupId group);

    /**
     * Creates the replica of a child that was split off at an LSN, unless it exists or was dropped.
     */
    void hostChild(ReplicaDescriptor child, long lsn);

    /** Reports that the parent has applied a split. */
    void wasSplit(HostedReplica parent);

    /**
     * Abandons the partial snapshots without a replica that overlap a range which is about to be
     * deleted.
     */
    void abandonOrphans(ReplicaDescriptor deleted);

    /**
     * Abandons the partial snapshot of a replica if its range has a key that is about to be
     * deleted.
     */
    void abandonPartialSnapshot(HostedReplica replica, PlacementKey key);
}
