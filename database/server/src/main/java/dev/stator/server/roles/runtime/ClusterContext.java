package dev.stator.server.roles.runtime;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.storagenode.partition.MemoryState;
import dev.stator.storagenode.shard.port.ShardPort;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Gives a node its process's view of the cluster, and takes the node's updates of that view. Any
 * thread may call it.
 */
public interface ClusterContext {
    /**
     * A context that ignores updates. All nodes have one version, and the list of nodes is fixed.
     */
    ClusterContext NONE = new OfOneProcess(_ -> {}, Optional.empty(), Optional.empty());

    /** Returns whether the node may lead groups. It may not while its wall clock is wrong. */
    boolean mayLead();

    /** Returns the wall clock's time, or the time of most nodes if they differ from it. */
    long agreedMillis();

    /** See {@link ShardPort#wallClockMillis}. */
    long leaderMillis();

    /** See {@link ShardPort#disputedMillis}. */
    long disputedMillis();

    /** Whether the node fails its canaries, so that others should lead where they can. */
    boolean isWithdrawn();

    /** Returns which nodes are slow or cold. */
    NodeSpeeds speeds();

    /** The highest feature level that every node of the cluster offers at present. */
    int offeredLevel();

    /** Reports that a feature level is in force. */
    void levelInForce(int level);

    /** Reports the cluster's list of nodes, which may be slightly out of date. */
    void nodesKnown(NodeList nodes);

    /** Returns empty unless the whole cluster is in the memory of this process. */
    Optional<Memory> memory();

    /**
     * The memory that holds all data of a cluster.
     *
     * @param state see {@link ShardPort#memory}
     * @param freeStreams takes a deleted table whose streams nobody can read any more
     */
    record Memory(Supplier<MemoryState> state, Consumer<TableDescriptor> freeStreams) {}

    /** Returns empty unless all nodes are in this process. */
    Optional<AccountClocks> accountClocks();

    /**
     * The context of a cluster in one process. All nodes have one version, one clock and one speed,
     * and no canaries.
     */
    record OfOneProcess(
            IntConsumer onLevel, Optional<Memory> memory, Optional<AccountClocks> accountClocks)
            implements ClusterContext {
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
        public NodeSpeeds speeds() {
            return NodeSpeeds.ALL_FAST;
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
