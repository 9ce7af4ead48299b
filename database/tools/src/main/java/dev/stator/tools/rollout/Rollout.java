package dev.stator.tools.rollout;

import dev.stator.model.admin.NodeCall.Level;
import dev.stator.model.admin.NodeCall.ListedNode;
import dev.stator.model.admin.NodeCall.Nodes;
import dev.stator.tools.report.LevelLines;
import java.io.IOException;
import java.util.List;
import java.util.Map;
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
        Plan plan = new Plan(nodes, progress, log);
        if (goesBack || progress.phase() == Progress.Phase.GOING_BACK) {
            requireRollout();
            plan.back(goesBack);
            return;
        }
        if (progress.phase() == Progress.Phase.COMPLETE) {
            requireAllUp();
        }
        plan.forward(context.options().watch());
    }

    private Builds builds() {
        return new Builds(nodes);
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
                    String seen;
                    try {
                        return goOn(newCommand, takesOver);
                    } catch (BadBuildException e) {
                        seen = String.valueOf(e.getMessage());
                    } catch (StopException e) {
                        throw e;
                    } catch (IOException e) {
                        Set<String> down = cluster.downNodes();
                        if (down.isEmpty() || !context.progress().changed().containsAll(down)) {
                            throw e;
                        }
                        seen =
                                "the cluster fails, and these nodes are down: "
                                        + String.join(", ", down);
                    }
                    return rollBack(
                            oldCommand, context.progress().goingBack(seen), Result.ROLLED_BACK);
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
                                context.progress()
                                        .withAll(builds().newer())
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
                                        : String.join(", ", progress.changed()),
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
            table.save(Progress.NONE.withBuilds(builds().titles()).in(Progress.Phase.BETWEEN));
            log.accept("holding feature level " + nodes.level().orElseThrow().featureLevel());
        } else if (takesOver) {
            log.accept(
                    "taking a rollout over; every node is restarted, since anyone may have written its progress");
            table.save(context.progress().takenOver());
        } else {
            log.accept("continuing a rollout that has begun");
            checkPassed();
        }
        if (context.progress().mustRestartAgain()) {
            awaitOthers(context.progress().current());
        }
        while (true) {
            switch (context.progress().phase()) {
                case RESTARTING -> restart(command);
                case WATCHING -> {
                    log.accept("watching " + context.progress().current());
                    watch.judge();
                    long start = context.processes().lastStartOf(context.progress().current());
                    table.save(context.progress().withCurrentPassed(start));
                }
                case BETWEEN -> {
                    if (upgradesNothing()) {
                        return giveUp(
                                "%s is back with build %s, which all nodes had before, and keeps whatever else --new-command has changed. To change only the configuration, add --same-build"
                                        .formatted(
                                                context.progress().current(),
                                                context.progress().build()));
                    }
                    chooseNext();
                }
                case GOING_BACK, COMPLETE -> {
                    return complete();
                }
            }
        }
    }

    /** A build of a higher level is an upgrade still, as when a complete rollout is run again. */
    private boolean upgradesNothing() {
        return !context.options().isSameBuild()
                && !context.progress().passed().isEmpty()
                && context.progress().keepsBuild()
                && builds().newer().isEmpty();
    }

    /** Ends a rollout that cannot be continued. */
    private Result giveUp(String reason) throws InterruptedException {
        log.accept("stopped: " + reason);
        end();
        return Result.STOPPED;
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

    /**
     * A way back that could not be stored, or an operator, may have restarted nodes that had
     * passed.
     */
    private void checkPassed() throws IOException, InterruptedException, BadBuildException {
        for (ListedNode node : nodes.nodes()) {
            Long start = context.progress().passed().get(node.name());
            if (start != null && node.build().isPresent()) {
                requireNewBuild(node.name(), node.build().get().title());
                if (context.processes().isReplaced(node.name(), start)) {
                    log.accept(
                            node.name()
                                    + " has restarted since it was watched, so it gets another turn");
                    table.save(context.progress().withNotPassed(node.name()));
                }
            }
        }
    }

    private void chooseNext() throws IOException, InterruptedException, BadBuildException {
        nodes = cluster.nodes();
        checkPassed();
        Progress progress = context.progress();
        Optional<ListedNode> next =
                nodes.nodes().stream()
                        .filter(node -> !progress.passed().containsKey(node.name()))
                        .findFirst();
        if (next.isEmpty()) {
            requireAllUp();
            table.save(progress.in(Progress.Phase.COMPLETE));
            return;
        }
        String name = next.get().name();
        String build =
                context.buildOf(name)
                        .orElseThrow(() -> new StopException(name + " does not answer"));
        log.accept("measuring " + name);
        NodeBaseline baseline = watch.measure(next.get());
        table.save(
                context.progress()
                        .withBuilds(Map.of(name, build))
                        .withStarts(context.processes().lastStarts())
                        .restarting(name, baseline));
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
        if (context.progress().changed().size() > 1) {
            requireNewBuild(node.name(), build);
        }
        boolean isSame = context.progress().had(node.name(), build);
        log.accept(
                "%s is back with %sbuild %s"
                        .formatted(node.name(), isSame ? "its earlier " : "", build));
        table.save(context.progress().watching(build));
    }

    private Result complete() throws InterruptedException {
        Progress progress = context.progress();

        log.accept(
                "done: all nodes were restarted, and run %sbuild %s"
                        .formatted(
                                progress.keepsBuild() ? "their earlier " : "", progress.build()));
        end();
        return Result.DONE;
    }

    private Result rollBack(NodeCommand command, Progress goingBack, Result result)
            throws IOException, InterruptedException {
        log.accept("going back: " + goingBack.reason());
        takeBack(command, goingBack);
        List<String> left =
                builds().notOld(goingBack).stream()
                        .filter(name -> !goingBack.changed().contains(name))
                        .toList();
        Progress others =
                context.progress()
                        .withAll(left)
                        .withAll(
                                context.processes()
                                        .restartedOutOfTurn(nodes.nodes(), context.progress()));
        if (!others.changed().isEmpty()) {
            log.accept(
                    "these nodes may have the new build or configuration too: "
                            + String.join(", ", others.changed()));
            takeBack(command, others);
        }
        new LevelLines(nodes).lines().forEach(log);
        boolean isRepeated = !context.options().isSameBuild() && goingBack.keepsBuild();
        if ((result == Result.DONE || isRepeated) && !builds().newer().isEmpty()) {
            table.save(context.progress().withAll(builds().newer()));
            throw new StopException(
                    "after %s, a build of a higher feature level still runs on %s"
                            .formatted(command.flag(), String.join(", ", builds().newer())));
        }
        if (Set.copyOf(builds().titles().values()).size() > 1) {
            return giveUp(
                    "after %s, the nodes run different builds. Run a rollout to the one that you want"
                            .formatted(command.flag()));
        }
        log.accept("rolled back: " + goingBack.reason());
        end();
        return result;
    }

    private void takeBack(NodeCommand command, Progress goingBack)
            throws IOException, InterruptedException {
        new Rollback(context, command, nodes).run(goingBack);
        new HealthWait(context).awaitReplicas();
        nodes = cluster.nodes();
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
