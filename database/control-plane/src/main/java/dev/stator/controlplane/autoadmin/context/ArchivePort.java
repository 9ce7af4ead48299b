package dev.stator.controlplane.autoadmin.context;

import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import java.util.List;
import java.util.Optional;

/**
 * The port from auto-admin to the spool and the archiver of its own node. Auto-admin's thread calls
 * it, so no method may block: each hands a value to another thread, or returns the last one that
 * such a thread has left.
 */
public interface ArchivePort {
    /**
     * Returns whether the setting {@code archive} is given, so that every table is archived.
     * Otherwise only tables with point-in-time recovery are, and the system group's beside them.
     */
    boolean archivesAll();

    /** Returns where the archive lies, for operators. */
    String displayLocation();

    /**
     * Returns the archive's location, by a name that stays valid under any later configuration.
     * Other locations follow in which this node may have earlier epochs.
     */
    List<String> locations();

    /** Returns the identifier of the key that encrypts new objects; empty without one. */
    String keyId();

    /** Gives the node's spool its orders. */
    void apply(ArchiveOrders orders);

    /** Returns the current state of the node's spool. */
    ArchiveReport report();

    /** Returns a random number. It must differ between clusters that were copied from one. */
    long newToken();

    /**
     * Starts the archiver or changes its assignment. It compacts log objects as soon as their nodes
     * have confirmed them.
     */
    void assign(ArchiveAssignment assignment);

    /** Returns the parts of its work that the archiver offers to other nodes. */
    PartSourcePort partSource();

    /** Returns the worker that does parts for the archiver of another node. */
    PartWorkerPort partWorker();

    /** Stops the archiver, because the term has ended. */
    void stopArchiver();

    /** Returns the archiver's latest status; empty before its first step. */
    Optional<ArchiveStatus> status();
}
