package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.placement.Placement;
import dev.stator.model.admin.NodeCall.ReplaceNode;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Replaces a dead node at once, by marking it as drained. If the node seems to be up, the task
 * waits until it answers again or counts as down, because it may have died a moment ago.
 */
final class ReplaceTask extends NodesTask {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final String name;
    private final long askedNanos;

    ReplaceTask(AdminContext context, ReplaceNode request, Consumer<AdminResponse> reply) {
        super(context, reply);
        this.name = request.nodeName();
        this.askedNanos = context.nowNanos();
    }

    @Override
    public void start() {
        NodeList before = records().nodes();
        Optional<ClusterNode> named = before.named(name);
        if (records().level() < FeatureLevel.PLACEMENT) {
            fail(FeatureLevel.NO_REPLACEMENT_YET);
        } else if (named.isEmpty()) {
            fail(AdminErrors.noSuchNode(name));
        } else if (!named.get().roles().hostReplicas()) {
            refuse(
                    "Node '%s' has no replicas that others could take: remove it instead"
                            .formatted(name));
        } else if (isDown(named.get())) {
            replace(before, named.get());
        } else if (context().failures().hasAnsweredAfter(named.get().node(), askedNanos)) {
            refuse("Node '%s' is alive: drain it instead, or stop it first".formatted(name));
        } else {
            context().after(POLL_NANOS, this::start);
        }
    }

    private void replace(NodeList before, ClusterNode dead) {
        if (dead.has(NodeRole.STORAGE) && !hasSuccessor(dead, before)) {
            refuse(
                    "No node can take the replicas of node '%s': start one with the role storage in zone %s first, with --join"
                            .formatted(name, dead.zone()));
        } else if (dead.isDraining()) {
            endUnchanged();
        } else {
            write(
                    before,
                    before.with(dead.withDraining(true)),
                    "node '%s' is dead, and is replaced at an operator's request".formatted(name));
        }
    }

    /** Returns whether enough zones keep a storage node; in the dead node's zone it must be up. */
    private boolean hasSuccessor(ClusterNode dead, NodeList nodes) {
        return NodeList.with(NodeRole.STORAGE, nodes.nodes()).stream()
                        .filter(node -> !node.isDraining())
                        .filter(node -> !node.zone().equals(dead.zone()) || !isDown(node))
                        .map(ClusterNode::zone)
                        .distinct()
                        .count()
                >= Placement.REPLICAS;
    }

    private boolean isDown(ClusterNode node) {
        return context().failures().isDown(node.node());
    }

    private void refuse(String reason) {
        fail(new ApiError.Validation(reason));
    }
}
