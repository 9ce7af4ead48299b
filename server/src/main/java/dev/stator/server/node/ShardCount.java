package dev.stator.server.node;

import dev.stator.core.wire.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.formation.Genesis;

/** How many shards each node has. {@code -Dstator.shards} overrides what is chosen here. */
final class ShardCount {
    private static final String PROPERTY = "stator.shards";

    /** A thread for each of three nodes, and as many for HTTP, logs and stores. */
    private static final int PROCESSORS_OF_EMBEDDED_SHARD = 6;

    /** Its thread, and three for HTTP, the connections between nodes, log and store. */
    private static final int PROCESSORS_OF_SHARD = 4;

    private ShardCount() {}

    /** Throws an IllegalArgumentException where the property is no number of shards. */
    static void checkProperty() {
        orElse(1);
    }

    /**
     * The most that a node wants a new cluster to have. One that holds the feature level back keeps
     * the way to a version that has one; the shards of one without replicas are idle.
     */
    static int offered(NodeConfig config, int processors) {
        if (config.featureLevel().orElse(FeatureLevel.HIGHEST) < FeatureLevel.SHARDS_CHOSEN) {
            return 1;
        }
        return orElse(
                config.self().roles().hostReplicas()
                        ? fitting(processors / PROCESSORS_OF_SHARD)
                        : GroupId.SHARDS_MAX);
    }

    /** All nodes have to have the same number, whatever their machines. */
    static int ofNode(Genesis genesis) {
        return orElse(genesis.shards());
    }

    static int ofEmbedded(int processors) {
        return orElse(fitting(processors / PROCESSORS_OF_EMBEDDED_SHARD));
    }

    private static int fitting(int threads) {
        return Integer.highestOneBit(Math.clamp(threads, 1, GroupId.SHARDS_MAX));
    }

    private static int orElse(int usual) {
        String text = System.getProperty(PROPERTY, Integer.toString(usual));
        if (!text.matches("[1-9][0-9]?") || GroupId.SHARDS_MAX % Integer.parseInt(text) != 0) {
            throw new IllegalArgumentException(PROPERTY + " is none of 1, 2, 4, 8 and 16: " + text);
        }
        return Integer.parseInt(text);
    }
}
