package dev.stator.tools.rollout;

import dev.stator.model.admin.MonitorCall.RunningProcess;
import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.report.LevelLines;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Ends the hold of a rollout, and waits until all nodes have the higher feature level. */
public final class Finish {
    private static final Duration RISE_MAX = Duration.ofMinutes(1);

    private final ClusterClient cluster;
    private final Consumer<String> log;

    public Finish(ClusterClient cluster, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
    }

    /**
     * @param abandons whether the progress of a rollout that is not complete may be dropped
     */
    public void run(boolean abandons, boolean takesOver, boolean isDryRun)
            throws IOException, InterruptedException {
        cluster.requireAnswer();
        Nodes nodes = cluster.nodes();
        Rollout.requireLevel(nodes);
        long level = nodes.level().orElseThrow().featureLevel();
        long highest = highestLevel(nodes);
        try (ProgressTable table = new ProgressTable(cluster, log)) {
            table.requireNoOther(nodes);
            if (isDryRun) {
                requireComplete(table.isIn(nodes) ? table.peek() : Progress.NONE, abandons);
                log.accept(
                        highest > level
                                ? "this would raise the feature level from %d to %d, and end the way back"
                                        .formatted(level, highest)
                                : "the feature level would stay " + level);
                return;
            }
            if (table.isIn(nodes)) {
                table.acquire(takesOver);
                try {
                    requireComplete(table.progress(), abandons);
                    // The wait for another command may have been long.
                    if (highestLevel(cluster.nodes()) != highest) {
                        throw new StopException("the nodes' builds have just changed");
                    }
                    if (highest > level) {
                        log.accept(
                                "raising the feature level from %d to %d. This ends the way back"
                                        .formatted(level, highest));
                    }
                    new TestTables(cluster, table.account()).delete();
                    table.delete();
                } finally {
                    table.release();
                }
            }
        }
        awaitLevel(nodes, highest);
        log.accept(
                highest > level
                        ? "finished: the cluster has feature level %d, and builds of a lower level refuse its data"
                                .formatted(highest)
                        : "the cluster has feature level %d, the highest of its build, and nothing holds it"
                                .formatted(level));
    }

    /** Returns the level of the nodes' build, if all of them offer it. */
    private static long highestLevel(Nodes nodes) throws StopException {
        for (ListedNode node : nodes.nodes()) {
            if (node.build().isEmpty()) {
                throw new StopException(
                        node.name() + " does not answer; start it, or remove it from the cluster");
            }
        }
        LevelLines builds = new LevelLines(nodes);
        long highest =
                nodes.nodes().stream()
                        .flatMap(node -> node.build().stream())
                        .mapToLong(Build::highestLevel)
                        .max()
                        .orElseThrow();
        List<String> older = builds.names(build -> build.highestLevel() < highest);
        if (!older.isEmpty()) {
            throw new StopException(
                    "the build of %s lacks feature level %d; complete the rollout first"
                            .formatted(String.join(", ", older), highest));
        }
        List<String> holding = builds.names(Build::holdsLevel);
        if (!holding.isEmpty()) {
            throw new StopException(
                    "featureLevel in the configuration of %s holds the level; remove it there, and restart"
                            .formatted(String.join(", ", holding)));
        }
        return highest;
    }

    private static void requireComplete(Progress progress, boolean abandons) throws StopException {
        if (progress.phase() != Progress.Phase.COMPLETE && !abandons) {
            throw new StopException(
                    "the rollout is not complete; run it again, or add --abandon if you have completed it by hand");
        }
    }

    private void awaitLevel(Nodes nodes, long level) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(RISE_MAX);
        for (ListedNode node : nodes.nodes()) {
            while (cluster.askPatiently(client -> client.process(node.name()))
                            .map(RunningProcess::featureLevel)
                            .orElse(0L)
                    < level) {
                if (!deadline.pause()) {
                    throw new StopException(
                            "%s does not have feature level %d after %s. Nothing holds the level, so it rises once all nodes reach each other"
                                    .formatted(node.name(), level, deadline));
                }
            }
        }
    }
}
