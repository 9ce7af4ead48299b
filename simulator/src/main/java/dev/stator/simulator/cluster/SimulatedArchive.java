package dev.stator.simulator.cluster;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.generator.Withers;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * The archive that all nodes of a simulated cluster are configured with.
 *
 * @param archivesAll whether the setting is given; otherwise only tables that enable point-in-time
 *     recovery are archived
 */
@Withers
public record SimulatedArchive(
        SimulatedObjectStore store,
        UUID cluster,
        BlockSeal seal,
        boolean archivesAll,
        long uploadPeriodMillis,
        long settleLagMillis,
        long spoolBytesMax,
        Keeping keeping)
        implements SimulatedArchiveWithers {
    /**
     * Where and how the objects are kept.
     *
     * @param sizeBoundBytes zero for no bound
     * @param periodMicros between two checks of all objects, and two merges of all layers
     * @param sectionGroups a manifest with more groups is large
     */
    public record Keeping(String place, long sizeBoundBytes, long periodMicros, int sectionGroups) {
        /** A history has several checks and merges. */
        public static final Keeping USUAL =
                new Keeping(
                        "simulated", 0, TimeUnit.SECONDS.toMicros(15), Manifests.SECTION_GROUPS);

        public Keeping at(String other) {
            return new Keeping(other, sizeBoundBytes, periodMicros, sectionGroups);
        }

        public Keeping within(long bytes) {
            return new Keeping(place, bytes, periodMicros, sectionGroups);
        }
    }

    public SimulatedPlace place() {
        return store.place(keeping.place());
    }
}
