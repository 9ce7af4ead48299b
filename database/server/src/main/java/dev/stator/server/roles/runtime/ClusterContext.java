package dev.stator.server.roles.runtime;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.function.IntConsumer;

/** What a node asks its process about the cluster, and tells it. From any thread. */
public interface ClusterContext {
    /** For one who does not mind: all nodes are of one version, and there for ever. */
    ClusterContext NONE = new OfOneProcess(_ -> {});

    /** Whether the node may lead groups: not while its wall clock is wrong. */
    boolean mayLead();

    /** The wall clock, or the time of most nodes where those differ from it. */
    long agreedMillis();

    /** See {@link ShardPort#wallClockMillis}. */
    long leaderMillis();

    /** See {@link ShardPort#disputedMillis}. */
    long disputedMillis();

    /** Whether the node fails its canaries, so that others should lead where they can. */
    boolean isWithdrawn();

    /** The highest feature level that every node of the cluster offers at present. */
    int offeredLevel();

    /** This feature level is in force. */
    void levelInForce(int level);

    /** The cluster has these nodes, or had them a moment ago. */
    void nodesKnown(NodeList nodes);

    /** All nodes have one version and one clock, and no canaries. */
    record OfOneProcess(IntConsumer onLevel) implements ClusterContext {
        @Override
        public boolean mayLead() {
            return true;
        }

        @Override
        public long agreedMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long leaderMillis() {
            return agreedMillis();
        }

        @Override
        public long disputedMillis() {
            return 0;
        }

        @Override
        public boolean isWithdrawn() {
            return false;
        }

        @Override
        public int offeredLevel() {
            return FeatureLevel.HIGHEST;
        }

        @Override
        public void levelInForce(int level) {
            onLevel.accept(level);
        }

        @Override
        public void nodesKnown(NodeList nodes) {}
    }
}
