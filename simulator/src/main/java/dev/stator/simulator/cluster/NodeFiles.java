package dev.stator.simulator.cluster;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.PeerIncarnations;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.join.IdentityFiles;
import dev.stator.storageengine.changelog.Backlog;
import dev.stator.storageengine.changelog.ChangeLog;
import dev.stator.storageengine.changelog.ChangeLogOptions;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.SimulatedDisk;
import dev.stator.storageengine.wal.SharedWal;
import dev.stator.storageengine.wal.WalOptions;
import dev.stator.storageengine.wal.WalVisitor;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** The logs in the data directory of a node that has entered its cluster. Their files are small. */
final class NodeFiles {
    private static final String WAL_DIRECTORY = "wal";

    static final String CHANGES_DIRECTORY = "changes";
    static final String BACKLOG_DIRECTORY = "backlog";
    private static final String SPOOL_DIRECTORY = "spool";

    /** Small files of the change log, so that they are sealed. */
    private static final long CHANGES_FILE_BYTES = 32 << 10;

    private static final long CHANGES_FILE_MILLIS = 5_000;

    /** Small segments, so that they are deleted; a small buffer, so that writes can be torn. */
    private static final WalOptions WAL_OPTIONS = new WalOptions(96 << 10, 16 << 10, 4 << 10);

    /** This many bytes at the end of the newest segment may have been synced only recently. */
    private static final int NEWEST_BYTES = 48 << 10;

    private final Disk disk;
    private final NodeIdentity identity;
    private final IncarnationHistory incarnations;
    private final PeerIncarnations peerIncarnations;

    /**
     * @param level the feature level in force, which decides whether the next start is checked
     */
    NodeFiles(Disk directory, IdentityFiles.PlannedStart start, int level) throws IOException {
        disk = directory;
        identity =
                start.identity().level() < level
                        ? start.identity().raise(disk, level)
                        : start.identity();
        incarnations = start.incarnations();
        peerIncarnations = PeerIncarnations.open(disk);
    }

    /** Returns the incarnations of this directory's node, including the present one. */
    IncarnationHistory incarnations() {
        return incarnations;
    }

    /** Returns the known incarnations of other nodes. */
    PeerIncarnations peerIncarnations() {
        return peerIncarnations;
    }

    /** See {@link Replacement}. */
    OptionalLong lastGroupLost() throws IOException {
        return Replacement.lastGroupLost(disk);
    }

    SharedWal openWal(WalVisitor visitor) throws IOException {
        Disk directory = disk.subdirectory(WAL_DIRECTORY);
        if (identity.initialized()) {
            return SharedWal.open(directory, identity.id(), WAL_OPTIONS, visitor);
        }
        SharedWal created = SharedWal.create(directory, identity.id(), WAL_OPTIONS);
        identity.markInitialized(disk);
        return created;
    }

    ChangeLog openChanges(long retentionMillis, Consumer<String> onLoss) throws IOException {
        Disk directory = disk.subdirectory(CHANGES_DIRECTORY);
        return ChangeLog.open(
                directory,
                identity.id(),
                new ChangeLogOptions(
                        CHANGES_FILE_BYTES,
                        CHANGES_FILE_MILLIS,
                        retentionMillis,
                        Long.MAX_VALUE / 4),
                onLoss);
    }

    Disk directory() {
        return disk;
    }

    boolean hasSpool() throws IOException {
        return disk.list().contains(SPOOL_DIRECTORY);
    }

    Disk openSpool() throws IOException {
        return disk.subdirectory(SPOOL_DIRECTORY);
    }

    Backlog openBacklog(ChangeLog changes) throws IOException {
        return Backlog.open(disk.subdirectory(BACKLOG_DIRECTORY), changes, _ -> {});
    }

    /**
     * Flips a bit in a part of the WAL that was synced long ago. The most recent part is exempt:
     * after a power failure, damage there cannot be distinguished from a torn write ({@link
     * SharedWal} says why).
     *
     * @return false if the WAL is still too short
     */
    static boolean flipBitOfLog(SimulatedDisk disk, SplittableRandom random) throws IOException {
        if (!disk.list("").contains(WAL_DIRECTORY)) {
            return false; // The disk was wiped.
        }
        List<String> segments = disk.list(WAL_DIRECTORY);
        int first = segments.isEmpty() ? 0 : random.nextInt(segments.size());
        for (int i = 0; i < segments.size(); i++) {
            int chosen = (first + i) % segments.size();
            String path = WAL_DIRECTORY + "/" + segments.get(chosen);
            int used = usedBytes(disk.content(path));
            if (chosen == segments.size() - 1) {
                used -= NEWEST_BYTES;
            }
            if (used > 0) {
                disk.flipBit(path, random.nextLong((long) used * Byte.SIZE));
                return true;
            }
        }
        return false;
    }

    /** Returns the length without trailing zeros. */
    private static int usedBytes(byte[] content) {
        int used = content.length;
        while (used > 0 && content[used - 1] == 0) {
            used--;
        }
        return used;
    }
}
