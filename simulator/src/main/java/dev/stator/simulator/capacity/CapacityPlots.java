package dev.stator.simulator.capacity;

import dev.stator.model.plot.Plot;
import dev.stator.model.plot.Plot.Pen;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.protocol.throttling.ThrottlingChange;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.Arrays;
import java.util.Optional;

/** The runs behind the plots in docs/internals/capacity. Each has three routers. */
final class CapacityPlots {
    private static final String UNIT = "write units a second";
    private static final int ROUTERS = 3;
    private static final int PARTITIONS_MAX = 64;
    private static final ThrottlingSetting NO_BURST = ThrottlingSetting.DEFAULT.withBurstSeconds(0);

    private CapacityPlots() {}

    static Plot burst(long seed) {
        LoadedTable table = new LoadedTable(seed, ROUTERS, ThrottlingSetting.DEFAULT);
        table.create(Optional.of(new ProvisionedThroughput(1, 100)));
        table.offer(0, 300);
        table.offer(20, 20);
        table.offer(600, 100);
        table.offer(20, 60);
        table.offer(600, 40);
        return plot("A table of 100 units spends its burst", table, 300).limit("provision", 100);
    }

    static Plot hotPartition(long seed) {
        LoadedTable table = new LoadedTable(seed, ROUTERS, NO_BURST);
        table.cluster().splitUpTo(PARTITIONS_MAX);
        table.create(Optional.of(new ProvisionedThroughput(1, 4_000)));
        table.writeItemsOf(4);
        table.heatFirstPartition(1);
        table.offer(500, 10);
        table.offer(3_000, 130);
        return plot("A hot partition is throttled until it is split", table, 0)
                .limit("one partition's bucket", 1_000);
    }

    /** Without GAC each partition has an equal part of the provision, which its bucket enforces. */
    static Plot skew(long seed) {
        ProvisionedThroughput quarter = new ProvisionedThroughput(3_000, 250);
        LoadedTable with = skewed(seed, NO_BURST);
        LoadedTable without = skewed(seed, NO_BURST.withPartitionCaps(quarter));
        return new Plot("More and more of the load goes to one of four partitions", UNIT)
                .line(
                        "offered",
                        Pen.OFFERED,
                        with.outcomes().series(0, with.now(), it -> it.offered))
                .line("with GAC", Pen.SERVED, served(with, 0))
                .line("a quarter for each partition", Pen.OTHER, served(without, 0))
                .limit("provision", 1_000);
    }

    private static LoadedTable skewed(long seed, ThrottlingSetting setting) {
        LoadedTable table = new LoadedTable(seed, ROUTERS, setting);
        table.create(Optional.of(new ProvisionedThroughput(12_000, 1_000)));
        for (int quarters = 1; quarters <= 4; quarters++) {
            table.heatFirstPartition(quarters / 4.0);
            table.offer(900, 15);
        }
        return table;
    }

    static Plot onDemand(long seed) {
        LoadedTable table = new LoadedTable(seed, ROUTERS, ThrottlingSetting.DEFAULT);
        table.set(new ThrottlingChange.Value(ThrottlingChange.Parameter.DOUBLING_SECONDS, 60));
        table.cluster().splitUpTo(PARTITIONS_MAX);
        table.create(Optional.empty());
        table.writeItemsOf(40);
        int[][] unitsAndSeconds = {
            {1_500, 15}, {3_000, 15}, {1_500, 15}, {6_000, 15}, {18_000, 95}
        };
        double[] capacity = new double[Arrays.stream(unitsAndSeconds).mapToInt(it -> it[1]).sum()];
        for (int[] step : unitsAndSeconds) {
            for (int i = 0; i < step[1]; i++) {
                capacity[table.now()] =
                        (double)
                                table.table().settings().billing().throughput().warm().writeUnits();
                table.offer(step[0], 1);
            }
        }
        return plot("On demand, with a doubling period of 60 s", table, 0)
                .line("capacity", Pen.LIMIT, capacity);
    }

    private static Plot plot(String title, LoadedTable table, int from) {
        double[] offered = table.outcomes().series(from, table.now(), it -> it.offered);
        return new Plot(title, UNIT)
                .line("offered", Pen.OFFERED, offered)
                .line("served", Pen.SERVED, served(table, from));
    }

    private static double[] served(LoadedTable table, int from) {
        return table.outcomes().series(from, table.now(), it -> it.served);
    }
}
