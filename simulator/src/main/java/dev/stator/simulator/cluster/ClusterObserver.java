package dev.stator.simulator.cluster;

import dev.stator.model.table.TableId;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;

/** Observes the events inside the cluster, which no client can see. It must not interfere. */
public interface ClusterObserver {

    /** Returns the monitors of one shard's ports, for the rest of the node's incarnation. */
    default List<ShardMonitor> monitorsOf(SimulatedNode node, int shard) {
        return List.of();
    }

    /**
     * A storage shard of the node has done something; these are the replicas that it may have
     * changed ({@link ReplicaSelector}).
     */
    void storageEvent(SimulatedNode node, List<ReplicaStatus> replicas);

    /** Any role of a node gives its transport a message. */
    default void sent(Envelope envelope) {}

    /** The transport sends that message to this node, which is its receiver or a relay. */
    default void routed(Envelope envelope, NodeId next) {}

    /** A router takes a message in. */
    default void routerReceived(Envelope envelope) {}

    /** A replica has handed a batch of changes to the node's store. */
    void applied(SimulatedNode node, StoreBatch batch);

    /** A replica has handed the store a batch that replaces a damaged range. */
    default void repaired(SimulatedNode node, StoreBatch batch) {}

    /** The node's store has all of a snapshot, and nothing that follows it. */
    default void snapshotInstalled(SimulatedNode node, GroupId group) {}

    /** A job writes items into the table; no client has written them. */
    default void loads(TableId table) {}

    /** The node's process has ended, for any reason. */
    void crashed(SimulatedNode node);

    /** A replica has stopped by itself; no fault that is simulated gives it reason to. */
    void replicaStopped(SimulatedNode node, GroupId group, String reason);

    /** The node's code has failed: a violated invariant, or any other exception. */
    void failed(SimulatedNode node, Throwable cause);

    /** The node has entered the cluster, or was refused, in violation of a guarantee. */
    default void brokeMembership(SimulatedNode node, String what) {
        failed(node, new IllegalStateException(what));
    }

    /** The node cannot start from what is on its disk. */
    void cannotStart(SimulatedNode node, Throwable cause);
}
