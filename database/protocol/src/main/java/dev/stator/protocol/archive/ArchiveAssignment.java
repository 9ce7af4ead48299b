package dev.stator.protocol.archive;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveReport.Contradiction;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Auto-admin's instructions for the archiver on its own node. Each assignment replaces the previous
 * one. A new epoch or token restarts the archiver.
 *
 * @param confirmedUploads the log objects that the cluster's nodes have reported; no others may be
 *     read
 * @param tables the archived tables in order, the system group's first. A table that is no longer
 *     listed was deleted, or is no longer archived
 * @param checkRequest each change to a non-zero value requests an immediate check of all objects
 * @param level the feature level in force
 * @param acceptedLosses the tables whose {@link RestorableSpans#losses} an operator has accepted
 * @param needs one for each earlier epoch of the cluster, at any location
 * @param requestedTables the tables of the current upload request, whose watermarks go into the
 *     next manifest
 * @param confirmedMillis when an operator last confirmed the clocks, or zero
 */
public record ArchiveAssignment(
        Claim claim,
        List<ConfirmedUploads> confirmedUploads,
        List<Table> tables,
        List<Pin> pins,
        List<Contradiction> contradictions,
        long checkRequest,
        int level,
        List<TableId> acceptedLosses,
        List<EpochNeed> needs,
        List<TableId> requestedTables,
        long confirmedMillis,
        NewBackups newBackups) {
    public ArchiveAssignment {
        requestedTables = List.copyOf(requestedTables);
        confirmedUploads = List.copyOf(confirmedUploads);
        tables = AssignedTables.of(tables);
        pins = List.copyOf(pins);
        needs = List.copyOf(needs);
        acceptedLosses = List.copyOf(acceptedLosses);
        contradictions = List.copyOf(contradictions);
    }

    /**
     * A term's claim to an epoch, as the system group has committed it.
     *
     * @param epoch a random positive number
     * @param token the fencing token of each manifest that this archiver publishes
     * @param knownTokens the tokens of the cluster's last terms, including this one. A latest
     *     manifest with any other token makes the epoch {@link ArchiveStatus.State#FOREIGN}
     * @param isConfirmed whether auto-admin has compared the nodes' reports with {@link
     *     ArchiveStatus.Manifest#compacted}. Until then the archiver only reads the latest manifest
     *     and reports its status
     * @param retentionMillis the time that governed expiry in the previous epoch, or zero. A new
     *     epoch continues from it
     */
    public record Claim(
            long epoch,
            long token,
            List<Long> knownTokens,
            boolean isConfirmed,
            long retentionMillis) {
        public Claim {
            knownTokens = List.copyOf(knownTokens);
        }
    }

    /** The {@link ArchiveReport#uploads} of one node. */
    public record ConfirmedUploads(NodeId node, List<Uploaded> incarnations) {
        public ConfirmedUploads {
            incarnations = List.copyOf(incarnations);
        }
    }

    /**
     * An archived table.
     *
     * @param retentionMillis how far its recovery window reaches back
     * @param partitions as the table's record has them, which may lag behind a split
     */
    public record Table(
            TableId id, long createdMillis, long retentionMillis, List<Partition> partitions) {
        public Table {
            partitions = List.copyOf(partitions);
        }
    }

    public record Partition(GroupId group, KeyRange range) {}

    /**
     * Asks whether the store has the objects that backups of these tables need.
     *
     * @param request rises with each backup that asks
     */
    public record NewBackups(long request, Set<TableId> tables) {
        public static final NewBackups NONE = new NewBackups(0, Set.of());

        public NewBackups {
            tables = Collections.unmodifiableSet(new TreeSet<>(tables));
        }
    }

    /**
     * The data that the cluster still needs from an earlier epoch.
     *
     * @param untilMicros recovery windows use the epoch up to this time
     * @param pins the points in time of its backups
     */
    public record EpochNeed(long epoch, long untilMicros, List<Pin> pins) {}

    /** Protects a table's point in time from expiry, even if the table is no longer assigned. */
    public record Pin(TableId table, long micros) {}
}
