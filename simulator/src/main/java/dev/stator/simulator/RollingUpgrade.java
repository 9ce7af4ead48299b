package dev.stator.simulator;

import dev.stator.core.wire.FeatureLevel;
import dev.stator.simulator.check.Violations;
import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.cluster.Versions;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * An operator who restarts one node after the other with the newest version. The operator waits
 * until a node runs again, but not for a healthy cluster, so restarts and faults overlap.
 */
final class RollingUpgrade {
    private static final String NAME = "upgrade";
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
    private final Versions versions;
    private final Violations violations;
    private final int fromLevel;
    private final SplittableRandom random;

    /** The nodes that have yet to run the newest version, in their order. */
    private final List<SimulatedNode> waiting;

    private final long pauseNanosMax;
    private long dueNanos;
    private boolean hurried;

    /** The number of the start of the first waiting node that was asked to stop; zero before. */
    private long stoppedStart;

    /** Must be created before any node starts. */
    RollingUpgrade(SimulatedCluster cluster, int fromLevel, Violations violations) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.versions = cluster.versions();
        this.violations = violations;
        this.fromLevel = fromLevel;
        this.random = simulation.split();
        this.waiting = new ArrayList<>(cluster.nodes());
        this.pauseNanosMax = ALL_PAUSES_NANOS_MAX / waiting.size();
        Collections.shuffle(waiting, random);
        versions.beginAt(fromLevel);
    }

    void start() {
        simulation.note("the upgrade from feature level " + fromLevel + " begins");
        pause();
        poll();
    }

    private void pause() {
        dueNanos = simulation.nowNanos() + random.nextLong(pauseNanosMax);
        stoppedStart = 0;
    }

    private void poll() {
        if (hurried || simulation.nowNanos() >= dueNanos) {
            advance(waiting.getFirst());
        }
        if (!waiting.isEmpty()) {
            simulation.after(POLL_NANOS, this::poll);
        }
    }

    /** A node that a fault has brought down gets the newest version when the nemesis starts it. */
    private void advance(SimulatedNode node) {
        versions.install(node);
        boolean isNew = versions.offeredBy(node) == FeatureLevel.HIGHEST;
        if ((isNew && node.isRunning()) || node.lost() || !cluster.nodes().contains(node)) {
            waiting.removeFirst();
            pause();
        } else if (!isNew && node.isUp() && stoppedStart != node.starts()) {
            stoppedStart = node.starts();
            simulation.note(node.name() + " is restarted with the newest version");
            node.stop(() -> simulation.after(random.nextLong(DOWN_NANOS_MAX), node::start));
        }
    }

    /** Upgrades the remaining nodes without pauses, once the faults have stopped. */
    void finish() {
        if (versions.isInForce(FeatureLevel.HIGHEST)) {
            simulation.happened(RareEvent.LEVEL_RISEN_AMONG_FAULTS);
        }
        hurried = true;
        simulation.runUntil(waiting::isEmpty, FINISH_NANOS_MAX);
        if (!waiting.isEmpty() && !simulation.stopped()) {
            violations.add(
                    NAME, waiting.getFirst().name() + " does not come to run the newest version");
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
                        NAME, node.name() + " stays at feature level " + versions.inForceAt(node));
                return;
            }
        }
        simulation.happened(
                fromLevel == FeatureLevel.FIRST
                        ? RareEvent.UPGRADED_FROM_FIRST_LEVEL
                        : RareEvent.UPGRADED_FROM_LATER_LEVEL);
    }
}
