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
 * What auto-admin wants of the archivist on its own node. Each assignment replaces the one before.
 * One with another epoch or token makes the archivist begin anew.
 *
 * @param confirmedUploads the log objects that the cluster's nodes have reported; no others may be
 *     read
 * @param tables the archived tables that exist, in order, the system group's first. A table that is
 *     no longer named was deleted, or is archived no longer
 * @param checkRequest each change to a value other than zero asks for a check of all objects at
 *     once
 * @param level the feature level in force
 * @param acceptedLosses the tables whose {@link RestorableSpans#losses} the operator gives up
 * @param needs one for each epoch that the cluster has left, wherever that lies
 * @param requestedTables the tables of the demand that is under way, whose marks go into the next
 *     manifest
 * @param confirmedMillis when an operator has last said that the clocks are right, or zero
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
     * A tenure's claim to an epoch, as the system group has committed it.
     *
     * @param epoch a random positive number
     * @param token goes into each manifest that this archivist publishes
     * @param knownTokens those of the cluster's last tenures, this one included. A latest manifest
     *     with any other token makes the epoch {@link ArchiveStatus.State#FOREIGN}
     * @param isConfirmed whether auto-admin has held the nodes' reports against {@link
     *     ArchiveStatus.Manifest#compacted}. Until then the archivist reads the latest manifest and
     *     tells its status, and writes and deletes nothing
     * @param retentionMillis the time by which things expired in the epoch before, or zero. A new
     *     epoch goes on from it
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
     * @param retentionMillis how far its window reaches back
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
     * What the cluster needs of an earlier epoch.
     *
     * @param untilMicros the windows of its tables have the epoch's moments up to this one
     * @param pins the moments of its backups
     */
    public record EpochNeed(long epoch, long untilMicros, List<Pin> pins) {}

    /** Keeps a moment of a table from retention, also when the table is no longer named. */
    public record Pin(TableId table, long micros) {}
}
