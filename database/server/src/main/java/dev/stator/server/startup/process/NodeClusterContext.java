package dev.stator.server.startup.process;

import dev.stator.bootstrap.join.KnownNodes;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.server.network.rpc.AnnouncedLevels;
import dev.stator.server.network.rpc.RpcTransport;
import dev.stator.server.network.rpc.WallClocks;
import dev.stator.server.roles.runtime.AccountClocks;
import dev.stator.server.roles.runtime.ClusterContext;
import dev.stator.server.roles.runtime.KnownThrottling;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Connects the runtime of {@code stator node} to its process's view of the cluster: the nodes, the
 * feature level and the clocks.
 */
record NodeClusterContext(
        AnnouncedLevels levels,
        RpcTransport transport,
        KnownNodes nodes,
        WallClocks clocks,
        KnownThrottling throttling,
        BooleanSupplier withdrawn,
        SpeedWatch speedWatch)
        implements ClusterContext {
    @Override
    public boolean isWithdrawn() {
        return withdrawn.getAsBoolean();
    }

    @Override
    public NodeSpeeds speeds() {
        return speedWatch.speeds();
    }

    @Override
    public boolean mayLead() {
        return clocks.mayLead();
    }

    @Override
    public long agreedMillis() {
        return clocks.agreedMillis();
    }

    @Override
    public long leaderMillis() {
        return clocks.leaderMillis(levels.inForce());
    }

    @Override
    public long disputedMillis() {
        return clocks.disputedMillis(levels.inForce());
    }

    @Override
    public int offeredLevel() {
        return transport.offeredLevel();
    }

    @Override
    public void levelInForce(int level) {
        levels.raise(level);
    }

    @Override
    public void nodesKnown(NodeList present) {
        nodes.update(present);
    }

    @Override
    public Optional<Memory> memory() {
        return Optional.empty();
    }

    @Override
    public Optional<AccountClocks> accountClocks() {
        return Optional.empty();
    }
}
