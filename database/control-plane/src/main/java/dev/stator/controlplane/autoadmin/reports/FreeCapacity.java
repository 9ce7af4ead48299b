package dev.stator.controlplane.autoadmin.reports;

import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.NodeId;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of how much disk space, processor time and capacity the nodes have left for more
 * replicas.
 *
 * @param usages the recent reports of the nodes; the map is never iterated
 * @param arePolled false below the feature level from which nodes report their usage
 */
public record FreeCapacity(
        Map<NodeId, NodeUsage> usages, boolean arePolled, Provisioning provisioning) {
    public static final FreeCapacity NOT_POLLED = new FreeCapacity(Map.of(), false);

    /** A node with less free disk space is nearly full, and other nodes get replicas first. */
    static final int NEARLY_FULL_PERCENT = 15;

    /**
     * A node with less free disk space is full, and gives replicas away. Between the two thresholds
     * nothing moves for space.
     */
    static final int FULL_PERCENT = 10;

    /** A node with at least this load is busy, and other nodes get replicas first. */
    public static final int BUSY_PERCENT = 70;

    /** Two disks count as equally full if their free shares differ by at most this much. */
    private static final int SAME_SPACE_PERCENT = 1;

    /** Two nodes count as equally busy if their loads differ by at most this much. */
    private static final int SAME_LOAD_PERCENT = 10;

    /** The reasons against giving a node a replica, the weakest first. */
    public enum Pressure {
        NONE,
        OVERPROVISIONED,
        BUSY,
        NEARLY_FULL,
        FULL
    }

    public FreeCapacity(Map<NodeId, NodeUsage> usages, boolean arePolled) {
        this(usages, arePolled, Provisioning.NONE);
    }

    public Optional<NodeUsage> of(NodeId node) {
        return Optional.ofNullable(usages.get(node));
    }

    /** Returns whether the node has reported its usage, or nodes are not asked at all. */
    public boolean isKnown(NodeId node) {
        return !arePolled || usages.containsKey(node);
    }

    public Pressure pressure(NodeId node) {
        if (!hasFreeSpace(node, 0)) {
            return isFull(node) ? Pressure.FULL : Pressure.NEARLY_FULL;
        }
        if (loadPercent(node) >= BUSY_PERCENT) {
            return Pressure.BUSY;
        }
        return provisioning.freeUnits(node) < 0 ? Pressure.OVERPROVISIONED : Pressure.NONE;
    }

    public boolean isFull(NodeId node) {
        return freePercent(node, 0) < FULL_PERCENT;
    }

    /** Returns whether the node can take this many more bytes without being nearly full. */
    public boolean hasFreeSpace(NodeId node, long addedBytes) {
        return freePercent(node, addedBytes) >= NEARLY_FULL_PERCENT;
    }

    /**
     * Returns whether the target may take this many bytes from the source: it is neither nearly
     * full nor busy, or no more so than the source. Nodes that share a disk or a processor fill up
     * together.
     */
    public boolean mayRelieve(NodeId to, NodeId from, long addedBytes) {
        boolean hasSpace =
                hasFreeSpace(to, addedBytes)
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
