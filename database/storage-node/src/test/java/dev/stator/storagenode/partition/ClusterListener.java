package dev.stator.storagenode.partition;

import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.History.Operation;

/** Sees what happens in a {@link ScriptedCluster}, at the moment when it happens. */
interface ClusterListener {
    default void invoked(Operation operation) {}

    /** A replica is about to evaluate a write: it has asked whether the caller still waits. */
    default void evaluates(Operation operation, ScriptedHost host, long committedLsn) {}

    /** The leader has added an entry to the log. */
    default void appended(LogEntry entry, ScriptedHost host) {}

    /** The log has not taken a command. */
    default void refused(byte[] command, ScriptedHost host) {}

    /** The entries above this one are lost. */
    default void truncated(long lsn) {}

    default void answered(Operation operation) {}

    default void stored(StoreBatch batch, ScriptedHost host) {}

    default void timestampClosed(long micros, ScriptedHost host, long committedLsn) {}

    /** The read of this key fails in the present step. */
    default void readFails(byte[] key) {}

    /** A leadership ends in the present step. */
    default void leadershipEnds() {}

    /** The replicas are those of a split's child from now on. The log ends with that split. */
    default void followsChild(ReplicaDescriptor child) {}

    default void stepEnded() {}
}
