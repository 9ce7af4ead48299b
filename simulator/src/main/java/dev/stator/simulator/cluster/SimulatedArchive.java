package dev.stator.simulator.cluster;

import dev.stator.storage.archive.objects.BlockSeal;
import java.util.UUID;

/**
 * The archive that all nodes of a simulated cluster are configured with.
 *
 * @param archivesAll whether the setting is given; otherwise only tables that enable point-in-time
 *     recovery are archived
 */
public record SimulatedArchive(
        SimulatedObjectStore store,
        UUID cluster,
        BlockSeal seal,
        boolean archivesAll,
        long uploadPeriodMillis,
        long settleLagMillis,
        long spoolBytesMax) {}
