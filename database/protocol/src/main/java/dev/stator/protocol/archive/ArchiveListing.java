package dev.stator.protocol.archive;

import dev.stator.generator.Tail;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;

/**
 * The archive as operators see it.
 *
 * @param location empty if the node of auto-admin has no archive
 * @param nowMillis the clock of that node
 * @param status empty until the archiver has reported one; its windows are in {@code tables}
 * @param isChecking whether a check of all objects was asked for and has not ended
 * @param lastTable the id after which the next page of tables begins; empty on the last one
 */
public record ArchiveListing(
        String location,
        long nowMillis,
        Optional<Epoch> epoch,
        Optional<ArchiveStatus> status,
        boolean isChecking,
        List<Table> tables,
        List<Node> nodes,
        @Tail(since = FeatureLevel.LARGE_ARCHIVES) Optional<Long> lastTable) {
    public static final int TABLES_MAX = 2_000;

    /** The most tables for a caller that has asked for no page. */
    public static final int UNPAGED_TABLES_MAX = 40_000;

    public ArchiveListing {
        tables = List.copyOf(tables);
        nodes = List.copyOf(nodes);
    }

    /**
     * The epoch into which the cluster archives.
     *
     * @param cause why the epoch before it was left; empty for a cluster's first
     */
    public record Epoch(long id, long sinceMillis, String cause) {}

    /**
     * An archived table.
     *
     * @param name empty for the system group's table
     * @param window empty while no point in time can be restored
     */
    public record Table(
            TableId id,
            String accountId,
            String name,
            long retentionMillis,
            Optional<ArchiveStatus.Window> window) {}

    /**
     * A storage node.
     *
     * @param spool empty if the node is down, or has not reported yet
     */
    public record Node(String name, Optional<ArchiveReport.Spool> spool) {}
}
