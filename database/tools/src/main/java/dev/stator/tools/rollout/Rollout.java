package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.Build;
import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.report.LevelLines;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Restarts one node after the other with the operator's new command, and watches each. The feature
 * level is held before the first restart, and stays held for as long as a node could raise it.
 *
 * <p>Each step is stored before it begins, and may be done twice. So another run goes on where this
 * one has ended, however it has ended.
 */
public final class Rollout {
    /** The first level at which resource policies protect the table of the progress. */
    static final int LEVEL_MIN = 10;

    private final Context context;
    private final ClusterClient cluster;
    private final ProgressTable table;
    private final Consumer<String> log;
    private final Watch watch;
    private Nodes nodes;

    public enum Result {
        /** All nodes are as the operator has asked. */
        DONE,
        /** The new build was bad, and all nodes are as before. */
        ROLLED_BACK,
        /** Some nodes may be changed. */
        STOPPED
    }

    private interface Steps {
        Result run() throws IOException, InterruptedException;
    }

    public Rollout(ClusterClient cluster, RolloutOptions options, Consumer<String> log)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.log = log;
        cluster.requireAnswer();
        var _ = cluster.identify();
        nodes = cluster.nodes();
        requireLevel(nodes);
        table = new ProgressTable(cluster, log);
        if (!table.isIn(nodes)) {
            table.requireNoOther(nodes);
        }
        context =
                new Context(
                        cluster,
                        table,
                        new TestTables(cluster, table.account()),
                        new Processes(cluster),
                        options,
                        log);
        watch = new Watch(context);
    }

    static void requireLevel(Nodes nodes) throws StopException {
        if (nodes.level().map(Level::featureLevel).orElse(0L) < LEVEL_MIN) {
            throw new StopException(
                    "the cluster must have feature level %d or higher; upgrade it by hand"
                            .formatted(LEVEL_MIN));
        }
    }

    /** Says what a run would do, and changes nothing. */
    public void plan(boolean goesBack) throws IOException, InterruptedException {
        Progress progress = table.isIn(nodes) ? table.peek() : Progress.NONE;
        new LevelLines(nodes).lines().forEach(log);
        if (goesBack || progress.phase() == Progress.Phase.GOING_BACK) {
            requireRollout();
            log.accept(
                    progress.phase() != Progress.Phase.GOING_BACK
                            ? "the plan:"
                            : "a rollout is going back, since "
                                    + progress.reason()
                                    + "; the plan:");
            (goesBack ? withNewerNodes(progress) : progress)
                    .changed()
                    .sequencedKeySet()
                    .reversed()
                    .forEach(name -> log.accept("  restart " + name + " with --old-command"));
            return;
        }
        Set<String> passed = new HashSet<>();
        if (progress.phase() == Progress.Phase.COMPLETE) {
            requireAllUp();
            log.accept("the plan:");
            log.accept("  hold feature level " + nodes.level().orElseThrow().featureLevel());
        } else {
            log.accept("a rollout has begun; the plan:");
            passed.addAll(progress.passed());
            if (progress.phase() == Progress.Phase.WATCHING && !mustRestartAgain(progress)) {
                passed.add(progress.current());
                log.accept("  watch " + progress.current());
            }
        }
        nodes.nodes().stream()
                .filter(node -> !passed.contains(node.name()))
                .forEach(node ->
                        log.accept(
                                "  restart %s in zone %s with --new-command, and watch it for %d s"
                                        .formatted(
                                                node.name(),
                                                node.zone(),
                                                context.options().watch().toSeconds())));
        log.accept("  if a node is bad, restart the changed nodes with --old-command");
    }

    private void requireAllUp() throws IOException, InterruptedException {
        for (ListedNode node : nodes.nodes()) {
            if (node.build().isEmpty()) {
                throw new StopException(
                        node.name() + " does not answer; start it, or remove it from the cluster");
            }
        }
        context.requireEndpoints(nodes);
    }

    private void requireRollout() throws StopException {
        if (!table.isIn(nodes)) {
            throw new StopException(
                    "there is no rollout to take back; to undo one that held no feature level, run a rollout with the commands swapped");
        }
    }

    /** Adds the nodes that an earlier rollout has given a build of a higher level. */
    private Progress withNewerNodes(Progress progress) {
        long level = nodes.level().orElseThrow().featureLevel();
        Progress all = progress;
        for (ListedNode node : nodes.nodes()) {
            Optional<Build> newer = node.build().filter(build -> build.highestLevel() > level);
            if (newer.isPresent() && !progress.changed().containsKey(node.name())) {
                all = all.with(node.name(), newer.get().title());
            }
        }
        return all;
    }

    /**
     * Begins a rollout, or goes on with one.
     *
     * @throws IOException if it fails before it has changed a node
     */
    public Result run(NodeCommand newCommand, NodeCommand oldCommand, boolean takesOver)
            throws IOException, InterruptedException {
        if (!table.isIn(nodes)) {
            requireAllUp();
        }
        return asOwner(
                takesOver,
                () -> {
                    if (context.progress().phase() == Progress.Phase.GOING_BACK) {
                        return rollBack(oldCommand, context.progress(), Result.ROLLED_BACK);
                    }
                    try {
                        return goOn(newCommand, takesOver);
                    } catch (BadBuildException e) {
                        return rollBack(
                                oldCommand,
                                context.progress().goingBack(String.valueOf(e.getMessage())),
                                Result.ROLLED_BACK);
                    }
                });
    }

    /** Takes back a rollout that has stopped, or is complete and not finished. */
    public Result back(NodeCommand oldCommand, boolean takesOver)
            throws IOException, InterruptedException {
        requireRollout();
        return asOwner(
                takesOver,
                () ->
                        rollBack(
                                oldCommand,
                                withNewerNodes(context.progress())
                                        .goingBack("the operator has asked for it"),
                                Result.DONE));
    }

    private Result asOwner(boolean takesOver, Steps steps)
            throws IOException, InterruptedException {
        try (table) {
            table.acquire(takesOver);
            try {
                nodes = cluster.nodes();
                return steps.run();
            } catch (IOException e) {
                return stop(e);
            } finally {
                table.release();
            }
        }
    }

    private Result stop(IOException cause) throws IOException, InterruptedException {
        Progress progress = context.progress();
        if (progress.changed().isEmpty() && progress.phase() != Progress.Phase.GOING_BACK) {
            if (table.isOwner()) {
                end();
            }
            throw cause;
        }
        log.accept("stopped: " + cause.getMessage());
        log.accept(
                "changed nodes: %s. The feature level is held. Remove the cause, and run the command again%s"
                        .formatted(
                                progress.changed().isEmpty()
                                        ? "none"
                                        : String.join(", ", progress.changed().keySet()),
                                progress.phase() == Progress.Phase.GOING_BACK
                                        ? " to complete the way back"
                                        : ", or go back with --back"));
        return Result.STOPPED;
    }

    private Result goOn(NodeCommand command, boolean takesOver)
            throws IOException, InterruptedException, BadBuildException {
        if (context.progress().phase() == Progress.Phase.COMPLETE) {
            // Of two accounts that begin at once, at least one sees the other here.
            table.requireNoOther(nodes);
            requireAllUp();
            table.save(Progress.NONE.in(Progress.Phase.BETWEEN));
            log.accept("holding feature level " + nodes.level().orElseThrow().featureLevel());
        } else if (takesOver) {
            log.accept(
                    "taking a rollout over; every node is restarted, since anyone may have written its progress");
            table.save(context.progress().withNonePassed());
        } else {
            log.accept("continuing a rollout that has begun");
        }
        if (mustRestartAgain(context.progress())) {
            awaitOthers(context.progress().current());
        }
        while (true) {
            switch (context.progress().phase()) {
                case RESTARTING -> restart(command);
                case WATCHING -> {
                    log.accept("watching " + context.progress().current());
                    watch.judge();
                    table.save(context.progress().withCurrentPassed());
                }
                case BETWEEN -> chooseNext();
                case GOING_BACK, COMPLETE -> {
                    return complete();
                }
            }
        }
    }

    /** Only another build shows that a node still has what the new command gave it. */
    private static boolean mustRestartAgain(Progress progress) {
        return progress.phase() == Progress.Phase.RESTARTING
                || (progress.phase() == Progress.Phase.WATCHING
                        && progress.build().equals(progress.changed().get(progress.current())));
    }

    /** Before a restart is repeated, only its own node may be missing. */
    private void awaitOthers(String name) throws IOException, InterruptedException {
        Deadline deadline = new Deadline(context.options().timeout());
        while (true) {
            ClusterClient.Faults faults = cluster.faults();
            if (faults.allowRestartOf(name)) {
                table.save(context.progress().in(Progress.Phase.RESTARTING));
                return;
            }
            if (!deadline.pause()) {
                throw new StopException(
                        "a restart of %s would risk a quorum: %s".formatted(name, faults.text()));
            }
        }
    }

    private void chooseNext() throws IOException, InterruptedException, BadBuildException {
        nodes = cluster.nodes();
        Progress progress = context.progress();
        for (ListedNode node : nodes.nodes()) {
            if (progress.passed().contains(node.name()) && node.build().isPresent()) {
                requireNewBuild(node.name(), node.build().get().title());
            }
        }
        Optional<ListedNode> next =
                nodes.nodes().stream()
                        .filter(node -> !progress.passed().contains(node.name()))
                        .findFirst();
        if (next.isEmpty()) {
            table.save(progress.in(Progress.Phase.COMPLETE));
            return;
        }
        String name = next.get().name();
        String build =
                context.buildOf(name)
                        .orElseThrow(() -> new StopException(name + " does not answer"));
        log.accept("measuring " + name);
        NodeBaseline baseline = watch.measure(next.get());
        table.save(context.progress().restarting(name, build, baseline));
    }

    private void requireNewBuild(String name, String build) throws BadBuildException {
        String first = context.progress().build();
        if (!first.isEmpty() && !first.equals(build)) {
            throw new BadBuildException(
                    "%s runs build %s, and the first changed node got %s"
                            .formatted(name, build, first));
        }
    }

    private void restart(NodeCommand command)
            throws IOException, InterruptedException, BadBuildException {
        ListedNode node = Context.named(nodes, context.progress().current());
        log.accept(
                "restarting %s in zone %s with %s"
                        .formatted(node.name(), node.zone(), command.flag()));
        Deadline deadline = new Deadline(context.options().timeout());
        Optional<String> failure = command.run(node, context.options().timeout());
        if (failure.isPresent()) {
            throw new BadBuildException(failure.get());
        }
        Optional<String> lack = context.processes().lackOf(node, deadline);
        while (lack.isPresent()) {
            table.requireOwner();
            if (!deadline.pause()) {
                cluster.requireAnswer(); // Otherwise the fault may be this machine's.
                throw new BadBuildException(
                        "%s is not back after %s: %s".formatted(node.name(), deadline, lack.get()));
            }
            lack = context.processes().lackOf(node, deadline);
        }
        String build =
                context.buildOf(node.name())
                        .orElseThrow(() ->
                                new BadBuildException(node.name() + " has stopped answering"));
        requireNewBuild(node.name(), build);
        boolean isSame = build.equals(context.progress().changed().get(node.name()));
        log.accept(
                "%s is back with %sbuild %s"
                        .formatted(node.name(), isSame ? "its earlier " : "", build));
        table.save(context.progress().watching(build));
    }

    private Result complete() throws InterruptedException {
        Progress progress = context.progress();
        boolean isSame = progress.changed().values().stream().allMatch(progress.build()::equals);
        log.accept(
                "done: all nodes were restarted, and run %sbuild %s"
                        .formatted(isSame ? "their earlier " : "", progress.build()));
        end();
        return Result.DONE;
    }

    private Result rollBack(NodeCommand command, Progress goingBack, Result result)
            throws IOException, InterruptedException {
        new Rollback(context, command, nodes).run(goingBack);
        new HealthWait(context).awaitReplicas();
        nodes = cluster.nodes();
        new LevelLines(nodes).lines().forEach(log);
        Set<String> newer = withNewerNodes(Progress.NONE).changed().keySet();
        if (result == Result.DONE && !newer.isEmpty()) {
            throw new StopException(
                    "after %s, a build of a higher feature level still runs on %s"
                            .formatted(command.flag(), String.join(", ", newer)));
        }
        log.accept("rolled back: " + goingBack.reason());
        end();
        return result;
    }

    /**
     * Deletes the test tables. The hold stays unless every node is known to lack a higher level. A
     * failure here does not change what has become of the nodes.
     */
    private void end() throws InterruptedException {
        try {
            context.tests().delete();
            nodes = cluster.nodes();
            long level = nodes.level().map(Level::featureLevel).orElse(0L);
            table.save(context.progress().in(Progress.Phase.COMPLETE));
            if (new LevelLines(nodes).names(build -> build.highestLevel() <= level).size()
                    == nodes.nodes().size()) {
                table.delete();
                log.accept("no feature level is held, and there is nothing to finish");
            } else {
                log.accept(
                        "feature level %d is held. 'stator admin finish-upgrade' ends that, and 'stator admin rollout --back' goes back"
                                .formatted(level));
            }
        } catch (IOException e) {
            log.accept(
                    "the rollout's tables are left until 'stator admin finish-upgrade': "
                            + e.getMessage());
        }
    }
}
