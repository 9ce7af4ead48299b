package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * An entry with a link to its predecessor: the change log got no entry of the group between {@code
 * afterLsn} and {@code lsn}. If {@code afterLsn} is not the previous entry's LSN, there is a gap.
 *
 * @param entry null in a gap marker, which stands for a gap that ends at its LSN
 */
record ChangeLogEntry(long afterLsn, long lsn, @Nullable LogEntry entry, long writtenMillis) {

    /** Returns a gap marker: any entry up to the LSN may be missing. */
    static ChangeLogEntry gapMarker(long lsn, long writtenMillis) {
        return new ChangeLogEntry(lsn, lsn, null, writtenMillis);
    }
}
