package dev.stator.server.roles.archive;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.old.Location;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * What a node needs to write and read its cluster's archive.
 *
 * @param location names the store for operators
 * @param isConfigured whether the setting {@code archive} names the store, so that all tables are
 *     archived. Otherwise this is the default archive of {@code stator start}.
 * @param closeLagMillis how far a leader's closed timestamp stays behind its clock
 * @param spoolBytesMax the limit of each node's spool; empty to follow the free disk
 * @param sizeBytesMax the size beyond which the archiver shortens recovery windows; {@link
 *     Long#MAX_VALUE} for none
 * @param oldLocations opens the archives of other clusters, and earlier locations
 * @param locations see {@link dev.stator.controlplane.autoadmin.context.ArchivePort#locations}
 */
public record ArchiveAccess(
        UUID cluster,
        String location,
        ObjectStore store,
        BlockSeal seal,
        boolean isConfigured,
        long uploadPeriodMillis,
        long closeLagMillis,
        OptionalLong spoolBytesMax,
        long sizeBytesMax,
        Location.Opener oldLocations,
        List<String> locations,
        StoreProbe probe) {}
