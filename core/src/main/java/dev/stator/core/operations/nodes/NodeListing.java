package dev.stator.core.operations.nodes;

import dev.stator.core.operations.api.NodesResponse;
import dev.stator.core.operations.context.OperationContext.NodeAnswer;
import dev.stator.core.wire.AdminMessage.AdminResponse.ReplicaCounts;
import dev.stator.core.wire.AdminMessage.NodeReport;
import dev.stator.core.wire.NodeRole;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the list of nodes from what the control plane knows and what each node has just answered.
 */
final class NodeListing {
    private NodeListing() {}

    static NodesResponse of(List<NodeReport> reports, List<NodeAnswer> answers) {
        Map<NodeId, NodeAnswer> byNode = new HashMap<>();
        answers.forEach(answer -> byNode.put(answer.node().node(), answer));
        return new NodesResponse(
                reports.stream()
                        .map(report ->
                                described(
                                        report,
                                        Optional.ofNullable(byNode.get(report.node().node()))))
                        .toList(),
                Optional.empty());
    }

    /** Returns the list as the router's own node sees it, whose answer is the first. */
    static NodesResponse asHeard(List<NodeAnswer> answers) {
        List<NodesResponse.Node> nodes = new ArrayList<>();
        for (NodeAnswer answer : answers) {
            int replicas = counts(answer).map(ReplicaCounts::replicas).orElse(0);
            // Only the control plane can tell that a node is drained.
            nodes.add(
                    described(
                            new NodeReport(
                                    answer.node().leaving(false),
                                    false,
                                    replicas,
                                    0,
                                    Optional.empty()),
                            Optional.of(answer)));
        }
        return new NodesResponse(nodes, Optional.of(answers.getFirst().node().name()));
    }

    /**
     * @param answer empty for a node that has joined so lately that the router has not asked it
     */
    private static NodesResponse.Node described(NodeReport report, Optional<NodeAnswer> answer) {
        Optional<ReplicaCounts> counts = answer.flatMap(NodeListing::counts);
        boolean answers =
                counts.isPresent()
                        || (!report.away()
                                && answer.map(asked -> asked.response().isPresent()).orElse(true));
        return new NodesResponse.Node(
                report.node().name(),
                report.node().zone(),
                state(report, answers),
                report.replicas(),
                counts.map(ReplicaCounts::leads).orElse(answers ? report.leads() : 0),
                report.node().roles().roles().stream().map(NodeRole::word).toList(),
                report.node().rack(),
                report.usage().filter(_ -> answers),
                answers,
                counts);
    }

    private static NodesResponse.State state(NodeReport report, boolean answers) {
        if (report.node().leaves()) {
            return report.replicas() == 0
                    ? NodesResponse.State.DRAINED
                    : NodesResponse.State.DRAINING;
        }
        return answers && !report.away() ? NodesResponse.State.ACTIVE : NodesResponse.State.AWAY;
    }

    private static Optional<ReplicaCounts> counts(NodeAnswer answer) {
        return answer.response()
                .filter(ReplicaCounts.class::isInstance)
                .map(ReplicaCounts.class::cast);
    }
}
