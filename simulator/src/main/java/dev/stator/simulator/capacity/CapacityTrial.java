package dev.stator.simulator.capacity;

import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.throttling.ThrottlingSetting;
import dev.stator.simulator.cluster.SimulatedNetwork.MessageFilter;
import dev.stator.simulator.cluster.SimulatedNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * Checks a table of 1,000 write units against the bounds of docs/adr/throttling.md, with a given
 * number of routers. The seed draws the skews, and how far the load exceeds the provision. Each
 * step goes on in the same cluster, and adds its measurements.
 */
final class CapacityTrial {
    private static final int PROVISION = 1_000;
    private static final int UNITS_EACH = 4;
    private static final int WINDOW_SECONDS = 10;
    private static final int REFRESH_SECONDS = 2;
    private static final double TOLERANCE_PERCENT = 5;

    /** Only the table's bucket limits, and it holds two seconds. */
    private static final ThrottlingSetting SETTING =
            ThrottlingSetting.DEFAULT
                    .withBurstSeconds(0)
                    .withPartitionCaps(new ProvisionedThroughput(100_000, 100_000));

    /** A measured value, and the range in which it must be. */
    record Measurement(String name, double value, double least, double most) {
        boolean holds() {
            return least <= value && value <= most;
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%s: %.1f (%.0f to %.0f)", name, value, least, most);
        }
    }

    private final LoadedTable table;
    private final int routers;
    private final List<Measurement> measurements = new ArrayList<>();
    private final double overload;

    /**
     * @param unitsEach the cost of a write; larger ones make a faster run
     */
    CapacityTrial(long seed, int routers, int unitsEach) {
        this.routers = routers;
        table = new LoadedTable(seed, routers, SETTING);
        table.create(Optional.of(new ProvisionedThroughput(1, PROVISION)));
        table.writeItemsOf(unitsEach);
        overload = table.random().nextDouble(1.3, 3) * PROVISION;
        table.offer(3 * PROVISION, REFRESH_SECONDS);
    }

    /** Runs all steps. */
    static List<Measurement> run(long seed, int routers) {
        CapacityTrial trial = new CapacityTrial(seed, routers, UNITS_EACH);
        trial.steady();
        trial.shift();
        trial.loseOneGac();
        trial.loseAllGacs();
        trial.cutOneRouterOff();
        trial.loseGacBelowTheProvision();
        trial.killTheGacNode();
        trial.measurements.add(smallTable(seed, routers));
        return trial.measurements();
    }

    List<Measurement> measurements() {
        return List.copyOf(measurements);
    }

    void steady() {
        table.spread(skew());
        table.offer(overload, REFRESH_SECONDS);
        expectProvision("a steady skew");
    }

    /** All the load goes to one router, and then to all. */
    void shift() {
        double[] one = new double[routers];
        one[table.random().nextInt(routers)] = 1;
        table.spread(one);
        table.offer(overload, REFRESH_SECONDS);
        expectProvision("2 s after a shift to one router");
        table.spread(skew());
        table.offer(overload, REFRESH_SECONDS);
        expectProvision("2 s after a shift to all routers");
    }

    void loseOneGac() {
        MessageFilter lost =
                table.loseClaims(table.cluster().nodes(), table.gacNodes().subList(0, 1));
        expectProvision("from the loss of the table's GAC");
        lost.repair();
        expectProvision("from its return");
    }

    void loseAllGacs() {
        MessageFilter lost = table.loseClaims(table.cluster().nodes(), table.gacNodes());
        table.offer(overload, REFRESH_SECONDS);
        // Shares are estimates, and those of idle routers go unused.
        expectPercent("2 s after the loss of all GACs", 85, 100 + 100.0 * routers / 16);
        lost.repair();
        table.offer(overload, 2 * REFRESH_SECONDS);
        expectProvision("4 s after their return");
    }

    /** The router goes to the next GAC, which does not know that the first one is there. */
    void cutOneRouterOff() {
        double[] even = new double[routers];
        Arrays.fill(even, 1);
        table.spread(even);
        List<SimulatedNode> router = table.cluster().nodes().subList(0, 1);
        MessageFilter lost = table.loseClaims(router, table.gacNodes().subList(0, 1));
        expectPercent(
                "while two GACs are in use", 100 - TOLERANCE_PERCENT, 200 + TOLERANCE_PERCENT);
        lost.repair();
        table.offer(overload, 2 * REFRESH_SECONDS);
    }

    /** Clients that use half of the provision must notice nothing. */
    void loseGacBelowTheProvision() {
        table.offer(PROVISION / 2.0, 3 * REFRESH_SECONDS);
        int from = table.now();
        MessageFilter lost =
                table.loseClaims(table.cluster().nodes(), table.gacNodes().subList(0, 1));
        table.offer(PROVISION / 2.0, 3 * REFRESH_SECONDS);
        lost.repair();
        table.offer(PROVISION / 2.0, REFRESH_SECONDS);
        double refused = sum(from, second -> second.throttled + second.failed);
        measurements.add(
                new Measurement(
                        "units refused at half the provision, as the GAC vanishes", refused, 0, 0));
        double[] slowest = table.outcomes().series(from, table.now(), it -> it.slowestNanos / 1e6);
        double millis = Arrays.stream(slowest).max().orElseThrow();
        measurements.add(new Measurement("ms of the slowest write meanwhile", millis, 0, 300));
    }

    /** The node loses its router and its replicas too, so the window begins after the elections. */
    void killTheGacNode() {
        SimulatedNode gac = table.gacNodes().getFirst();
        gac.crash(SimulatedNode.Crash.PROCESS);
        table.offer(overload, 1);
        gac.start();
        table.offer(3 * PROVISION, 3 * REFRESH_SECONDS);
        expectProvision("6 s after the restart of the GAC's node");
    }

    /** Returns what a table of five units serves in a minute, with its burst spent. */
    static Measurement smallTable(long seed, int routers) {
        LoadedTable small = new LoadedTable(seed, routers, ThrottlingSetting.DEFAULT);
        small.create(Optional.of(new ProvisionedThroughput(5, 5)));
        small.offer(50, REFRESH_SECONDS);
        small.offer(small.random().nextDouble(8, 50), 60);
        double[] served = small.outcomes().series(REFRESH_SECONDS, small.now(), it -> it.served);
        return new Measurement(
                "units a minute of a table of 5", Arrays.stream(served).sum(), 270, 330);
    }

    /** Returns weights from nearly even to nearly all on one router. */
    private double[] skew() {
        double steepness = table.random().nextDouble(0, 6);
        double[] weights = new double[routers];
        Arrays.setAll(weights, _ -> StrictMath.exp(steepness * table.random().nextDouble()));
        return weights;
    }

    private void expectProvision(String when) {
        expectPercent(when, 100 - TOLERANCE_PERCENT, 100 + TOLERANCE_PERCENT);
    }

    private void expectPercent(String when, double least, double most) {
        int from = table.now();
        table.offer(overload, WINDOW_SECONDS);
        double percent = 100 * sum(from, second -> second.served) / (PROVISION * WINDOW_SECONDS);
        measurements.add(
                new Measurement("% of the provision in 10 s, " + when, percent, least, most));
    }

    private double sum(int from, ToDoubleFunction<WriteOutcomes.Second> value) {
        return Arrays.stream(table.outcomes().series(from, table.now(), value)).sum();
    }
}
