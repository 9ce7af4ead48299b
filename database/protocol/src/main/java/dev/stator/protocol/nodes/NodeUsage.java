package dev.stator.protocol.nodes;

/**
 * How full and how busy a node is.
 *
 * @param freeBytes what it may still write to the disk of its data directory
 * @param diskBytes the size of that disk; zero where the node keeps all in memory
 * @param loadPercent the recent utilization of its shards
 */
public record NodeUsage(long freeBytes, long diskBytes, int loadPercent) {
    /** The usage of an idle node without a disk. */
    public static final NodeUsage NONE = new NodeUsage(0, 0, 0);
}
