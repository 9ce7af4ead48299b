package dev.stator.server.node;

import dev.stator.replication.GroupId;

/** How many shards each node has. {@code -Dstator.shards} sets it. */
final class ShardCount {
    private static final String PROPERTY = "stator.shards";

    /** A thread for each of three nodes, and as many for HTTP, logs and stores. */
    private static final int PROCESSORS_OF_EMBEDDED_SHARD = 6;

    private ShardCount() {}

    /** All nodes have to have the same number, whatever their machines. */
    static int ofNode() {
        return orElse(1);
    }

    static int ofEmbedded(int processors) {
        return orElse(
                Integer.highestOneBit(
                        Math.clamp(
                                processors / PROCESSORS_OF_EMBEDDED_SHARD, 1, GroupId.SHARDS_MAX)));
    }

    private static int orElse(int usual) {
        String text = System.getProperty(PROPERTY, Integer.toString(usual));
        if (!text.matches("[1-9][0-9]?") || GroupId.SHARDS_MAX % Integer.parseInt(text) != 0) {
            throw new IllegalArgumentException(PROPERTY + " is none of 1, 2, 4, 8 and 16: " + text);
        }
        return Integer.parseInt(text);
    }
}
