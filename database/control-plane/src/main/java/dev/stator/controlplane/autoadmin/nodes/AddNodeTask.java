package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminRequest.AddNode;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Adds a node to the cluster, or updates the addresses, roles or rack of a node that is in it. */
final class AddNodeTask extends NodesTask {
    private final ClusterNode added;

    AddNodeTask(AdminContext context, AddNode request, Consumer<AdminResponse> reply) {
        super(context, reply);
        this.added = request.node();
    }

    @Override
    public void start() {
        NodeList before = records().nodes();
        Optional<ClusterNode> known = before.find(added.node());
        Optional<ClusterNode> listed =
                before.named(added.name()).filter(node -> !node.node().equals(added.node()));
        if (records().level() < FeatureLevel.NODES_JOIN) {
            fail(AdminErrors.NO_NODE_CHANGES_YET);
        } else if (!added.rack().isEmpty() && records().level() < FeatureLevel.PLACEMENT) {
            fail(AdminErrors.NO_RACKS_YET);
        } else if (!added.clientUrl().isEmpty() && records().level() < FeatureLevel.CLIENT_URLS) {
            fail(AdminErrors.NO_CLIENT_URLS_YET);
        } else if (listed.isPresent() && mayBeReplaced(listed.get())) {
            write(
                    before,
                    before.without(listed.get()).adding(added),
                    "node '%s' comes back with another data directory".formatted(added.name()));
        } else if (listed.isPresent()) {
            fail(
                    new ApiError.Validation(
                            "The cluster has a node '%s' with another data directory: choose another name. If that directory is lost, start with an empty one and --disk-replaced"
                                    .formatted(added.name())));
        } else if (known.isPresent() && !isPlacedAs(known.get())) {
            fail(
                    new ApiError.Validation(
                            "The data directory is that of node '%s' in zone %s, not of '%s' in zone %s"
                                    .formatted(
                                            known.get().name(),
                                            known.get().zone(),
                                            added.name(),
                                            added.zone())));
        } else if (known.isPresent()) {
            change(before, known.get());
        } else if (before.nodes().size() >= ClusterRecords.NODES_MAX) {
            fail(
                    new ApiError.Validation(
                            "The cluster has " + ClusterRecords.NODES_MAX + " nodes, the most"));
        } else {
            write(
                    before,
                    before.adding(added),
                    "node '%s' joins, in zone %s: %s"
                            .formatted(added.name(), added.zone(), added.roles()));
        }
    }

    /**
     * Returns whether the new node may take over the name. That loses nothing if the old node hosts
     * no replicas and is down.
     */
    private boolean mayBeReplaced(ClusterNode listed) {
        return !listed.roles().hostReplicas()
                && listed.zone().equals(added.zone())
                && listed.roles().equals(added.roles())
                && context().failures().isDown(listed.node());
    }

    private void change(NodeList before, ClusterNode known) {
        ClusterNode changed = added.withDraining(known.isDraining());
        List<NodeRole> needed =
                before.rolesOnlyOf(known).stream().filter(role -> !added.has(role)).toList();
        if (changed.equals(known)) {
            endUnchanged();
        } else if (known.roles().loseReplicasAs(added.roles())) {
            fail(
                    new ApiError.Validation(
                            "Node '%s' had the role %s and is to have %s: drain and remove it first, so that its replicas go to others"
                                    .formatted(added.name(), known.roles(), added.roles())));
        } else if (!needed.isEmpty()) {
            fail(AdminErrors.onlyNodeWithRole(added.name(), needed));
        } else {
            write(
                    before,
                    before.with(changed),
                    "node '%s' %s".formatted(added.name(), describeChanges(known)));
        }
    }

    private String describeChanges(ClusterNode known) {
        List<String> changes = new ArrayList<>();
        if (!known.rpc().equals(added.rpc())) {
            changes.add("has the address " + added.rpc());
        }
        if (!known.roles().equals(added.roles())) {
            changes.add("has the role %s from now on".formatted(added.roles()));
        }
        if (!known.rack().equals(added.rack())) {
            changes.add(added.rack().isEmpty() ? "is in no rack" : "is in rack " + added.rack());
        }
        if (!known.clientUrl().equals(added.clientUrl())) {
            changes.add(
                    added.clientUrl().isEmpty()
                            ? "has no address for clients"
                            : "has the address " + added.clientUrl() + " for clients");
        }
        return String.join(", and ", changes);
    }

    @Override
    AdminResponse response() {
        return new AdminResponse.NodeAdded(records().nodes());
    }

    private boolean isPlacedAs(ClusterNode known) {
        return known.name().equals(added.name()) && known.zone().equals(added.zone());
    }
}
