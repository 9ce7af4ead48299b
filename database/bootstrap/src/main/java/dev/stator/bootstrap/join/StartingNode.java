package dev.stator.bootstrap.join;

import dev.stator.replication.NodeId;
import java.util.UUID;

/**
 * A node that enters a cluster, with what it needs if the cluster is new.
 *
 * @param shards the largest number of shards that it accepts for a new cluster
 * @param clusterId a random id, which is used if this node creates the cluster
 */
public record StartingNode(NodeId node, int shards, UUID clusterId) {}
