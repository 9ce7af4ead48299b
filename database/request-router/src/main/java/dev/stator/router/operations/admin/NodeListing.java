package dev.stator.router.operations.admin;

import static dev.stator.router.operations.admin.CallMembers.require;
import static dev.stator.router.operations.admin.CallMembers.unlessEmpty;

import dev.stator.model.admin.ForwardedCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.NodeState;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.AdminResponse.ReplicaCounts;
import dev.stator.protocol.admin.NodeReport;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Answers the calls about nodes, from what the control plane knows and what each node has just
 * answered.
 */
final class NodeListing {
    private static final int NAME_LENGTH_MAX = 100;

    private NodeListing() {}

    static void list(NodeCall.ListNodes call, OperationContext context) {
        if (call.withoutControlPlane()) {
            context.askEachNode(
                    new AdminRequest.CountReplicas(),
                    answers -> context.answer(new OperatorResponse<>(call, fromAnswers(answers))));
        } else if (call.withBuilds()) {
            ask(
                    new AdminRequest.ListNodes(),
                    context,
                    nodes -> BuildListing.add(nodes, context, answering(call, context)));
        } else {
            ask(new AdminRequest.ListNodes(), context, answering(call, context));
        }
    }

    static <C extends NodeCall<NodeCall.Nodes> & ForwardedCall> void change(
            C call, String name, OperationContext context) {
        require(
                !name.isEmpty() && name.length() <= NAME_LENGTH_MAX,
                "NodeName must have 1 to " + NAME_LENGTH_MAX + " characters");
        ask(ForwardedCalls.request(call, context), context, answering(call, context));
    }

    private static Consumer<NodeCall.Nodes> answering(
            NodeCall<NodeCall.Nodes> call, OperationContext context) {
        return nodes -> context.answer(new OperatorResponse<>(call, nodes));
    }

    private static void ask(
            AdminRequest request, OperationContext context, Consumer<NodeCall.Nodes> then) {
        ControlPlane.forward(
                context,
                request,
                AdminResponse.Nodes.class,
                reported ->
                        context.askEachNode(
                                new AdminRequest.CountReplicas(),
                                answers -> then.accept(of(reported.nodes(), answers))));
    }

    private static NodeCall.Nodes of(List<NodeReport> reports, List<NodeAnswer> answers) {
        Map<NodeId, NodeAnswer> byNode = new HashMap<>();
        answers.forEach(answer -> byNode.put(answer.node().node(), answer));
        return new NodeCall.Nodes(
                reports.stream()
                        .map(report ->
                                described(
                                        report,
                                        Optional.ofNullable(byNode.get(report.node().node()))))
                        .toList(),
                Optional.empty());
    }

    /** Returns the list as the router's own node sees it, whose answer is the first. */
    private static NodeCall.Nodes fromAnswers(List<NodeAnswer> answers) {
        List<ListedNode> nodes = new ArrayList<>();
        for (NodeAnswer answer : answers) {
            int replicas = counts(answer).map(ReplicaCounts::replicas).orElse(0);
            // Only the control plane can tell that a node is drained.
            NodeReport report =
                    new NodeReport(
                            answer.node().withDraining(false),
                            false,
                            replicas,
                            0,
                            Optional.empty());
            nodes.add(described(report, Optional.of(answer)));
        }
        return new NodeCall.Nodes(nodes, Optional.of(answers.getFirst().node().name()));
    }

    /**
     * @param answer empty for a node that has joined so recently that the router has not asked it
     */
    private static ListedNode described(NodeReport report, Optional<NodeAnswer> answer) {
        Optional<ReplicaCounts> counts = answer.flatMap(NodeListing::counts);
        boolean answers =
                counts.isPresent()
                        || (!report.isDown()
                                && answer.map(it -> it.response().isPresent()).orElse(true));
        Optional<NodeUsage> usage = report.usage().filter(_ -> answers);
        return new ListedNode(
                report.node().name(),
                report.node().zone(),
                state(report, answers),
                report.replicas(),
                counts.map(ReplicaCounts::leads).orElse(answers ? report.leads() : 0),
                report.node().roles().roles().stream().map(NodeRole::word).toList(),
                unlessEmpty(report.node().rack()),
                unlessEmpty(report.node().clientUrl()),
                usage.filter(it -> it.diskBytes() > 0)
                        .map(it -> new NodeCall.Disk(it.freeBytes(), it.diskBytes())),
                usage.map(it -> (long) it.loadPercent()),
                Optional.of(answers),
                counts.map(it -> new NodeCall.CountedReplicas(it.intact(), it.damaged())),
                Optional.empty());
    }

    private static NodeState state(NodeReport report, boolean answers) {
        if (report.node().isDraining()) {
            return report.replicas() == 0 ? NodeState.DRAINED : NodeState.DRAINING;
        }
        return answers && !report.isDown() ? NodeState.ACTIVE : NodeState.AWAY;
    }

    private static Optional<ReplicaCounts> counts(NodeAnswer answer) {
        return answer.response()
                .filter(ReplicaCounts.class::isInstance)
                .map(ReplicaCounts.class::cast);
    }
}
