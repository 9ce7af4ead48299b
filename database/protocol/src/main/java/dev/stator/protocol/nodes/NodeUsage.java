package dev.stator.protocol.nodes;

/**
 * How full and how busy a node is.
 *
 * @param freeBytes what it may still write to the disk of its data directory
 * @param diskBytes the size of that disk; zero where the node keeps all in memory
 * @param loadPercent of the time in which its shards have worked lately
 */
public record NodeUsage(long freeBytes, long diskBytes, int loadPercent) {
    /** Of a node without a disk that has nothing to do. */
    public static final NodeUsage NONE = new NodeUsage(0, 0, 0);
}
