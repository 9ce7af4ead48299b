package dev.stator.simulator.entry;

import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.PlantedBug;

/**
 * What the starts of all machines of one cluster share.
 *
 * @param shards of each node
 */
public record StartContext(
        Simulation simulation,
        HandshakeNetwork handshakes,
        MembershipChecker membership,
        int shards,
        PlantedBug bug) {}
