package dev.stator.controlplane.autoadmin.backups;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.replication.GroupId;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a deleted table keeps its replicas for the full copies that would complete its
 * system backup. A table without any restore point waits longer; see {@link HeldDeletions}.
 */
final class FullCopyWait {
    /** The longest wait without progress. */
    private static final long STALLED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /**
     * The longest wait without progress while a full copy is in progress that was ordered within
     * {@link #STALLED_NANOS}. Another table's copy counts too, since it may be ahead in a queue. A
     * shard with busy clients reads 6 MiB a second, so a copy of 10 GiB takes half of this time.
     */
    private static final long IN_PROGRESS_NANOS = TimeUnit.HOURS.toNanos(1);

    /** An outage ends the wait only after this time, since the next attempt may succeed. */
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final AdminContext context;
    private final ArchiveAdmin archive;
    private final TableId table;
    private final long uploadRequest;

    // Only a new minimum is progress, so the wait ends also where full copies are lost repeatedly.
    private long fewestOfAll = Long.MAX_VALUE;
    private long fewestOfTable = Long.MAX_VALUE;

    private long progressedNanos;
    private long workedNanos;

    /**
     * Begins the wait.
     *
     * @param uploadRequest an upload request for the table that began in this term, after the
     *     deletion
     */
    FullCopyWait(AdminContext context, ArchiveAdmin archive, TableId table, long uploadRequest) {
        this.context = context;
        this.archive = archive;
        this.table = table;
        this.uploadRequest = uploadRequest;
        progressedNanos = context.nowNanos();
        workedNanos = progressedNanos;
    }

    void tick(boolean isOutage) {
        archive.status().ifPresent(this::noteProgress);
        if (!isOutage) {
            workedNanos = context.nowNanos();
        }
    }

    private void noteProgress(ArchiveStatus status) {
        long ofAll = status.wantedFullCopies().size();
        long ofTable = wantedFullCopies(status);
        if (ofTable > 0 && (ofAll < fewestOfAll || ofTable < fewestOfTable)) {
            fewestOfAll = Math.min(fewestOfAll, ofAll);
            fewestOfTable = Math.min(fewestOfTable, ofTable);
            progressedNanos = context.nowNanos();
        }
    }

    /**
     * Returns whether the wait continues. An archive that has not opened yet may still need a full
     * copy.
     */
    boolean isWaiting() {
        return context.nowNanos() - workedNanos < OUTAGE_NANOS
                && !isStalled()
                && archive.status()
                        .map(status -> wantedFullCopies(status) > 0 || lacksTable(status))
                        .orElse(true);
    }

    private boolean isStalled() {
        if (context.nowNanos() - progressedNanos < STALLED_NANOS) {
            return false;
        }
        // A full copy that has arrived since the last tick has no order any more.
        archive.status().ifPresent(this::noteProgress);
        boolean isInProgress = archive.awaitsFullCopyOrderedBefore(progressedNanos + STALLED_NANOS);
        return context.nowNanos() - progressedNanos
                >= (isInProgress ? IN_PROGRESS_NANOS : STALLED_NANOS);
    }

    /**
     * Returns whether the archiver has yet to determine which full copies the table needs, as after
     * a takeover or for a newly archived table.
     */
    private boolean lacksTable(ArchiveStatus status) {
        return status.windowOf(table).isEmpty()
                && status.spans().progressOf(table).uploadRequest() < uploadRequest
                && !status.spans().oversized().contains(table);
    }

    private long wantedFullCopies(ArchiveStatus status) {
        return context.tables().find(table).stream()
                .flatMap(record -> record.table().partitions().stream())
                .filter(partition -> status.wantsFullCopy(new GroupId(partition.groupId())))
                .count();
    }
}
