package dev.stator.simulator.entry;

import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;

/**
 * What the starts of all machines of one cluster share.
 *
 * @param shards of each node
 */
public record Entries(
        Simulation simulation,
        HelloNetwork hellos,
        MembershipChecker membership,
        int shards,
        PlantedBug bug) {}
