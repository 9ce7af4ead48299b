package dev.stator.simulator;

import dev.stator.generator.Withers;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.feature.Feature;
import dev.stator.simulator.feature.FeatureFlags;
import dev.stator.simulator.global.GlobalHistory;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.simulator.recovery.RecoveryIncident;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The parameters of a history, besides its seed.
 *
 * @param faultSeconds the simulated time during which faults are injected
 * @param clients the number of concurrent clients
 * @param faults the kinds that may be injected
 * @param faultsMax limits the faults, to shorten a failing history
 * @param size empty if the seed draws a small cluster
 * @param upgradeFrom the released level that the cluster begins at; empty if the seed decides
 * @param incident the name of the first incident, of a recovery history or of several regions;
 *     empty if the seed decides
 */
@Withers
public record RunOptions(
        int faultSeconds,
        int clients,
        List<Fault> faults,
        long faultsMax,
        PlantedBug bug,
        Optional<ClusterSize> size,
        OptionalInt upgradeFrom,
        FeatureFlags flags,
        Optional<String> incident)
        implements RunOptionsWithers {
    public static final long UNLIMITED_FAULTS = Long.MAX_VALUE;

    public static final RunOptions DEFAULT =
            new RunOptions(
                    20,
                    8,
                    List.of(Fault.values()),
                    UNLIMITED_FAULTS,
                    PlantedBug.NONE,
                    Optional.empty(),
                    OptionalInt.empty(),
                    FeatureFlags.NONE,
                    Optional.empty());

    private static final Set<Feature> LARGE_CLUSTER_FEATURES =
            Set.of(Feature.INDEXES, Feature.TRANSACTIONS, Feature.STREAMS, Feature.SPLITS);

    public RunOptions {
        faults = List.copyOf(faults);
        if (faultSeconds < 0 || clients < 1 || faultsMax < 0) {
            throw new IllegalArgumentException("a history without time or clients");
        }
    }

    public RunOptions withIncident(Enum<?> first) {
        return withIncident(Optional.of(first.name()));
    }

    public RunOptions with(Feature... features) {
        return withFlags(flags.with(List.of(features)));
    }

    public RunOptions without(Feature... features) {
        return withFlags(flags.without(List.of(features)));
    }

    /** Returns options with which the seed draws no feature. */
    public RunOptions withOnly(Feature... features) {
        return withFlags(flags.with(List.of(features)).withoutOthers());
    }

    /** Returns the incident, if it is one of this kind. */
    <I extends Enum<I>> Optional<I> incident(Class<I> kind) {
        return Arrays.stream(kind.getEnumConstants())
                .filter(each -> incident.equals(Optional.of(each.name())))
                .findFirst();
    }

    /**
     * Returns the features of a seed's history. Beside a planted bug it has only those that the bug
     * needs or a flag names, since others would hide the bug.
     *
     * @throws IllegalArgumentException if the options exclude each other
     */
    public Set<Feature> featuresOf(long seed) {
        List<Feature> needed = new ArrayList<>(bug.needs());
        upgradeFrom.ifPresent(_ -> needed.add(Feature.UPGRADE));
        incident(RecoveryIncident.class).ifPresent(_ -> needed.add(Feature.RECOVERY));
        incident(GlobalHistory.RegionIncident.class).ifPresent(_ -> needed.add(Feature.REGIONS));
        FeatureFlags all = flags.with(needed);
        if (!all.on().contains(Feature.GRAY_FAILURE) && !faults.contains(Fault.PARTITION)) {
            all = all.without(List.of(Feature.GRAY_FAILURE));
        }
        if (!all.on().contains(Feature.SLOW_NODES) && !faults.contains(Fault.SLOW)) {
            all = all.without(List.of(Feature.SLOW_NODES));
        }
        if (size.isPresent()) {
            if (!LARGE_CLUSTER_FEATURES.containsAll(all.on())) {
                throw new IllegalArgumentException(
                        "A cluster of --nodes can have only indexes, transactions, streams and splits.");
            }
            all = all.without(EnumSet.complementOf(EnumSet.copyOf(LARGE_CLUSTER_FEATURES)));
        }
        return (bug == PlantedBug.NONE ? all : all.withoutOthers()).draw(seed);
    }

    /** Returns the command that replays a seed's history. */
    public String command(long seed) {
        List<String> words = new ArrayList<>(List.of("./stator-simulator --seed " + seed));
        if (!flags.on().isEmpty()) {
            words.add("--with " + FeatureFlags.namesOf(flags.on()));
        }
        if (!flags.drawsOthers() || !flags.off().isEmpty()) {
            words.add(
                    "--without "
                            + (flags.drawsOthers() ? FeatureFlags.namesOf(flags.off()) : "all"));
        }
        incident.ifPresent(name -> words.add("--incident " + name));
        if (!faults.equals(DEFAULT.faults)) {
            words.add(
                    "--faults "
                            + (faults.isEmpty()
                                    ? "none"
                                    : String.join(
                                            ",", faults.stream().map(Fault::optionName).toList())));
        }
        if (faultSeconds != DEFAULT.faultSeconds) {
            words.add("--seconds " + faultSeconds);
        }
        if (clients != DEFAULT.clients) {
            words.add("--clients " + clients);
        }
        upgradeFrom.ifPresent(level -> words.add("--upgrade-from " + level));
        size.ifPresent(large ->
                words.add("--nodes " + large.nodes() + " --partitions " + large.partitions()));
        if (faultsMax != UNLIMITED_FAULTS) {
            words.add("--strikes " + faultsMax);
        }
        if (bug != PlantedBug.NONE) {
            words.add("--plant " + bug);
        }
        return String.join(" ", words);
    }
}
