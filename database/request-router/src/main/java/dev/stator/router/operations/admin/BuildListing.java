package dev.stator.router.operations.admin;

import dev.stator.model.admin.BuildLines;
import dev.stator.model.admin.MonitorCall;
import dev.stator.model.admin.NodeCall;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admin.LevelHold;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.router.operations.context.ControlPlane;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Adds each node's build, the feature level and its hold to a list of nodes. */
final class BuildListing {
    /** It names no node, so all answer and none gathers its metrics. */
    private static final AdminRequest.ToEachNode DIAGNOSTICS =
            new AdminRequest.ForwardedToMonitor(new MonitorCall.DescribeDiagnostics(""));

    private BuildListing() {}

    static void add(NodeCall.Nodes nodes, OperationContext context, Consumer<NodeCall.Nodes> then) {
        int level = context.featureLevel();
        Consumer<List<String>> withHolds =
                accounts ->
                        context.askEachNode(
                                DIAGNOSTICS,
                                answers ->
                                        then.accept(
                                                nodes.with(
                                                        new NodeCall.Level(level, accounts),
                                                        builds(nodes, answers, level))));
        if (level < FeatureLevel.PARTITIONS_OF_TABLE) {
            withHolds.accept(List.of());
        } else {
            ControlPlane.forward(
                    context,
                    LevelHold.REQUEST,
                    AdminResponse.Partitions.class,
                    page -> withHolds.accept(LevelHold.accountsIn(page)));
        }
    }

    /** A single answer is that of the embedded cluster, which stands for each of its nodes. */
    private static Map<String, NodeCall.Build> builds(
            NodeCall.Nodes nodes, List<NodeAnswer> answers, int level) {
        Map<String, NodeCall.Build> builds = new HashMap<>();
        for (NodeAnswer answer : answers) {
            if (answer.response().orElse(null) instanceof AdminResponse.Diagnostics reported) {
                List<String> names =
                        answers.size() == 1
                                ? nodes.nodes().stream().map(NodeCall.ListedNode::name).toList()
                                : List.of(answer.node().name());
                BuildLines.read(reported.versions(), reported.settings(), level)
                        .ifPresent(build -> names.forEach(name -> builds.put(name, build)));
            }
        }
        return builds;
    }
}
