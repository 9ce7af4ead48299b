package dev.stator.storageengine.changelog;

import dev.stator.replication.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * An entry as a link of its group's chain: between {@code afterLsn} and {@code lsn} the log was
 * given nothing. Where {@code afterLsn} is not the LSN of the link before, there is a gap.
 *
 * @param entry null in a mark, which stands for a gap that ends at its LSN
 */
record ChangeLogEntry(long afterLsn, long lsn, @Nullable LogEntry entry, long writtenMillis) {

    /** All up to an LSN may be missing. */
    static ChangeLogEntry gapMarker(long lsn, long writtenMillis) {
        return new ChangeLogEntry(lsn, lsn, null, writtenMillis);
    }
}
