package dev.stator.protocol.archive;

import dev.stator.generator.Tail;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import java.util.List;
import java.util.Optional;

/**
 * Auto-admin's instructions for one storage node's spool. It resends the orders about once a
 * second, and each replaces the one before. A node keeps the choice of tables across its restarts.
 *
 * @param epoch the epoch that readers of the archive use, or zero while none is confirmed
 * @param spoolsAll whether every table is archived, whatever {@code tables} says
 * @param tables the archived tables, in order; the system group's table is {@link TableId#NONE}.
 *     See {@link #TABLES_MAX}
 * @param fullCopies the full copies that this node is to take; one that is no longer named may be
 *     abandoned
 * @param uploadRequest each change to a value other than zero asks the node for the watermarks of
 *     the {@link #requestedTables} tables and for an upload, at once
 */
public record ArchiveOrders(
        long epoch,
        boolean spoolsAll,
        List<TableId> tables,
        List<FullCopyOrder> fullCopies,
        long uploadRequest,
        @Tail(since = FeatureLevel.HELD_COPIES) Optional<Detail> detail) {
    /** How many full copies one node is asked for at a time. */
    public static final int FULL_COPIES_MAX = 64;

    /** Where all tables are archived, orders name only so many, the newest. */
    public static final int TABLES_MAX = 128;

    /** An upload request for more tables applies to all. */
    public static final int REQUESTED_TABLES_MAX = 1_024;

    public static final ArchiveOrders NONE = new ArchiveOrders(0, false, List.of(), List.of(), 0);

    public ArchiveOrders {
        tables = List.copyOf(tables);
        fullCopies = List.copyOf(fullCopies);
    }

    public ArchiveOrders(
            long epoch,
            boolean spoolsAll,
            List<TableId> tables,
            List<FullCopyOrder> fullCopies,
            long uploadRequest) {
        this(epoch, spoolsAll, tables, fullCopies, uploadRequest, Optional.empty());
    }

    /** Returns whether a table is too old to be named, even if it is archived. */
    public boolean omits(TableId table) {
        return spoolsAll && tables.size() == TABLES_MAX && table.compareTo(tables.getFirst()) < 0;
    }

    /**
     * Returns the answer to the node's last {@link ArchiveReport#heldGroups}. If it is present, the
     * node may hold back the entries of groups that it does not lead. Otherwise it must upload
     * every entry.
     */
    public Optional<CompactedLogs> compacted() {
        return detail.flatMap(Detail::compacted);
    }

    /** Returns the tables whose watermarks are requested. An empty list means all. */
    public List<TableId> requestedTables() {
        return detail.map(Detail::requestedTables).orElse(List.of());
    }

    /** See {@link ArchiveOrders#compacted} and {@link ArchiveOrders#requestedTables}. */
    public record Detail(Optional<CompactedLogs> compacted, List<TableId> requestedTables) {
        public Detail {
            requestedTables = List.copyOf(requestedTables);
        }
    }

    /** The LSNs up to which a published manifest of the epoch contains some groups' logs. */
    public record CompactedLogs(List<CompactedLsn> groups) {
        public CompactedLogs {
            groups = List.copyOf(groups);
        }
    }

    /** The archiver has no use for any further copy of an entry up to this LSN. */
    public record CompactedLsn(GroupId group, long lsn) {
        /** In the place of an LSN: the group waits at a hole, so its copies are wanted now. */
        public static final long HOLE = -1;
    }

    /**
     * Requests a full copy of the node's replica.
     *
     * @param number identifies the order: an incarnation takes one copy for each group and number
     */
    public record FullCopyOrder(GroupId group, long number) {}
}
