package dev.stator.server.roles.runtime;

import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * The directory of a node's spool.
 *
 * @param dataDirectory its writes fail on a full disk, and take nothing of the reserve
 * @param freeSpace empty if the files are in memory
 * @param budgetBytes the spool's size unless a setting gives it
 */
public record SpoolDirectory(
        Disk dataDirectory,
        DiskFullRetry diskFullRetry,
        Optional<FreeSpace> freeSpace,
        long budgetBytes) {
    public static final String NAME = "spool";

    Optional<Disk> openIfPresent() throws IOException {
        return dataDirectory.list().contains(NAME)
                ? Optional.of(dataDirectory.subdirectory(NAME))
                : Optional.empty();
    }

    Disk create() throws IOException {
        diskFullRetry.withoutWaiting().prepareWrites(); // The feature level is recorded first.
        return dataDirectory.subdirectory(NAME);
    }

    long spareBytes() {
        return freeSpace.isPresent() ? freeSpace.get().spareBytes() : Long.MAX_VALUE;
    }
}
