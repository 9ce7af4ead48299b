package dev.stator.server.roles.node;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.server.config.JavaProperty;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;

/** Chooses the number of shards of each node. {@code -Dstator.shards} overrides the choice. */
public final class ShardCount {
    /** A shard needs one thread in each of three nodes, and as many for HTTP, logs and stores. */
    private static final int PROCESSORS_PER_EMBEDDED_SHARD = 6;

    /**
     * A shard needs its own thread, and three for HTTP, the connections between nodes, log and
     * store.
     */
    private static final int PROCESSORS_PER_SHARD = 4;

    private ShardCount() {}

    /**
     * Returns the largest number of shards that a node accepts for a new cluster. A node that holds
     * the feature level back offers one, so that it can return to a version with one shard. A node
     * without replicas accepts any number, because its shards are idle.
     */
    public static int offered(NodeConfig config, int processors) {
        if (config.settings().get(Setting.FEATURE_LEVEL) < FeatureLevel.SHARDS_CHOSEN) {
            return 1;
        }
        return configuredOr(
                config.self().roles().hostReplicas()
                        ? fitting(processors / PROCESSORS_PER_SHARD)
                        : GroupId.SHARDS_MAX);
    }

    /** Returns the cluster's number of shards, which all nodes share whatever their machines. */
    public static int ofNode(InitialCluster initialCluster) {
        return configuredOr(initialCluster.shards());
    }

    public static int ofEmbedded(int processors) {
        return configuredOr(fitting(processors / PROCESSORS_PER_EMBEDDED_SHARD));
    }

    private static int fitting(int threads) {
        return Integer.highestOneBit(Math.clamp(threads, 1, GroupId.SHARDS_MAX));
    }

    private static int configuredOr(int defaultCount) {
        return JavaProperty.SHARDS.givenNumber().map(Long::intValue).orElse(defaultCount);
    }
}
