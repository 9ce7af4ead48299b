package dev.stator.server.directory;

import dev.stator.replication.Invariants;
import dev.stator.server.formation.Genesis;
import dev.stator.server.launch.StartFailures;
import dev.stator.storage.disk.Disk;
import dev.stator.storage.disk.DurableFile;
import dev.stator.storage.disk.FileDisk;
import dev.stator.storage.identity.NodeIdentity;
import dev.stator.storage.identity.OlderCopyException;
import dev.stator.storage.identity.Replacement;
import dev.stator.storage.identity.RunHistory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locked data directory of a starting node. It reports what the directory holds before a run
 * begins, and it undoes the writes of a refused start.
 */
public final class DataDirectory implements AutoCloseable {
    /** The file that holds the {@link Genesis}, and so makes the node a member of a cluster. */
    public static final String GENESIS_FILE = "cluster";

    private static final String FORGETFUL_FILE = "forgetful";

    /** The file with the last known list of nodes. */
    public static final String NODES_FILE = "nodes";

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private final FileDisk disk;

    /** The directory and those of its parents that this start has created, innermost first. */
    private final List<Path> created;

    private boolean isIdentityNew;

    /** The recorded runs before this one was added. */
    private Optional<RunHistory> earlierRuns = Optional.empty();

    private DataDirectory(FileDisk disk, List<Path> created) {
        this.disk = disk;
        this.created = created;
    }

    /** Locks a directory, and creates it where it is missing. */
    public static DataDirectory lock(Path path) throws IOException {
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

    public Disk disk() {
        return disk;
    }

    public Optional<NodeIdentity> identity() throws IOException {
        return NodeIdentity.read(disk);
    }

    /** Returns the genesis of the directory's cluster, or empty if it belongs to none. */
    public Optional<Genesis> genesis() throws IOException {
        return new DurableFile(disk, GENESIS_FILE).read().map(Genesis::decode);
    }

    /** Returns the recorded runs, or empty if there was none. */
    public Optional<RunHistory> runs() throws IOException {
        return RunHistory.read(disk);
    }

    /**
     * Marks a directory as an older copy, because another node knows runs that it lacks. Every
     * later start refuses it, also while no such node is up.
     */
    public static void markForgetful(Disk directory, String reason) throws IOException {
        new DurableFile(directory, FORGETFUL_FILE).replace(reason.getBytes(StandardCharsets.UTF_8));
    }

    /** Fails if a directory is {@linkplain #markForgetful marked} as an older copy. */
    public static void checkNotForgetful(Disk directory) throws IOException {
        Optional<byte[]> reason = new DurableFile(directory, FORGETFUL_FILE).read();
        if (reason.isPresent()) {
            throw new OlderCopyException(new String(reason.get(), StandardCharsets.UTF_8));
        }
    }

    /**
     * Returns whether the directory holds nothing that could be lost. That includes the identity of
     * a node that was stopped before it belonged to a cluster.
     */
    public boolean isUnused() throws IOException {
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
    public void deleteIdentity() throws IOException {
        Invariants.check(
                isUnused(),
                "the identity of a used directory is to be deleted",
                path(),
                disk.list());
        // The runs are deleted first: a first start also passes through an identity without runs.
        for (String file : List.of(RunHistory.FILE_NAME, NodeIdentity.FILE_NAME)) {
            if (disk.list().contains(file)) {
                disk.delete(file);
                disk.syncDirectory();
            }
        }
    }

    /** Saves the state that {@link #restore} needs. Call it before the first write of a run. */
    void noteStateBeforeRun() throws IOException {
        isIdentityNew = identity().isEmpty();
        earlierRuns = isIdentityNew ? Optional.empty() : runs();
    }

    /**
     * Restores the directory to its state before the start, and releases it. Call it only if no
     * other node has heard of the run: such a node would take the directory for an older copy.
     *
     * @param isRefused whether it is certain that no cluster has accepted a new identity
     */
    public void restore(boolean isRefused) {
        // A stop interrupts the start, and a file closes when an interrupted thread uses it.
        boolean wasInterrupted = Thread.interrupted();
        try {
            if (earlierRuns.isPresent()) {
                if (!earlierRuns.equals(runs())) {
                    earlierRuns.get().store(disk);
                }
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
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close() throws IOException {
        disk.close();
    }
}
