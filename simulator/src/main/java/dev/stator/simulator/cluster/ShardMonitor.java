package dev.stator.simulator.cluster;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StorePosition;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Observes, in order, the inputs and the actual effects of one shard during one incarnation. It
 * must not interfere.
 */
public interface ShardMonitor {
    /** A record of the log was read back. */
    default void recovered(GroupId group, ReplicaRecord record) {}

    /** All records were read back, and the change log has the groups up to these LSNs. */
    default void starting(Map<Long, Long> changeLogLsns) {}

    /** The replicas that were recovered have started. */
    default void started(Supplier<List<ReplicaStatus>> replicas) {}

    /** The shard is about to take a message. */
    default void arriving(Envelope envelope) {}

    /** A message leaves. */
    default void leaving(Envelope envelope) {}

    /** A record was handed to the log. */
    default void written(GroupId group, ReplicaRecord record) {}

    /** The shard's records up to this count are durable. The shard may not know that yet. */
    default void durable(long records) {}

    /** The store has these groups' effects on the disk up to these LSNs. */
    default void flushed(Map<Long, Long> lsns) {}

    /** A batch was handed to the store. */
    default void applying(StoreBatch batch) {}

    /** The node's store has these positions on the disk, whether or not the shard was notified. */
    default void storeDurable(Map<Long, StorePosition> positions) {}

    /** The change log was given an entry. */
    default void kept(GroupId group, LogEntry entry) {}

    /** The change log was given a gap marker: it lacks the entries up to this LSN. */
    default void keptFrom(GroupId group, long lsn) {}

    /** All that the change log was given is on the disk. */
    default void changesDurable() {}

    /** An event is over, and may have changed this replica ({@link ReplicaSelector}). */
    default void observed(ReplicaStatus replica) {}

    /** The shard has done all that follows from one event. */
    default void eventEnded(Supplier<List<ReplicaStatus>> replicas) {}
}
