package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.TableRecords.Trait;
import dev.stator.model.admin.NodeCall.RemoveNode;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.replication.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Removes a node without replicas from the cluster. A storage node must stay until its successors
 * have its stream records, or until these expire if no node copies them. So must one whose entries
 * wait for an archive that fails. A node that is down is removed regardless, since its records
 * cannot be read anyway.
 */
final class RemoveNodeTask extends NodesTask {
    private final ArchiveAdmin archive;
    private final StreamNeedPoll needs;
    private final RemoveNode request;

    RemoveNodeTask(
            AdminContext context,
            ArchiveAdmin archive,
            StreamNeedPoll needs,
            RemoveNode request,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.archive = archive;
        this.needs = needs;
        this.request = request;
    }

    @Override
    public void start() {
        NodeList before = records().nodes();
        List<NodeRole> needed =
                before.named(request.nodeName()).map(before::rolesOnlyOf).orElse(List.of());
        Optional<ClusterNode> named = before.named(request.nodeName());
        Optional<String> obstacle = named.flatMap(node -> archive.obstacleOf(node.node()));
        if (records().level() < FeatureLevel.NODES_JOIN) {
            fail(AdminErrors.NO_NODE_CHANGES_YET);
        } else if (named.isEmpty()) {
            fail(AdminErrors.noSuchNode(request.nodeName()));
        } else if (named.get().roles().hostReplicas() && !isDrained(named.get())) {
            fail(new ApiError.Validation(notDrained(named.get())));
        } else if (named.get().roles().hostReplicas() && context().awaitsReports()) {
            fail(
                    new ApiError.Validation(
                            "Node '%s' may have replicas of partitions whose leaders have not reported yet: try again, for up to five minutes"
                                    .formatted(request.nodeName())));
        } else if (!needed.isEmpty()) {
            fail(AdminErrors.onlyNodeWithRole(request.nodeName(), needed));
        } else if (obstacle.isPresent()) {
            fail(
                    new ApiError.Validation(
                            "Node '%s' has changes that the archive lacks (%s): remove it when the archive works again, or stop it first to give them up"
                                    .formatted(request.nodeName(), obstacle.get())));
        } else if (!named.get().has(NodeRole.STORAGE)
                || context().failures().isDown(named.get().node())
                || !hasStreams()) {
            remove(before, named.get());
        } else {
            context()
                    .partition()
                    .call(
                            named.get().node(),
                            new PartitionRequest.FindKeptChanges(),
                            answer -> answered(answer, before, named.get()));
        }
    }

    private static String notDrained(ClusterNode node) {
        return node.isDraining()
                ? "Node '%s' is not drained yet: wait until 'stator admin nodes' shows no replica on it; 'stator admin events' shows what delays them"
                        .formatted(node.name())
                : "Node '%1$s' is not drained: run 'stator admin drain %1$s' first, so that its replicas go to others"
                        .formatted(node.name());
    }

    private boolean isDrained(ClusterNode node) {
        return node.isDraining() && new NodeOccupancy(context()).isEmpty(node.node());
    }

    private void remove(NodeList before, ClusterNode node) {
        write(
                before,
                before.without(node),
                "node '%s' is taken out of the cluster".formatted(node.name()));
    }

    private boolean hasStreams() {
        return !tables().dropped().isEmpty() || !tables().with(Trait.STREAMS).isEmpty();
    }

    private void answered(PartitionResponse answer, NodeList before, ClusterNode node) {
        if (!(answer instanceof PartitionResponse.KeptChanges(long untilMillis))) {
            fail(
                    new ApiError.Validation(
                            "Node '%s' does not say whether it has records of streams: try again, or stop it first"
                                    .formatted(request.nodeName())));
        } else if (untilMillis <= context().wallMillis()) {
            remove(before, node);
        } else if (areAllStreamsRepairable()) {
            needs.ask(
                    node.node(),
                    lacking ->
                            lacking.ifPresentOrElse(this::refuseFor, () -> remove(before, node)));
        } else {
            fail(
                    new ApiError.Validation(
                            "Node '%s' has records of streams, which can be read until %s: remove it then, or stop it first to give them up"
                                    .formatted(
                                            request.nodeName(),
                                            Instant.ofEpochMilli(untilMillis)
                                                    .truncatedTo(ChronoUnit.SECONDS))));
        }
    }

    /**
     * Returns whether successors can fetch the records of all streams. The stream of a deleted
     * table has no replicas that could do so.
     */
    private boolean areAllStreamsRepairable() {
        return records().level() >= FeatureLevel.STREAM_REPAIRS
                && tables().dropped().isEmpty()
                && tables().with(Trait.DELETING).values().stream()
                        .allMatch(record -> record.streams().isEmpty());
    }

    private void refuseFor(NodeId lacking) {
        fail(
                new ApiError.Validation(
                        "Node '%s' has stream records that node '%s' may still lack: remove it when 'stator admin health --replicas' says healthy, or stop it first to give them up"
                                .formatted(request.nodeName(), context().name(lacking))));
    }
}
