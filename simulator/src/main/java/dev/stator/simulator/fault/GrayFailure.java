package dev.stator.simulator.fault;

import dev.stator.simulator.cluster.SimulatedCluster;
import dev.stator.simulator.cluster.SimulatedNetwork;
import dev.stator.simulator.cluster.SimulatedNode;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A long failure of the links of one zone, whose machines keep running (ATC'22, section 6.2).
 *
 * @param zone the faulty zone
 * @param other the zone that the shape treats differently from the rest
 * @param flap empty if the links stay cut
 */
public record GrayFailure(
        String zone, String other, Shape shape, Optional<Flap> flap, long lengthNanos) {
    private static final long MILLIS = 1_000_000;
    private static final long LENGTH_MILLIS_MIN = 15_000;
    private static final long LENGTH_MILLIS_MAX = 25_000;
    private static final int FLAPS_ONE_IN = 2;
    private static final double PHASE_MILLIS_MIN = 50;
    private static final double PHASE_MILLIS_MAX = 4_000;

    /** Which directions of a link are cut, as the faulty zone sees them. */
    private enum Loss {
        NONE,
        IN,
        OUT,
        BOTH;

        boolean has(Loss direction) {
            return this == direction || this == BOTH;
        }
    }

    /** What is cut between the faulty zone and the other zone, and between it and the rest. */
    public enum Shape {
        NO_INBOUND("hears no other zone", Loss.IN, Loss.IN),
        NO_OUTBOUND("is heard by no other zone", Loss.OUT, Loss.OUT),
        CUT_OFF("is cut off", Loss.BOTH, Loss.BOTH),
        CROSSED("hears only zone %s, and is heard only by the others", Loss.OUT, Loss.IN),
        NO_INBOUND_FROM_ONE("does not hear zone %s", Loss.IN, Loss.NONE),
        NO_OUTBOUND_TO_ONE("is not heard by zone %s", Loss.OUT, Loss.NONE),
        CUT_FROM_ONE("is cut off from zone %s", Loss.BOTH, Loss.NONE);

        private final String text;
        private final Loss withOther;
        private final Loss withRest;

        Shape(String text, Loss withOther, Loss withRest) {
            this.text = text;
            this.withOther = withOther;
            this.withRest = withRest;
        }
    }

    /** The links are cut and up in turn, each time for up to a tenth longer than this. */
    public record Flap(long cutMillis, long upMillis) {}

    public static GrayFailure draw(SimulatedCluster cluster, SplittableRandom random) {
        List<String> zones =
                new ArrayList<>(
                        cluster.nodes().stream()
                                .map(it -> it.descriptor().zone())
                                .distinct()
                                .toList());
        return new GrayFailure(
                zones.remove(random.nextInt(zones.size())),
                zones.get(random.nextInt(zones.size())),
                Shape.values()[random.nextInt(Shape.values().length)],
                random.nextInt(FLAPS_ONE_IN) == 0
                        ? Optional.of(new Flap(drawPhaseMillis(random), drawPhaseMillis(random)))
                        : Optional.empty(),
                random.nextLong(LENGTH_MILLIS_MIN, LENGTH_MILLIS_MAX) * MILLIS);
    }

    /** Each order of magnitude is as likely as another. */
    private static long drawPhaseMillis(SplittableRandom random) {
        double factor = StrictMath.pow(PHASE_MILLIS_MAX / PHASE_MILLIS_MIN, random.nextDouble());
        return Math.round(PHASE_MILLIS_MIN * factor);
    }

    public boolean isFaulty(SimulatedNode node) {
        return node.descriptor().zone().equals(zone);
    }

    /** Returns whether the faulty zone still exchanges messages with all zones but one. */
    public boolean isOfOneLink() {
        return shape.withRest == Loss.NONE;
    }

    /** Returns whether the failure cuts a direction of the link between two nodes. */
    public boolean separates(SimulatedNode one, SimulatedNode another) {
        return cuts(one, another) || cuts(another, one);
    }

    private boolean cuts(SimulatedNode from, SimulatedNode to) {
        if (isFaulty(from) == isFaulty(to)) {
            return false;
        }
        return isFaulty(from) ? lossWith(to).has(Loss.OUT) : lossWith(from).has(Loss.IN);
    }

    private Loss lossWith(SimulatedNode healthy) {
        return healthy.descriptor().zone().equals(other) ? shape.withOther : shape.withRest;
    }

    /** Runs the simulation for the length of the failure, and leaves all links intact. */
    public void run(SimulatedCluster cluster, SplittableRandom random) {
        Simulation simulation = cluster.simulation();
        simulation.note(toString());
        simulation.happened(flap.isPresent() ? RareEvent.ZONE_FLICKERS : RareEvent.ZONE_SICK);
        long endNanos = simulation.nowNanos() + lengthNanos;
        while (simulation.nowNanos() < endNanos && !simulation.stopped()) {
            SimulatedNetwork.Cut cut =
                    cluster.network()
                            .cut()
                            .where((from, to) -> cuts(cluster.node(from), cluster.node(to)));
            runPhase(simulation, flap.map(Flap::cutMillis), endNanos, random);
            cut.repair();
            runPhase(simulation, flap.map(Flap::upMillis), endNanos, random);
        }
        simulation.note("zone " + zone + " is well again");
    }

    private static void runPhase(
            Simulation simulation, Optional<Long> millis, long endNanos, SplittableRandom random) {
        long untilNanos =
                millis.map(it -> it * MILLIS + random.nextLong(it * MILLIS / 10))
                        .map(nanos -> simulation.nowNanos() + nanos)
                        .orElse(endNanos);
        simulation.runUntil(Math.min(untilNanos, endNanos));
    }

    @Override
    public String toString() {
        return "zone "
                + zone
                + " "
                + shape.text.replace("%s", other)
                + flap.map(it ->
                                " for %d ms at a time, %d ms apart"
                                        .formatted(it.cutMillis(), it.upMillis()))
                        .orElse("");
    }
}
