package dev.stator.core.autoadmin;

import dev.stator.core.wire.NodeUsage;
import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.Optional;

/**
 * Which nodes have room and time for more replicas, at one moment.
 *
 * @param usages of the nodes that have told theirs lately; never iterated
 * @param areAsked false below the feature level from which nodes tell them
 */
record Headroom(Map<NodeId, NodeUsage> usages, boolean areAsked) {
    static final Headroom UNASKED = new Headroom(Map.of(), false);

    /** With less of its disk free a node is nearly full: others get replicas first. */
    static final int NEARLY_FULL_PERCENT = 15;

    /** With less it is full, and gives replicas away. Between the two nothing moves for space. */
    static final int FULL_PERCENT = 10;

    /** From this load on others get replicas first. */
    static final int BUSY_PERCENT = 70;

    /** By so much the free parts of two disks differ that count as equally full. */
    private static final int SAME_SPACE_PERCENT = 1;

    /** The same of two loads. */
    private static final int SAME_LOAD_PERCENT = 10;

    /** What speaks against giving a node a replica, the least first. */
    enum Strain {
        NONE,
        BUSY,
        NEARLY_FULL,
        FULL
    }

    Optional<NodeUsage> of(NodeId node) {
        return Optional.ofNullable(usages.get(node));
    }

    /** Whether the node has told what it was asked. */
    boolean isKnown(NodeId node) {
        return !areAsked || usages.containsKey(node);
    }

    Strain strain(NodeId node) {
        if (!hasRoom(node, 0)) {
            return isFull(node) ? Strain.FULL : Strain.NEARLY_FULL;
        }
        return loadPercent(node) >= BUSY_PERCENT ? Strain.BUSY : Strain.NONE;
    }

    boolean isFull(NodeId node) {
        return freePercent(node, 0) < FULL_PERCENT;
    }

    /** Whether a node is not nearly full, even with so much more. */
    boolean hasRoom(NodeId node, long addedBytes) {
        return freePercent(node, addedBytes) >= NEARLY_FULL_PERCENT;
    }

    /**
     * Whether a node may take so much from another one: it is neither nearly full nor busy, or no
     * more so than that one. Nodes that share a disk or a processor fill up together.
     */
    boolean mayRelieve(NodeId to, NodeId from, long addedBytes) {
        boolean hasSpace =
                hasRoom(to, addedBytes)
                        || freePercent(to, addedBytes) + SAME_SPACE_PERCENT >= freePercent(from, 0);
        boolean hasTime =
                loadPercent(to) < BUSY_PERCENT
                        || loadPercent(to) - SAME_LOAD_PERCENT <= loadPercent(from);
        return hasSpace && hasTime;
    }

    private int loadPercent(NodeId node) {
        return usages.getOrDefault(node, NodeUsage.NONE).loadPercent();
    }

    private double freePercent(NodeId node, long addedBytes) {
        NodeUsage usage = usages.getOrDefault(node, NodeUsage.NONE);
        return usage.diskBytes() == 0
                ? 100
                : 100.0 * (usage.freeBytes() - addedBytes) / usage.diskBytes();
    }
}
