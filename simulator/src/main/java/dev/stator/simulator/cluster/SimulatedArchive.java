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
        long closeLagMillis,
        long spoolBytesMax,
        StorageOptions storage)
        implements SimulatedArchiveWithers {
    /**
     * Where and how the objects are kept.
     *
     * @param sizeBoundBytes zero for no bound
     * @param periodMicros between two checks of all objects, and two merges of all sorted runs
     * @param sectionGroups a manifest with more groups is large
     */
    public record StorageOptions(
            String location, long sizeBoundBytes, long periodMicros, int sectionGroups) {
        /** A history has several checks and merges. */
        public static final StorageOptions USUAL =
                new StorageOptions(
                        "simulated", 0, TimeUnit.SECONDS.toMicros(15), Manifests.SECTION_GROUPS);

        public StorageOptions at(String other) {
            return new StorageOptions(other, sizeBoundBytes, periodMicros, sectionGroups);
        }

        public StorageOptions within(long bytes) {
            return new StorageOptions(location, bytes, periodMicros, sectionGroups);
        }
    }

    public SimulatedLocation location() {
        return store.location(storage.location());
    }
}
