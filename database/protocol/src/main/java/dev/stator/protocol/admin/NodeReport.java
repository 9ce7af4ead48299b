package dev.stator.protocol.admin;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import java.util.Optional;

/**
 * A node and its current state.
 *
 * @param isDown whether it does not answer
 * @param replicas the number of replicas that it has or is assigned
 * @param leads the number of groups that it leads
 * @param usage empty if it has not reported recently
 */
public record NodeReport(
        ClusterNode node, boolean isDown, int replicas, int leads, Optional<NodeUsage> usage) {}
