package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.Nodes;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Prints the steps of a dry run. */
record Plan(Nodes nodes, Progress progress, Consumer<String> log) {
    /**
     * @param isAsked whether the operator has given --back
     */
    void back(boolean isAsked) {
        log.accept(
                progress.phase() != Progress.Phase.GOING_BACK
                        ? "the plan:"
                        : "a rollout is going back, since " + progress.reason() + "; the plan:");
        Builds builds = new Builds(nodes);
        progress.withAll(isAsked ? builds.newer() : List.of())
                .withAll(builds.notOld(progress))
                .changed()
                .reversed()
                .forEach(name -> log.accept("  restart " + name + " with --old-command"));
    }

    void forward(Duration watch) {
        Set<String> passed = new HashSet<>();
        if (progress.phase() == Progress.Phase.COMPLETE) {

            log.accept("the plan:");
            log.accept("  hold feature level " + nodes.level().orElseThrow().featureLevel());
        } else {
            log.accept("a rollout has begun; the plan:");
            passed.addAll(progress.passed().keySet());
            if (progress.phase() == Progress.Phase.WATCHING && !progress.mustRestartAgain()) {
                passed.add(progress.current());
                log.accept("  watch " + progress.current());
            }
        }
        nodes.nodes().stream()
                .filter(node -> !passed.contains(node.name()))
                .forEach(node ->
                        log.accept(
                                "  restart %s in zone %s with --new-command, and watch it for %d s"
                                        .formatted(node.name(), node.zone(), watch.toSeconds())));
        log.accept("  if a node is bad, restart the changed nodes with --old-command");
    }
}
