package dev.stator.router.routing;

import dev.stator.protocol.items.CallTimes;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.replication.NodeId;

/** Waits for the answer of a storage node. */
interface ReplicaCaller extends CallAttempts.Owner {
    void answered(NodeId from, PartitionResponse response);

    /** Takes the times that a node sends before its answer. */
    default void onTimes(CallTimes times) {}
}
