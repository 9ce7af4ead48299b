package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest.DrainNode;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.FeatureLevel;
import dev.stator.core.wire.NodeList;
import dev.stator.core.wire.NodeRole;
import dev.stator.model.error.ApiError;
import java.util.Optional;
import java.util.function.Consumer;

/** Notes of a node that it is to lose its replicas to others, or no more. */
final class DrainTask extends NodesTask {
    private final DrainNode request;

    DrainTask(Tenure tenure, DrainNode request, Consumer<AdminResponse> reply) {
        super(tenure, reply);
        this.request = request;
    }

    @Override
    public void start() {
        NodeList before = records().nodes();
        Optional<ClusterNode> named = before.named(request.name());
        if (records().level() < FeatureLevel.MEMBERS_CHANGE) {
            fail(AdminErrors.MEMBERS_STAY);
        } else if (named.isEmpty()) {
            fail(AdminErrors.noSuchNode(request.name()));
        } else if (named.get().leaves() == request.leaves()) {
            endUnchanged();
        } else if (request.leaves()
                && named.get().has(NodeRole.STORAGE)
                && zonesWithout(named.get(), before) < Placement.REPLICAS) {
            fail(
                    new ApiError.Validation(
                            "Without node '%s' there are nodes in %d zones that store items, and partitions have members in %d"
                                    .formatted(
                                            request.name(),
                                            zonesWithout(named.get(), before),
                                            Placement.REPLICAS)));
        } else {
            write(
                    before,
                    before.with(named.get().leaving(request.leaves())),
                    "node '%s' is %s"
                            .formatted(
                                    request.name(),
                                    request.leaves() ? "drained" : "drained no more"));
        }
    }

    /** In how many zones nodes are left that store items where this one leaves, too. */
    private static long zonesWithout(ClusterNode leaving, NodeList nodes) {
        return NodeList.with(NodeRole.STORAGE, nodes.nodes()).stream()
                .filter(node -> !node.leaves() && !node.equals(leaving))
                .map(ClusterNode::zone)
                .distinct()
                .count();
    }
}
