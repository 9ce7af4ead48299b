package dev.stator.model.table;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The restore that is filling a table. Clients see the table as CREATING for as long as it has one.
 *
 * @param source the table whose archive is read; it may have been deleted since
 * @param atMillis the restored point in time. A change with a timestamp in this millisecond is
 *     included
 */
public record Restore(
        TableId source, String sourceName, long atMillis, Phase phase, Origin origin) {
    /** Where the items come from. */
    public sealed interface Origin {}

    /** The source is read from the cluster's own archive. */
    public record PointInTime() implements Origin {}

    /** The items are read from a bucket. There is no source table and no point in time. */
    public record Import() implements Origin {}

    /** The source is read from the archive of another cluster. */
    public record OldCluster(OldEpoch old) implements Origin {}

    /**
     * The source is read from a backup.
     *
     * @param epoch the archive's epoch that has the backup's point in time
     * @param old empty for the cluster's own archive
     */
    public record FromBackup(String backupId, long epoch, Optional<OldEpoch> old)
            implements Origin {}

    /** A restore from the cluster's own archive. */
    public Restore(TableId source, String sourceName, long atMillis, Phase phase) {
        this(source, sourceName, atMillis, phase, new PointInTime());
    }

    /** Returns the restore with which the table of an import begins. */
    public static Restore ofImport() {
        return new Restore(TableId.NONE, "", 0, Phase.LOADING, new Import());
    }

    /** Returns the archive that has the source, unless that is the cluster's own. */
    public Optional<OldEpoch> old() {
        return switch (origin) {
            case OldCluster(OldEpoch old) -> Optional.of(old);
            case FromBackup backup -> backup.old();
            case PointInTime _, Import _ -> Optional.empty();
        };
    }

    public Optional<String> backupId() {
        return origin instanceof FromBackup backup
                ? Optional.of(backup.backupId())
                : Optional.empty();
    }

    public boolean isImport() {
        return origin instanceof Import;
    }

    /** The phases, in their order. */
    public enum Phase {
        /** The loader writes the items. The partitions know of no global index. */
        LOADING,
        /** All items are there, and the partitions backfill the global indexes. */
        INDEXING,
        /** The table is complete, and MemDS is being updated. */
        OPENING
    }

    /** Returns the highest timestamp that is restored. */
    public long atMicros() {
        return TimeUnit.MILLISECONDS.toMicros(atMillis + 1) - 1;
    }

    /** Returns whether the table is closed to clients. */
    public boolean isClosed() {
        return phase != Phase.OPENING;
    }

    public Restore in(Phase next) {
        return new Restore(source, sourceName, atMillis, next, origin);
    }
}
