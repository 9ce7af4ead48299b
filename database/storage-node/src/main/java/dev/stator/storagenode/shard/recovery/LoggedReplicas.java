package dev.stator.storagenode.shard.recovery;

import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.format.ReplicaRecordCodec;
import dev.stator.protocol.format.StreamEntry;
import dev.stator.protocol.partitions.GroupRanges;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.replication.Limits;
import dev.stator.replication.LogEntry;
import dev.stator.replication.RecoveredReplica;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SpoolSink;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * Collects what the WAL holds about a shard's replicas, from its first record until the replicas
 * are opened. One thread at a time uses it, before the shard starts.
 */
public final class LoggedReplicas {
    private static final long NO_GROUP = -1;

    private final ShardPort port;
    private final ReplayBound bound;
    private final SequencedMap<GroupId, LoggedReplica> replicas = new TreeMap<>();
    private final SequencedMap<GroupId, ReplicaRecord.Dropped> dropped = new TreeMap<>();

    /**
     * The groups that have records but no checkpoint so far. Their earlier records went with a
     * deleted segment, and a later checkpoint must cover them all.
     */
    private final SequencedSet<GroupId> withoutCheckpoint = new LinkedHashSet<>();

    private GroupRanges ended = GroupRanges.NONE;
    private ReplayBound.DurableEnds ends = ReplayBound.DurableEnds.UNKNOWN;

    /** The highest group id whose log was lost with the node's disk, or {@link #NO_GROUP}. */
    private long logsLostUpTo = NO_GROUP;

    /**
     * A replica that the WAL has.
     *
     * @param changeLogLsn as in {@link ReplicaRecord.Hosted}
     */
    public record LoggedReplica(
            ReplicaDescriptor descriptor, RecoveredReplica durable, long changeLogLsn) {}

    public LoggedReplicas(ShardPort port, Limits limits) {
        this.bound = new ReplayBound(limits);
        this.port = port;
    }

    /**
     * Records that the node has lost its earlier replicas, with all their promises. A replica of a
     * group up to this one takes part only after its leader has readmitted it, unless the WAL has
     * it. Groups with higher ids were created after the loss.
     */
    public void logsLostUpTo(GroupId group) {
        logsLostUpTo = group.value();
    }

    public boolean mayHaveLostLogOf(GroupId group) {
        return group.value() <= logsLostUpTo;
    }

    /** Takes the next record of the WAL that belongs to this shard. */
    public void recover(GroupId group, byte[] encoded) {
        replay(group, ReplicaRecordCodec.decode(encoded));
    }

    void replay(GroupId group, ReplicaRecord record) {
        switch (record) {
            case ReplicaRecord.Hosted(
                            ReplicaDescriptor descriptor,
                            var state,
                            long changeLogLsn) -> {
                LoggedReplica fresh =
                        new LoggedReplica(descriptor, new RecoveredReplica(), changeLogLsn);
                fresh.durable.replay(state);
                replicas.put(group, fresh);
                dropped.remove(group);
                withoutCheckpoint.remove(group);
                bound.onGrowth(fresh.durable.sizeBytes(), replicas.values(), ends);
            }
            case ReplicaRecord.Progress(var progress) -> {
                LoggedReplica known = replicas.get(group);
                if (known != null) {
                    long bytesBefore = known.durable.sizeBytes();
                    known.durable.replay(progress);
                    bound.onGrowth(
                            known.durable.sizeBytes() - bytesBefore, replicas.values(), ends);
                } else {
                    withoutCheckpoint.add(group);
                }
            }
            case ReplicaRecord.Dropped tombstone -> {
                replicas.remove(group);
                withoutCheckpoint.remove(group);
                dropped.put(group, tombstone);
            }
            case ReplicaRecord.Ended(GroupRanges groups) -> ended = ended.with(groups.ranges());
            case ReplicaRecord.Forgotten _ -> dropped.remove(group);
        }
    }

    /**
     * Takes the last LSN of each group in the store and in the change log. Call it before the first
     * record.
     */
    public void filesEndAt(Map<Long, StorePosition> positions, Map<Long, Long> changeLogLsns) {
        ends = new ReplayBound.DurableEnds(positions, changeLogLsns);
    }

    /**
     * Checks that every group with records has a checkpoint or a tombstone. Call it after the last
     * record.
     */
    public void checkComplete() {
        Invariants.check(
                withoutCheckpoint.isEmpty(),
                "the WAL has records of a replica without a checkpoint");
    }

    public Collection<LoggedReplica> replicas() {
        return replicas.values();
    }

    /** Returns the tombstones that the WAL has. */
    public SequencedMap<GroupId, ReplicaRecord.Dropped> dropped() {
        return dropped;
    }

