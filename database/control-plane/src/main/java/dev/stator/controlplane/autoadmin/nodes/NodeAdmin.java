package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.splits.SplitCoordinator;
import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.GroupCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.StreamRepairMessage.NeedReported;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeList;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The nodes of the cluster during one term: takes the calls of {@code stator admin} and of joining
 * nodes, distributes the list of nodes, and raises the feature level.
 */
public final class NodeAdmin {
    /** How long the removal of a node waits for its last upload. */
    private static final long UPLOAD_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final AdminContext context;
    private final SplitCoordinator splits;
    private final ArchiveAdmin archive;
    private final NodeListFeed feed;
    private final StreamNeedPoll needs;
    private boolean isUpdatingLevel;

    public NodeAdmin(
            AdminContext context,
            SplitCoordinator splits,
            ArchiveAdmin archive,
            List<ClusterNode> initialNodes) {
        this.context = context;
        this.splits = splits;
        this.archive = archive;
        this.feed = new NodeListFeed(context, initialNodes);
        this.needs = new StreamNeedPoll(context);
    }

    public void request(AdminRequest.AboutNodes request, Consumer<AdminResponse> reply) {
        switch (request) {
            case AdminRequest.ListNodes _ ->
                    context.answerAsLeader(() -> new NodeOccupancy(context).describe(), reply);
            case AdminRequest.ListGroups list ->
                    context.answerAsLeader(() -> new GroupReader(context).list(list), reply);
            case AdminRequest.ListGroupsOf list ->
                    context.answerAsLeader(() -> new GroupReader(context).list(list), reply);
            case AdminRequest.ListPartitions(long after) ->
                    request(new AdminRequest.ListPartitionsOf("", "", after), reply);
            case AdminRequest.ListPartitionsOf list ->
                    context.answerAsLeader(() -> splits.listPartitions(list), reply);
            case AdminRequest.RecordEvent(String text) ->
                    context.answerAsLeader(() -> context.eventLog().logFromNode(text), reply);
            case AdminRequest.AddNode add ->
                    context.submit(new AddNodeTask(context, add, reply), reply);
            case AdminRequest.ToEachNode own ->
                    throw new IllegalArgumentException("not for the leading auto-admin: " + own);
        }
    }

    public void answer(ForwardedCall.AboutNodes call, Consumer<AdminResponse> reply) {
        switch (call) {
            case GroupCall.DescribeHeat heat ->
                    context.answerAsLeader(() -> splits.describeHeat(heat), reply);
            case NodeCall.DrainNode drain ->
                    context.submit(new DrainTask(context, drain, reply), reply);
            case NodeCall.RemoveNode remove -> remove(remove, reply);
            case NodeCall.ReplaceNode replace ->
                    context.submit(new ReplaceTask(context, replace, reply), reply);
        }
    }

    /** A drained node's spool may have the only copies of some entries, so it uploads first. */
    private void remove(NodeCall.RemoveNode request, Consumer<AdminResponse> reply) {
        Runnable submit =
                () ->
                        context.submit(
                                new RemoveNodeTask(context, archive, needs, request, reply), reply);
        Optional<ClusterNode> node = context.records().nodes().named(request.nodeName());
        if (node.isPresent()
                && node.get().isDraining()
                && archive.hasUncompacted(node.get().node())) {
            archive.flush(TableId.NONE, UPLOAD_NANOS_MAX, submit);
        } else {
            submit.run();
        }
    }

    public void onResponse(NeedReported answer) {
        needs.onResponse(answer);
    }

    public void nodesChanged(NodeList nodes) {
        feed.update(nodes);
    }

    /** Called when a node reports its replicas. A removed node is notified of its removal. */
    public void onNodeReport(NodeId node) {
        feed.onNodeReport(node);
    }

    /** Sends the list of nodes to the next node, if that is due. */
    public void tick() {
        feed.tick();
    }

    /** Returns a reminder if the cluster is below this version's feature level. */
    public Optional<String> remark() {
        int level = context.records().level();
        return level < FeatureLevel.HIGHEST
                ? Optional.of(
                        "an upgrade from feature level %d to %d is not finished; 'stator admin nodes' says what holds it"
                                .formatted(level, FeatureLevel.HIGHEST))
                : Optional.empty();
    }

    /** Queues a task that raises the feature level if it can, and tells the host the level. */
    public void updateLevel() {
        isUpdatingLevel = true;
        context.changeQueue().submit(new LevelTask(context, () -> isUpdatingLevel = false));
    }

    /** Raises the feature level if all nodes offer a higher one, unless it is held. */
    public void raiseLevelIfOffered() {
        if (!isUpdatingLevel && LevelTask.mayRaise(context, context.host().offeredLevel())) {
            updateLevel();
        }
    }
}
