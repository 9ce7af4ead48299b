package dev.stator.server.runtime;

import dev.stator.core.partition.ClockDispute;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;

/** What a node asks its process about the cluster, and tells it. From any thread. */
public interface ClusterNews {
    /** For one who does not mind: all nodes are of one version, and there for ever. */
    ClusterNews NONE = new ClusterNews() {};

    /** Whether the node may lead groups: not while its wall clock is wrong. */
    default boolean mayLead() {
        return true;
    }

    default ClockDispute clockDispute() {
        return ClockDispute.NONE;
    }

    /** Whether the node fails its canaries, so that others should lead where they can. */
    default boolean isWithdrawn() {
        return false;
    }

    /** The highest feature level that every node of the cluster offers at present. */
    default int offeredLevel() {
        return FeatureLevel.HIGHEST;
    }

    /** This feature level is in force. */
    default void levelInForce(int level) {}

    /** The cluster has these nodes, or had them a moment ago. */
    default void nodesKnown(NodeList nodes) {}
}
