package dev.stator.server.startup.join;

import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.join.MemberPort;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.replication.NodeId;
import dev.stator.server.network.rpc.RpcServer;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Supplies the state with which this node answers other nodes that are starting.
 *
 * @param node supplies the runtime, which is empty during the start
 */
record RunningMember(
        Supplier<Optional<NodeRuntime>> node,
        RpcServer rpc,
        BiConsumer<AdminRequest, Consumer<AdminResponse>> controlPlane)
        implements MemberPort {
    @Override
    public Optional<IncarnationHistory> lastIncarnationOf(NodeId other) {
        return node.get().flatMap(runtime -> runtime.lastIncarnationOf(other));
    }

    @Override
    public OptionalLong lastGroup() {
        return node.get().map(NodeRuntime::lastGroupNow).orElse(OptionalLong.empty());
    }

    @Override
    public int featureLevel() {
        return node.get().orElseThrow().featureLevel();
    }

    @Override
    public void observe(NodeId other, Consumer<Activity> then) {
        var _ = rpc.activityOf(other).thenAccept(then);
    }

    @Override
    public void administer(AdminRequest request, Consumer<AdminResponse> then) {
        controlPlane.accept(request, then);
    }
}
