package dev.stator.simulator.fault;

import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Injects network partitions. Each cut is repaired separately, so several may overlap. */
final class NetworkPartitions {
    private static final long MILLIS = 1_000_000;

    /** A cluster needs more machines than this to be split into two sides of at least two. */
    private static final int PARTED_MIN = 3;

    private final SimulatedCluster cluster;
    private final Simulation simulation;
    private final SplittableRandom random;
    private final BooleanSupplier active;

    /** The ways in which one machine is cut. */
    private enum Shape {
        HEARS_NOBODY("hears nobody", RareEvent.CUT_HEARS_NOBODY),
        HEARD_BY_NOBODY("is heard by nobody", RareEvent.CUT_HEARD_BY_NOBODY),
        OFF("is cut off", RareEvent.CUT_OFF),
        FROM_ONE("is cut off from one", RareEvent.CUT_FROM_ONE);

        private final String text;
        private final RareEvent event;

        Shape(String text, RareEvent event) {
            this.text = text;
            this.event = event;
        }
    }

    /**
     * @param active whether faults still come
     */
    NetworkPartitions(SimulatedCluster cluster, SplittableRandom random, BooleanSupplier active) {
        this.cluster = cluster;
        this.simulation = cluster.simulation();
        this.random = random;
        this.active = active;
    }

    void inject() {
        switch (random.nextInt(8)) {
            case 0, 1 -> roll();
            case 2 -> isolate();
            case 3, 4 -> {
                if (cluster.nodes().size() > PARTED_MIN) {
                    splitCluster();
                } else {
                    cutOne();
                }
            }
            default -> cutOne();
        }
    }

    /** Two parts of the cluster, of two machines at least, do not reach each other. */
    private void splitCluster() {
        List<SimulatedNode> here = new ArrayList<>();
        List<SimulatedNode> there = new ArrayList<>(cluster.nodes());
        int size = 2 + random.nextInt(there.size() - PARTED_MIN);
        while (here.size() < size) {
            here.add(there.remove(random.nextInt(there.size())));
        }
        SimulatedNetwork.Cut cut = cluster.network().cut();
        for (SimulatedNode one : here) {
            for (SimulatedNode other : there) {
                cut.link(one.id(), other.id()).link(other.id(), one.id());
            }
        }
        simulation.happened(RareEvent.CLUSTER_PARTED);
        simulation.note(
                "the cluster falls apart: "
                        + String.join(", ", here.stream().map(SimulatedNode::name).toList()));
        repairLater(here.getFirst(), cut, 1_000 + random.nextLong(6_000));
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    private void cutOne() {
        SimulatedNode node = anyNode();
        Shape shape = Shape.values()[random.nextInt(Shape.values().length)];
        SimulatedNetwork.Cut cut = cluster.network().cut();
        for (SimulatedNode other : cluster.nodes()) {
            if (other == node) {
                continue;
            }
            if (shape != Shape.HEARS_NOBODY) {
                cut.link(node.id(), other.id());
            }
            if (shape != Shape.HEARD_BY_NOBODY) {
                cut.link(other.id(), node.id());
            }
            if (shape == Shape.FROM_ONE) {
                break;
            }
        }
        simulation.happened(shape.event);
        simulation.note(node.name() + " " + shape.text);
        repairLater(node, cut, 100 + random.nextLong(5_000));
    }

    /**
     * Cuts off one machine and its clients for longer than a replica may rely on its leader's last
     * message.
     */
    private void isolate() {
        SimulatedNode node = anyNode();
        long millis = 11_000 + random.nextLong(5_000);
        simulation.happened(RareEvent.CUT_LONG);
        simulation.note(node.name() + " is cut off for " + millis + " ms");
        repairLater(node, cutOff(node), millis);
    }

    private void repairLater(SimulatedNode node, SimulatedNetwork.Cut cut, long millis) {
        simulation.after(
                millis * MILLIS,
                () -> {
                    if (active.getAsBoolean()) {
                        simulation.note(node.name() + " is cut no more");
                        cut.repair();
                    }
                });
    }

    /**
     * Cuts off one machine after the other, each for about the time of an election. So leaders are
     * deposed with entries that no other member has, and their successors soon after them.
     */
    private void roll() {
        long millis = 900 + random.nextLong(1_600);
        int turns = 2 + random.nextInt(4);
        int first = random.nextInt(cluster.nodes().size());
        simulation.happened(RareEvent.CUT_ROLLING);
        simulation.note("one after the other is cut off, for " + millis + " ms each");
        for (int turn = 0; turn < turns; turn++) {
            SimulatedNode node = cluster.nodes().get((first + turn) % cluster.nodes().size());
            simulation.after(
                    turn * millis * MILLIS,
                    () -> {
                        if (active.getAsBoolean()) {
                            repairLater(node, cutOff(node), millis);
                        }
                    });
        }
    }

    /** Cuts a node off from all others, in both directions, until the cut is repaired. */
    SimulatedNetwork.Cut cutOff(SimulatedNode node) {
        return cutOff(node, cluster.nodes());
    }

    /** Cuts a node off from these nodes, in both directions. */
    SimulatedNetwork.Cut cutOff(SimulatedNode node, List<SimulatedNode> others) {
        SimulatedNetwork.Cut cut = cluster.network().cut();
        for (SimulatedNode other : others) {
            if (other != node) {
                cut.link(node.id(), other.id()).link(other.id(), node.id());
            }
        }
        return cut;
    }
}
