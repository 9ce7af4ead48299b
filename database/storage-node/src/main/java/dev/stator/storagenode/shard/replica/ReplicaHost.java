package dev.stator.storagenode.shard.replica;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.partitions.SplitFinding;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;

/**
 * What a replica asks of the parts of its shard that handle many replicas. All calls are made on
 * the shard's thread.
 */
public interface ReplicaHost {
    /** Returns the backlogs of the shard. */
    Backlogs backlogs();

    /** Flushes the replica once the current events are handled. */
    void flushLater(HostedReplica replica);

    /** Stops the replica once the current events are handled: it cannot apply an entry. */
    void onDefect(ReplicaStorage storage);

    /** Drops the replica once the current events are handled: its group has removed it. */
    void removed(HostedReplica replica, ReplicaRecord.Removal removal);

    /** Reports that a joining replica has its first log. */
    void joined(HostedReplica replica);

    /** Reports that the first record of a replica in this incarnation is durable. */
    void logged(GroupId group);

    /**
     * Reports that the replica has gained or lost the leadership, or that the members of the group
     * that it leads have changed.
     */
    void leadershipChanged(HostedReplica replica, Ballot ballot, boolean leads);

    /** Reports the request rates of a window that has ended, and whether they call for a split. */
    void onSplitFinding(SplitFinding finding);

    /** Reports a call, so that snapshots give way to clients. */
    void onCall();

    /** Reports a proposal, so that snapshots slow down when commits do. */
    void onProposed(GroupId group, long lsn);

    /** Reports that the store was given the batch of a committed entry. */
    void onBatch(HostedReplica replica, long lsn, StoreBatch batch);

    /**
     * Returns whether a committed entry is a split or waits behind one. The host applies it later.
     */
    boolean holdsBack(HostedReplica replica, LogEntry entry);

    /** Abandons the splits that the replica has not finished, as the parent or as the child. */
    void forgetSplits(HostedReplica replica);

    /** Offers a snapshot to a follower, if the shard can send one. */
    void snapshotNeeded(HostedReplica replica, NodeId follower);

    /** Abandons the snapshot that the group's replica is receiving. */
    void forgetSnapshot(GroupId group);

    /** Records in the store that the group has no items here. */
    void markNoStore(GroupId group);

    /** Reports that a read of the replica has met damage, which starts a repair. */
    void damaged(HostedReplica replica, String detail);

    /** Returns whether the replica has damage that is not repaired yet. */
    boolean isDamaged(HostedReplica replica);

    /** Retries a read that has met damage, after a short pause. */
    void retryLater(Runnable again);
}
