package dev.stator.simulator;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.NodeVersions;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.workload.HoldClient;
import dev.stator.simulator.workload.Workload;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * An operator who restarts one node after the other with the newest version. The operator waits
 * until a node runs again, but not for a healthy cluster, so restarts and faults overlap. For a
 * rollback, the operator stops before the last node, gives some nodes the released version again,
 * and then begins again. Half of these operators hold the level as a rollout does, and so go back
 * only after the last node.
 */
final class RollingUpgrade {
    private static final long SECOND = 1_000_000_000L;
    private static final long POLL_NANOS = SECOND / 10;
    private static final long DOWN_NANOS_MAX = SECOND;

    /**
     * The pauses before all nodes take half of this on average, so most levels rise among faults.
     */
    private static final long ALL_PAUSES_NANOS_MAX = 18 * SECOND;

    private static final long FINISH_NANOS_MAX = 60 * SECOND;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final NodeVersions versions;
    private final Violations violations;
    private final int fromLevel;
    private final SplittableRandom random;

    /** The restarts that are still to come, in their order. */
    private final List<Restart> waiting = new ArrayList<>();

    private final long pauseNanosMax;
    private long dueNanos;
    private boolean skipsPauses;
    private final boolean holds;
    private Optional<HoldClient> hold = Optional.empty();
    private boolean isDone;

    /** The start count at which the first waiting node was asked to stop; zero until it is. */
    private long stoppedStart;

    private record Restart(SimulatedNode node, int level) {}

    /** Must be created before any node starts. */
    RollingUpgrade(
            SimulatedCluster cluster, int fromLevel, boolean rollsBack, Violations violations) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.versions = cluster.versions();
        this.violations = violations;
        this.fromLevel = fromLevel;
        this.random = simulation.split();
        List<SimulatedNode> nodes = new ArrayList<>(cluster.nodes());
        Collections.shuffle(nodes, random);
        this.holds = rollsBack && random.nextBoolean();
        if (rollsBack) {
            List<SimulatedNode> early =
                    nodes.subList(0, holds ? nodes.size() : 1 + random.nextInt(nodes.size() - 1));
            early.forEach(node -> waiting.add(new Restart(node, FeatureLevel.HIGHEST)));
            Collections.shuffle(early, random);
            early.subList(0, 1 + random.nextInt(early.size()))
                    .forEach(node -> waiting.add(new Restart(node, fromLevel)));
            Collections.shuffle(nodes, random);
        }
        nodes.forEach(node -> waiting.add(new Restart(node, FeatureLevel.HIGHEST)));
        this.pauseNanosMax = ALL_PAUSES_NANOS_MAX / waiting.size();
        versions.beginAt(fromLevel);
    }

    void start(Workload workload) {
        simulation.note("the upgrade from feature level " + fromLevel + " begins");
        pause();
        if (holds) {
            hold = Optional.of(new HoldClient(workload, random.split()));
            hold.get().hold(this::poll);
        } else {
            poll();
        }
    }

    private void pause() {
        dueNanos = simulation.nowNanos() + random.nextLong(pauseNanosMax);
        stoppedStart = 0;
    }

    private void poll() {
        if (skipsPauses || simulation.nowNanos() >= dueNanos) {
            advance(waiting.getFirst());
        }
        if (!waiting.isEmpty()) {
            simulation.after(POLL_NANOS, this::poll);
        } else if (hold.isPresent()) {
            simulation.happened(RareEvent.LEVEL_HELD);
            hold.get().release(() -> isDone = true);
        } else {
            isDone = true;
        }
    }

    /** A node that a fault has brought down gets its version when the nemesis starts it. */
    private void advance(Restart restart) {
        SimulatedNode node = restart.node();
        boolean isRollback = restart.level() == fromLevel;
        boolean hasVersion = versions.offeredBy(node) == restart.level();
        if (node.lost()
                || !cluster.nodes().contains(node)
                || (isRollback && !hasVersion && stoppedStart == 0 && !isLevelHeld())) {
            next();
            return;
        }
        versions.install(node, restart.level());
        if (hasVersion && node.isRunning()) {
            if (isRollback) {
                simulation.happened(RareEvent.NODE_ROLLED_BACK);
            }
            next();
        } else if (!hasVersion && node.isUp() && stoppedStart != node.starts()) {
            stoppedStart = node.starts();
            simulation.note(
                    node.name() + " is restarted with the version of level " + restart.level());
            node.stop(() -> simulation.after(random.nextLong(DOWN_NANOS_MAX), node::start));
        }
    }

    private void next() {
        waiting.removeFirst();
        pause();
    }

    /**
     * A rollback is possible only during a hold, or while a node that is not draining has the
     * released version.
     */
    private boolean isLevelHeld() {
        return holds
                || versions.members().stream()
                        .anyMatch(node ->
                                versions.offeredBy(node) == fromLevel
                                        && node.knownNodes()
                                                .find(node.id())
                                                .filter(listed -> !listed.isDraining())
                                                .isPresent());
    }

    /** Upgrades the remaining nodes without pauses, once the faults have stopped. */
    void finish() {
        if (versions.isInForce(FeatureLevel.HIGHEST)) {
            simulation.happened(RareEvent.LEVEL_RISEN_AMONG_FAULTS);
        }
        skipsPauses = true;
        simulation.runUntil(() -> isDone, FINISH_NANOS_MAX);
        if (!waiting.isEmpty() && !simulation.stopped()) {
            violations.add(
                    Property.UPGRADE,
                    "%s does not start with the version of level %d"
                            .formatted(
                                    waiting.getFirst().node().name(), waiting.getFirst().level()));
        }
    }

    /** Requires the highest level on every node, unless a lost node is still a member. */
    void checkRisen() {
        List<SimulatedNode> members = versions.members();
        if (simulation.stopped() || members.stream().anyMatch(SimulatedNode::lost)) {
            return;
        }
        for (SimulatedNode node : members) {
            if (node.isUp() && versions.inForceAt(node) < FeatureLevel.HIGHEST) {
                violations.add(
                        Property.UPGRADE,
                        node.name() + " stays at feature level " + versions.inForceAt(node));
                return;
            }
        }
        simulation.happened(
                fromLevel == FeatureLevel.FIRST
                        ? RareEvent.UPGRADED_FROM_FIRST_LEVEL
                        : RareEvent.UPGRADED_FROM_LATER_LEVEL);
    }
}
