package dev.stator.bootstrap.join;

import dev.stator.bootstrap.formation.InitialCluster;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.bootstrap.identity.NodeIdentity;
import dev.stator.bootstrap.identity.Replacement;
import dev.stator.bootstrap.identity.StaleCopyException;
import dev.stator.replication.Invariants;
import dev.stator.storageengine.disk.Disk;
import dev.stator.storageengine.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The small files of a data directory that identify its node and its cluster. */
public record IdentityFiles(Disk disk) {
    /**
     * The file that holds the {@link InitialCluster}, and so makes the node a member of a cluster.
     */
    public static final String CLUSTER_FILE = "cluster";

    /** The file with the last known list of nodes. */
    public static final String NODES_FILE = "nodes";

    private static final String STALE_COPY_FILE = "forgetful";

    /** A node's identity and its incarnations, including the one that begins. */
    public record PlannedStart(NodeIdentity identity, IncarnationHistory incarnations) {}

    /** The state of a directory before a start, which is restored if the start fails. */
    public record PriorState(boolean hasIdentity, Optional<IncarnationHistory> incarnations) {}

    public Optional<NodeIdentity> identity() throws IOException {
        return NodeIdentity.read(disk);
    }

    /** Returns empty if the directory belongs to no cluster. */
    public Optional<InitialCluster> initialCluster() throws IOException {
        return new DurableFile(disk, CLUSTER_FILE).read().map(InitialCluster::decode);
    }

    void store(InitialCluster initialCluster) throws IOException {
        new DurableFile(disk, CLUSTER_FILE).replace(initialCluster.encode());
    }

    /** Returns the recorded incarnations, or empty if there was none. */
    Optional<IncarnationHistory> incarnations() throws IOException {
        return IncarnationHistory.read(disk);
    }

    /**
     * Returns the incarnation that begins, which the caller must store before another node learns
     * of it.
     *
     * @param fresh the identity that an empty directory gets, which is the only write
     * @param name a random name for the incarnation
     */
    public PlannedStart planStart(UUID fresh, long name) throws IOException {
        NodeIdentity identity = NodeIdentity.openOrCreate(disk, fresh);
        checkNotStaleCopy();
        return new PlannedStart(
                identity, IncarnationHistory.plan(disk, identity.initialized(), name));
    }

    /** Returns what {@link #undoStart} needs. Call it before the first write of a start. */
    public PriorState priorState() throws IOException {
        boolean hasIdentity = identity().isPresent();
        return new PriorState(hasIdentity, hasIdentity ? incarnations() : Optional.empty());
    }

    /**
     * Undoes the writes of a start. Call it only if no other node knows the new incarnation: such a
     * node would take the directory for a stale copy.
     *
     * @param isRefused whether it is certain that no cluster has accepted a new identity
     */
    public void undoStart(PriorState priorState, boolean isRefused) throws IOException {
        if (priorState.incarnations().isPresent()) {
            if (!priorState.incarnations().equals(incarnations())) {
                priorState.incarnations().get().store(disk);
            }
        } else if (!priorState.hasIdentity() && isRefused && isUnused() && identity().isPresent()) {
            deleteIdentity();
        }
    }

    /**
     * Marks the directory as a stale copy, because another node knows incarnations that it lacks.
     * Every later start refuses it, also while no such node is up.
     */
    public void markStaleCopy(String reason) throws IOException {
        new DurableFile(disk, STALE_COPY_FILE).replace(reason.getBytes(StandardCharsets.UTF_8));
    }

    /** Fails if the directory is {@linkplain #markStaleCopy marked} as a stale copy. */
    public void checkNotStaleCopy() throws IOException {
        Optional<byte[]> reason = new DurableFile(disk, STALE_COPY_FILE).read();
        if (reason.isPresent()) {
            throw new StaleCopyException(new String(reason.get(), StandardCharsets.UTF_8));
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

    /** Deletes the identity and the incarnations of an {@linkplain #isUnused unused} directory. */
    void deleteIdentity() throws IOException {
        Invariants.check(
                isUnused(), "the identity of a used directory is to be deleted", disk, disk.list());
        // The incarnations are deleted first: a first start also passes through an identity without
        // incarnations.
        for (String file : List.of(IncarnationHistory.FILE_NAME, NodeIdentity.FILE_NAME)) {
            if (disk.list().contains(file)) {
                disk.delete(file);
                disk.syncDirectory();
            }
        }
    }
}
