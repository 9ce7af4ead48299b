package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the steps of one run of a rollout share. */
record Context(
        ClusterClient cluster,
        ProgressTable table,
        TestTables tests,
        Processes processes,
        RolloutOptions options,
        Consumer<String> log) {
    Progress progress() {
        return table.progress();
    }

    /** Requires an endpoint of each router, since the test requests must reach every one. */
    void requireEndpoints(Nodes nodes) throws StopException, InterruptedException {
        List<String> problems = cluster.identify();
        List<String> missing =
                nodes.nodes().stream()
                        .filter(node -> node.roles().contains(Watch.ROUTER))
                        .map(ListedNode::name)
                        .filter(name -> !cluster.routers().containsKey(name))
                        .toList();
        if (!missing.isEmpty()) {
            throw new StopException(
                    "--endpoint must name each router itself, and lacks %s%s"
                            .formatted(
                                    String.join(", ", missing),
                                    problems.isEmpty() ? "" : " (" + problems.getFirst() + ")"));
        }
    }

    static ListedNode named(Nodes nodes, String name) throws StopException {
        return nodes.nodes().stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () -> new StopException("the cluster has no node " + name + " any more"));
    }

    /** Returns the build of a node; empty if it does not answer in time. */
    Optional<String> buildOf(String name) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(options.timeout());
        do {
            Optional<Build> build = named(cluster.nodes(), name).build();
            if (build.isPresent()) {
                return build.map(Build::title);
            }
        } while (deadline.pause());
        return Optional.empty();
    }
}
