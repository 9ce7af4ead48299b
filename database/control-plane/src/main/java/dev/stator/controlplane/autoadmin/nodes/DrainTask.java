package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.placement.Placement;
import dev.stator.model.admin.NodeCall.DrainNode;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Marks a node as drained, so that its replicas move to other nodes, or undoes that. A live node is
 * drained only while a successor answers. A dead node needs no successor: a node with a replaced
 * disk waits until the dead one is drained, and may itself be its only successor.
 */
final class DrainTask extends NodesTask {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A successor must have answered at most this long before the request. */
    private static final long ANSWER_AGE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final DrainNode request;
    private final long askedNanos;

    DrainTask(AdminContext context, DrainNode request, Consumer<AdminResponse> reply) {
        super(context, reply);
        this.request = request;
        this.askedNanos = context.nowNanos();
    }

    @Override
    public void start() {
        NodeList before = records().nodes();
        Optional<ClusterNode> named = before.named(request.nodeName());
        if (records().level() < FeatureLevel.MEMBERS_CHANGE) {
            fail(AdminErrors.NO_DRAINING_YET);
        } else if (named.isEmpty()) {
            fail(AdminErrors.noSuchNode(request.nodeName()));
        } else if (named.get().isDraining() == request.drain()) {
            endUnchanged();
        } else if (request.drain() && named.get().has(NodeRole.STORAGE)) {
            drainStorage(before, named.get());
        } else {
            write(before, named.get());
        }
    }

    private void drainStorage(NodeList before, ClusterNode node) {
        List<ClusterNode> staying =
                NodeList.with(NodeRole.STORAGE, before.nodes()).stream()
                        .filter(other -> !other.isDraining() && !other.equals(node))
                        .toList();
        if (zones(staying) < Placement.REPLICAS) {
            refuse(
                    "Without node '%s' there are nodes in %d zones that store items, and partitions have members in %d: start another one with the role storage in zone %s first, with --join"
                            .formatted(
                                    node.name(), zones(staying), Placement.REPLICAS, node.zone()));
        } else if (isDown(node)
                || hasSuccessor(node, staying.stream().filter(this::hasAnswered).toList())
                || new NodeOccupancy(context()).isEmpty(node.node())) {
            write(before, node);
        } else if (hasSuccessor(node, staying.stream().filter(other -> !isDown(other)).toList())) {
            context().after(POLL_NANOS, this::start); // A successor soon answers or counts as down.
        } else {
            refuseForDownNodes(node, staying.stream().filter(this::isDown).toList());
        }
    }

    private void refuseForDownNodes(ClusterNode node, List<ClusterNode> down) {
        List<ClusterNode> inZone =
                down.stream().filter(other -> other.zone().equals(node.zone())).toList();
        String names =
                (inZone.isEmpty() ? down : inZone)
                        .stream()
                                .map(other -> "'" + other.name() + "'")
                                .collect(Collectors.joining(" or "));
        refuse(
                "No node that runs can take the replicas of node '%s': start %s first, or another node with the role storage in zone %s, with --join"
                        .formatted(node.name(), names, node.zone()));
    }

    /** Returns whether every group finds a node in a zone where it has no other member. */
    private static boolean hasSuccessor(ClusterNode node, List<ClusterNode> candidates) {
        return candidates.stream().anyMatch(other -> other.zone().equals(node.zone()))
                || zones(candidates) >= Placement.REPLICAS;
    }

    private static long zones(List<ClusterNode> nodes) {
        return nodes.stream().map(ClusterNode::zone).distinct().count();
    }

    private boolean hasAnswered(ClusterNode node) {
        return !isDown(node)
                && context()
                        .failures()
                        .hasAnsweredAfter(node.node(), askedNanos - ANSWER_AGE_NANOS_MAX);
    }

    private boolean isDown(ClusterNode node) {
        return context().failures().isDown(node.node());
    }

    private void write(NodeList before, ClusterNode node) {
        write(
                before,
                before.with(node.withDraining(request.drain())),
                "node '%s' is %s"
                        .formatted(node.name(), request.drain() ? "drained" : "drained no more"));
    }

    private void refuse(String reason) {
        fail(new ApiError.Validation(reason));
    }
}
