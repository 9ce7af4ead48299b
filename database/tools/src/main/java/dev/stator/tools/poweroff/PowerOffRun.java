package dev.stator.tools.poweroff;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.cluster.ClusterSetup;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Rounds of faults under load. A round begins a change of members, some a split too, and cuts the
 * power once or several times. Then all nodes come back. When each acknowledges writes again, the
 * clients pause and everything is checked. The round ends when the cluster is healthy.
 */
public final class PowerOffRun {
    private static final int CUTS_OF_ROUND_MAX = 3;
    private static final int WRITES_OF_READY_NODE = 5;

    /** A node that starts on an empty disk has up to so long before the first cut. */
    private static final int HEAD_START_MILLIS_MAX = 8_000;

    private final PowerOffPlan plan;
    private final Consumer<String> log;
    private final SplittableRandom random;
    private final Checkers checkers = new Checkers();
    private final AckCounter ackCounter =
            new AckCounter(LoadedCluster.INITIAL_NODES.size() + LoadedCluster.SPARE_NAMES.size());
    private final Traffic traffic;
    private final LoadedCluster cluster;
    private final PowerCuts power;
    private final MemberChanges changes;
    private final Splits splits;
    private String streamArn = "";

    private PowerOffRun(
            PowerOffPlan plan, LocalCluster local, ClientLoop loop, Consumer<String> log) {
        this.plan = plan;
        this.log = log;
        random = new SplittableRandom(plan.seed());
        traffic = new Traffic(loop, checkers, ackCounter, random.split());
        cluster = new LoadedCluster(local, loop, traffic);
        power = new PowerCuts(cluster, ackCounter, random.split(), log);
        changes = new MemberChanges(cluster, random.split(), log);
        splits = new Splits(cluster, plan.cuts(), log);
    }

    /**
     * Runs the plan to its end or to the first violation. No process is left.
     *
     * @param log receives lines of progress
     */
    public static PowerOffResult run(PowerOffPlan plan, Consumer<String> log)
            throws IOException, InterruptedException {
        ClusterSetup setup =
                new ClusterSetup(
                        plan.program(),
                        plan.directory(),
                        LoadedCluster.INITIAL_NODES,
                        LoadedCluster.SPARE_NAMES,
                        plan.roundTripMillis() == 0
                                ? List.of()
                                : List.of("zoneRoundTrip: " + plan.roundTripMillis()),
                        plan.syncsLog() ? List.of() : List.of("-Dstator.logSync=omitted"));
        try (LocalCluster local = new LocalCluster(setup);
                ClientLoop loop = new ClientLoop()) {
            local.network().setRoundTrip(plan.roundTripMillis());
            return new PowerOffRun(plan, local, loop, log).run();
        }
    }

    private PowerOffResult run() throws IOException, InterruptedException {
        Optional<String> violation = Optional.empty();
        try {
            begin();
            StreamReader reader = new StreamReader(streamArn, checkers);
            for (int round = 1; power.cuts() < plan.cuts(); round++) {
                round(cutsOfRound(round), reader);
            }
        } catch (ViolationException e) {
            violation = Optional.of(String.valueOf(e.getMessage()));
        } finally {
            traffic.stop();
        }
        ItemHistories histories = checkers.histories();
        Coverage coverage =
                new Coverage(
                        changes.count(MemberChanges.ChangeKind.JOIN),
                        changes.count(MemberChanges.ChangeKind.DRAIN),
                        changes.count(MemberChanges.ChangeKind.WIPE),
                        splits.done(),
                        checkers.transfers().transfers(),
                        checkers.expiries().expired(),
                        checkers.stream().records());
        return new PowerOffResult(
                power.cuts(),
                power.nodesCut(),
                histories.calls(),
                histories.undecided(),
                coverage,
                violation);
    }

    private void begin() throws ViolationException, IOException, InterruptedException {
        cluster.local().clearFaults();
        cluster.await(
                "the cluster does not serve",
                anyNode(),
                node -> {
                    streamArn = PowerOffTable.create(node);
                    return new AdminApi(node).healthProblem();
                });
    }

    /**
     * Returns the number of cuts for a round. The first rounds reserve one for each kind of member
     * change that is still to come.
     */
    private int cutsOfRound(int round) {
        int spare = plan.cuts() - power.cuts() - Math.max(0, MemberChanges.ROUNDS - round);
        return Math.clamp(spare, 1, 1 + random.nextInt(CUTS_OF_ROUND_MAX));
    }

    private void round(int cuts, StreamReader reader)
            throws ViolationException, IOException, InterruptedException {
        LocalNode changed = changes.begin();
        traffic.start(cluster.nodes().members(), reader);
        ackCounter.awaitMoreOf(changed.number(), 1, random.nextInt(HEAD_START_MILLIS_MAX));
        List<LocalNode> others =
                cluster.nodes().members().stream().filter(node -> !node.equals(changed)).toList();
        awaitWrites(others);
        splits.begin(power.cuts(), others.getFirst());
        ackCounter.awaitMore(random.nextInt(100), random.nextInt(1_000));
        for (int i = 0; i < cuts; i++) {
            power.cut();
        }
        cluster.local().clearFaults();
        awaitWrites(cluster.nodes().members());
        // Lost writes are looked for first, because a drain or split that was lost takes a timeout.
        Inspection inspection = new Inspection(cluster, checkers, reader);
        traffic.stop();
        inspection.checkItems(anyNode());
        traffic.start(cluster.nodes().members(), reader);
        changes.awaitDrain();
        splits.await(anyNode());
        traffic.stop();
        traffic.check();
        inspection.run(anyNode());
        changes.removeDrained();
        cluster.await(
                "the cluster is not healthy",
                anyNode(),
                node -> new AdminApi(node).healthProblem());
        log.accept(
                "power cuts: %d; calls checked: %d; all is right"
                        .formatted(power.cuts(), checkers.histories().calls()));
    }

    private void awaitWrites(List<LocalNode> nodes)
            throws ViolationException, IOException, InterruptedException {
        Map<LocalNode, Long> targets = new LinkedHashMap<>();
        nodes.forEach(
                node -> targets.put(node, ackCounter.of(node.number()) + WRITES_OF_READY_NODE));
        for (Map.Entry<LocalNode, Long> target : targets.entrySet()) {
            LocalNode node = target.getKey();
            cluster.await(
                    node.name() + " acknowledges no writes",
                    node,
                    client -> {
                        if (ackCounter.of(node.number()) >= target.getValue()) {
                            return Optional.empty();
                        }
                        new AdminApi(client).checkReplicasExist();
                        return Optional.of("see " + node.name() + ".log");
                    });
        }
    }

    private LocalNode anyNode() {
        List<LocalNode> members = cluster.nodes().members();
        return members.get(random.nextInt(members.size()));
    }
}
