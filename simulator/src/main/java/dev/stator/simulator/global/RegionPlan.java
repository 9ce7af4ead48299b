package dev.stator.simulator.global;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.global.GlobalHistory.RegionIncident;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * What a seed has drawn for its regions.
 *
 * @param homeLevel the feature level that the home region begins at
 * @param homeIndex the home region's index in the order in which the regions get the table
 * @param hasHomeFaultsFirst whether the home region's faults come while replicas are added, and not
 *     during the incident
 */
public record RegionPlan(
        RegionIncident incident,
        int regions,
        FaultPlan faults,
        int homeLevel,
        int homeIndex,
        boolean hasHomeFaultsFirst,
        boolean hasVectors) {

    public static RegionPlan draw(
            SplittableRandom random,
            Optional<RegionIncident> given,
            FaultPlan faults,
            int homeLevel,
            boolean hasVectors) {
        List<RegionIncident> all = List.of(RegionIncident.values());
        RegionIncident incident = given.orElse(all.get(random.nextInt(all.size())));
        int regions = 2 + random.nextInt(2);
        int homeIndex = random.nextInt(regions);
        boolean isFirst = random.nextBoolean() || homeLevel < incident.level;
        List<Fault> kinds = new ArrayList<>(faults.kinds());
        if (incident == RegionIncident.CLOCK_JUMP || incident == RegionIncident.ONE_WAY_COPY) {
            kinds.remove(Fault.JUMP); // The checks of these incidents depend on wall clocks.
        }
        return new RegionPlan(
                incident, regions, faults.of(kinds), homeLevel, homeIndex, isFirst, hasVectors);
    }

    /**
     * Omits damage during an upgrade. A lost node would keep the level from rising, and the last
     * steps need that level.
     */
    public List<Fault> faultsAtHome() {
        return faultsWithoutDamageIf(homeLevel < FeatureLevel.HIGHEST);
    }

    /**
     * Omits damage if the incident copies disks, since a copy does not know which of them are
     * damaged.
     */
    FaultPlan faultsElsewhere() {
        return faults.of(faultsWithoutDamageIf(incident.copiesDisks()));
    }

    private List<Fault> faultsWithoutDamageIf(boolean isExempt) {
        return faults.kinds().stream().filter(kind -> !isExempt || kind != Fault.DAMAGE).toList();
    }
}