    public GroupRanges ended() {
        return ended;
    }

    public void clear() {
        ended = GroupRanges.NONE;
        replicas.clear();
        dropped.clear();
        ends = ReplayBound.DurableEnds.UNKNOWN;
    }

    /**
     * Records in a change log with unknown losses up to which LSN each group's entries may be
     * missing. Later entries are in the group's own log, and are given to it again. Call it after
     * the last record and before the start.
     */
    public void markLostChanges(Map<Long, StorePosition> positions) {
        replicas.forEach((group, known) -> port.recordChangeLogGap(group, known.durable.baseLsn()));
        for (GroupId group : dropped.keySet()) {
            StorePosition position = positions.get(group.value());
            if (position != null) {
                port.recordChangeLogGap(group, position.appliedLsn());
            }
        }
    }

    /**
     * Restores the entries that a crash took from the change log but not from the store, or records
     * that they are missing.
     *
     * @return whether the change log lacked anything
     */
    public boolean completeChanges(Map<Long, StorePosition> positions) {
        boolean lacked = markLostEnds(positions);
        for (LoggedReplica known : replicas.values()) {
            GroupId group = known.descriptor.group();
            StorePosition position = positions.getOrDefault(group.value(), StorePosition.NONE);
            lacked |= completeChanges(group, known.durable, position);
        }
        return lacked;
    }

    /** Records a gap for the entries that the change log had at a checkpoint and has lost since. */
    private boolean markLostEnds(Map<Long, StorePosition> positions) {
        boolean lacked = false;
        int groups = 0;
        for (LoggedReplica known : replicas.values()) {
            GroupId group = known.descriptor.group();
            if (known.changeLogLsn > ends.changeLogLsns().getOrDefault(group.value(), 0L)) {
                port.recordChangeLogGap(group, known.changeLogLsn);
                lacked = true;
                // A replica without items may have truncated its log before the change log was
                // synced.
                long appliedLsn =
                        positions.getOrDefault(group.value(), StorePosition.NONE).appliedLsn();
                groups += appliedLsn >= known.durable.baseLsn() ? 1 : 0;
            }
        }
        if (groups > 0) {
            port.streamRepair().reportLostEnds(groups);
        }
        return lacked;
    }

    private boolean completeChanges(GroupId group, RecoveredReplica log, StorePosition position) {
        if (isAhead(position, log)) {
            port.recordChangeLogGap(group, position.appliedLsn());
            return true;
        }
        boolean lacked = false;
        long changeLogLsn = ends.changeLogLsns().getOrDefault(group.value(), 0L);
        for (LogEntry entry : log.entries(changeLogLsn, position.appliedLsn())) {
            if (StreamEntry.isStreamed(entry)) {
                port.appendToChangeLog(group, entry);
                lacked = true;
            }
        }
        return lacked;
    }

    /**
     * Gives the spool the entries that the store has and the logs still hold, because a crash may
     * have taken them from it. Entries below a log's base were durable in the spool before the
     * truncation.
     *
     * @return whether there were any
     */
    public boolean completeSpool(SpoolSink spool, Map<Long, StorePosition> positions) {
        boolean hasSubmitted = false;
        for (LoggedReplica known : replicas.values()) {
            ReplicaDescriptor replica = known.descriptor;
            StorePosition position = positions.get(replica.group().value());
            if (position != null && spool.isArchived(replica.tableId())) {
                List<LogEntry> entries = known.durable.entries(0, position.appliedLsn());
                if (!entries.isEmpty() && isApplied(entries.getLast(), position)) {
                    spool.resubmit(replica.group(), new TableId(replica.tableId()), entries);
                    hasSubmitted = true;
                }
            }
        }
        return hasSubmitted;
    }

    /**
     * Returns whether an entry at or below the position is the one that the store has applied.
     * After a power failure the log may end with entries that a later leader has replaced.
     */
    private static boolean isApplied(LogEntry entry, StorePosition position) {
        try {
            return PartitionState.decode(position.state()).appliedBallot().equals(entry.ballot());
        } catch (MalformedEncodingException e) {
            return false;
        }
    }

    /** Returns whether the store has changes for a stream that the replica's log has lost. */
    private static boolean isAhead(StorePosition position, RecoveredReplica log) {
        if (position.appliedLsn() == 0 || position.isNoStore()) {
            return false;
        }
        try {
            PartitionState known = PartitionState.decode(position.state());
            return known.records().ownRows()
                    && !log.reaches(position.appliedLsn(), known.appliedBallot());
        } catch (MalformedEncodingException e) {
            return false; // The replica notices this too, and gets a snapshot.
        }
    }
}
