package dev.stator.protocol.admin;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeUsage;
import java.util.Optional;

/**
 * A node, and what is known of it at present.
 *
 * @param isDown it answers nothing
 * @param replicas that it has, or is to have
 * @param leads of so many groups
 * @param usage empty where it has not told it lately
 */
public record NodeReport(
        ClusterNode node, boolean isDown, int replicas, int leads, Optional<NodeUsage> usage) {}
