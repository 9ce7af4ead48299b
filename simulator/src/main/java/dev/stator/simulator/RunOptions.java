package dev.stator.simulator;

import dev.stator.generator.Withers;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.plant.PlantedBug;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What a history is made of, besides its seed.
 *
 * @param faultSeconds of simulated time in which faults come
 * @param clients at a time
 * @param faults the kinds that may come
 * @param strikesMax faults at most, to make a history shorter that fails
 * @param size empty where the seed draws a small cluster
 * @param upgradeFrom the released level that the cluster begins at; empty where the seed decides
 */
@Withers
public record RunOptions(
        int faultSeconds,
        int clients,
        List<Fault> faults,
        long strikesMax,
        PlantedBug bug,
        Optional<ClusterSize> size,
        OptionalInt upgradeFrom)
        implements RunOptionsWithers {
    public static final long ALL_STRIKES = Long.MAX_VALUE;

    public static final RunOptions DEFAULT =
            new RunOptions(
                    20,
                    8,
                    List.of(Fault.values()),
                    ALL_STRIKES,
                    PlantedBug.NONE,
                    Optional.empty(),
                    OptionalInt.empty());

    public RunOptions {
        faults = List.copyOf(faults);
        if (faultSeconds < 0 || clients < 1 || strikesMax < 0) {
            throw new IllegalArgumentException("a history without time or clients");
        }
    }

    public RunOptions withSize(ClusterSize large) {
        return withSize(Optional.of(large));
    }
}
