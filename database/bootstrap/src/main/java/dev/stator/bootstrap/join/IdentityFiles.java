package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.Genesis;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.OlderCopyException;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.identity.RunHistory;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The small files of a data directory that say who its node is, and in which cluster. */
public record IdentityFiles(Disk disk) {
    /** The file that holds the {@link Genesis}, and so makes the node a member of a cluster. */
    public static final String GENESIS_FILE = "cluster";

    /** The file with the last known list of nodes. */
    public static final String NODES_FILE = "nodes";

    private static final String FORGETFUL_FILE = "forgetful";

    /** A node's identity and its runs, including the one that begins. */
    public record Run(NodeIdentity identity, RunHistory runs) {}

    /** What a directory held before a run, and gets back if the start fails. */
    public record Before(boolean hasIdentity, Optional<RunHistory> runs) {}

    public Optional<NodeIdentity> identity() throws IOException {
        return NodeIdentity.read(disk);
    }

    /** Returns the genesis of the directory's cluster, or empty if it belongs to none. */
    public Optional<Genesis> genesis() throws IOException {
        return new DurableFile(disk, GENESIS_FILE).read().map(Genesis::decode);
    }

    void store(Genesis genesis) throws IOException {
        new DurableFile(disk, GENESIS_FILE).replace(genesis.encode());
    }

    /** Returns the recorded runs, or empty if there was none. */
    Optional<RunHistory> runs() throws IOException {
        return RunHistory.read(disk);
    }

    /**
     * Returns the run that begins, which the caller must store before another node hears of it.
     *
     * @param fresh the identity that an empty directory gets, which is the only write
     * @param name a random name for the run
     */
    public Run planRun(UUID fresh, long name) throws IOException {
        NodeIdentity identity = NodeIdentity.openOrMint(disk, fresh);
        checkNotForgetful();
        return new Run(identity, RunHistory.plan(disk, identity.initialized(), name));
    }

    /** Returns what {@link #undoRun} needs. Call it before the first write of a run. */
    public Before beforeRun() throws IOException {
        boolean hasIdentity = identity().isPresent();
        return new Before(hasIdentity, hasIdentity ? runs() : Optional.empty());
    }

    /**
     * Undoes the writes of a start. Call it only if no other node has heard of the run: such a node
     * would take the directory for an older copy.
     *
     * @param isRefused whether it is certain that no cluster has accepted a new identity
     */
    public void undoRun(Before before, boolean isRefused) throws IOException {
        if (before.runs().isPresent()) {
            if (!before.runs().equals(runs())) {
                before.runs().get().store(disk);
            }
        } else if (!before.hasIdentity() && isRefused && isUnused() && identity().isPresent()) {
            deleteIdentity();
        }
    }

    /**
     * Marks the directory as an older copy, because another node knows runs that it lacks. Every
     * later start refuses it, also while no such node is up.
     */
    public void markForgetful(String reason) throws IOException {
        new DurableFile(disk, FORGETFUL_FILE).replace(reason.getBytes(StandardCharsets.UTF_8));
    }

    /** Fails if the directory is {@linkplain #markForgetful marked} as an older copy. */
    public void checkNotForgetful() throws IOException {
        Optional<byte[]> reason = new DurableFile(disk, FORGETFUL_FILE).read();
        if (reason.isPresent()) {
            throw new OlderCopyException(new String(reason.get(), StandardCharsets.UTF_8));
        }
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
        Invariants.check(
                isUnused(), "the identity of a used directory is to be deleted", disk, disk.list());
        // The runs are deleted first: a first start also passes through an identity without runs.
        for (String file : List.of(RunHistory.FILE_NAME, NodeIdentity.FILE_NAME)) {
            if (disk.list().contains(file)) {
                disk.delete(file);
                disk.syncDirectory();
            }
        }
    }
}
