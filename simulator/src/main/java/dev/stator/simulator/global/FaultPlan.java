package dev.stator.simulator.global;

import dev.stator.simulator.fault.Fault;
import dev.stator.simulator.plant.PlantedBug;
import java.util.List;

/**
 * The faults of a history of several regions.
 *
 * @param kinds the faults within a region. The link is cut by PARTITION, and unreliable by STORM
 * @param phaseNanos the length of each of the two phases with faults
 * @param faultsMax for each region, and for the link
 */
public record FaultPlan(List<Fault> kinds, long phaseNanos, long faultsMax, PlantedBug bug) {
    FaultPlan of(List<Fault> others) {
        return new FaultPlan(others, phaseNanos, faultsMax, bug);
    }
}
