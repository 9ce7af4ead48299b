package dev.stator.server.node;

import dev.stator.server.formation.Genesis;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DurableFile;
import dev.stator.storage.disk.FileDisk;
import dev.stator.storage.identity.NodeIdentity;
import dev.stator.storage.identity.Replacement;
import dev.stator.storage.identity.RunHistory;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked data directory of a node that starts. It tells what the directory holds before a run
 * begins in it, and it takes back what a refused start has written.
 */
final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final FileDisk disk;

    /**
     * The directory and its parents, as far as this start has created them; the innermost first.
     */
    private final List<Path> created;

    private boolean isIdentityNew;

    /** The content of the file of runs before this one was counted. */
    private Optional<byte[]> earlierRuns = Optional.empty();

    private DataDirectory(FileDisk disk, List<Path> created) {
        this.disk = disk;
        this.created = created;
    }

    /** Locks a directory, and creates it where it is missing. */
    static DataDirectory lock(Path path) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path each = path.toAbsolutePath().normalize();
                each != null && Files.notExists(each);
                each = each.getParent()) {
            missing.add(each);
        }
        return new DataDirectory(FileDisk.open(path), missing);
    }

    Path path() {
        return disk.path();
    }

    Disk disk() {
        return disk;
    }

    Optional<NodeIdentity> identity() throws IOException {
        return NodeIdentity.read(disk);
    }

    /** Returns how the directory's cluster began; empty where it belongs to none. */
    Optional<Genesis> genesis() throws IOException {
        return new DurableFile(disk, ClusterFormation.GENESIS_FILE).read().map(Genesis::decode);
    }

    /**
     * Returns whether the directory holds nothing that could be lost. That includes the identity of
     * a node that was stopped before it belonged to a cluster.
     */
    boolean isUnused() throws IOException {
        List<String> files = disk.list();
        Optional<NodeIdentity> identity = identity();
        if (identity.filter(NodeIdentity::initialized).isPresent()
                || (identity.isPresent() && files.contains(Replacement.FILE_NAME))) {
            return false;
        }
        return files.stream()
                .allMatch(file ->
                        Replacement.mayReplace(file) || file.equals(NodeIdentity.FILE_NAME));
    }

    /** Deletes the identity and the runs of an {@linkplain #isUnused unused} directory. */
    void deleteIdentity() throws IOException {
        // The runs go first: an identity without them is a state that a first start passes, too.
        for (String file : List.of(RunHistory.FILE_NAME, NodeIdentity.FILE_NAME)) {
            if (disk.list().contains(file)) {
                disk.delete(file);
                disk.syncDirectory();
            }
        }
    }

    /** Notes what {@link #restore} needs; to be called right before a run is counted. */
    void noteStateBeforeRun() throws IOException {
        isIdentityNew = identity().isEmpty();
        earlierRuns =
                isIdentityNew
                        ? Optional.empty()
                        : new DurableFile(disk, RunHistory.FILE_NAME).read();
    }

    /**
     * Leaves the directory as the start found it, and releases it. No other node may have heard of
     * the run, which would take the directory for an older copy then.
     *
     * @param isRefused whether it is certain that no cluster has accepted a new identity
     */
    void restore(boolean isRefused) {
        try {
            if (earlierRuns.isPresent()) {
                new DurableFile(disk, RunHistory.FILE_NAME).replace(earlierRuns.get());
            } else if (isIdentityNew && isRefused && isUnused() && identity().isPresent()) {
                deleteIdentity();
            }
            disk.closeWithoutTrace();
            for (Path directory : created) {
                Files.delete(directory);
            }
        } catch (DirectoryNotEmptyException inUse) {
            LOG.debug("{} stays: it is not empty", inUse.getFile());
        } catch (IOException e) {
            LOG.warn("{} keeps traces of this start: {}", path(), StartFailures.describe(e));
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
