package dev.stator.controlplane.autoadmin.recovery;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.model.admin.JobCall.RestoreArchivedTable;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.jobs.JobWorker.Found;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.tables.TableContents;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Finds the table that had a name at a past point in time, by reading its record from the archive
 * of the system group. The answer is that table, or an error.
 */
final class DeletedTableSearch {
    /** The creation of the restored table may take 3 more seconds of the 5 that a router waits. */
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final AdminContext context;
    private final RestoreArchivedTable request;
    private final Consumer<AdminResponse> then;
    private final long beganNanos;

    DeletedTableSearch(
            AdminContext context, RestoreArchivedTable request, Consumer<AdminResponse> then) {
        this.context = context;
        this.request = request;
        this.then = then;
        this.beganNanos = context.nowNanos();
    }

    void start(ArchiveAdmin archive) {
        Window system = archive.restorable(TableId.NONE).orElse(null);
        if (system == null
                || request.atMillis() < TimeUnit.MICROSECONDS.toMillis(system.earliestMicros())) {
            found(new Found(Optional.empty(), ""));
            return;
        }
        // An earlier record suffices, because the table's own recovery window shows whether it
        // still existed.
        long atMillis = Math.min(request.atMillis(), RestorableTimes.latestOf(system));
        long atMicros = RestorableTimes.microsOf(atMillis);
        if (system.gaps().stream().anyMatch(gap -> gap.contains(atMicros))) {
            then.accept(
                    new AdminResponse.Failed(
                            RecoveryErrors.unlistedAt(
                                    atMillis, archive.causeOfLoss(TableId.NONE, atMicros))));
            return;
        }
        archive.locate(TableId.NONE, atMicros)
                .ifPresentOrElse(
                        this::ask,
                        () -> then.accept(new AdminResponse.Failed(RecoveryErrors.notOpen())));
    }

    private void ask(RestorePoint restorePoint) {
        await(
                restorePoint,
                context.host()
                        .jobWorker()
                        .find(
                                restorePoint,
                                SystemItems.tableKey(
                                        SystemItems.sortKey(
                                                request.account(), request.tableName()))));
    }

    private void await(RestorePoint restorePoint, Supplier<Optional<Found>> answer) {
        Optional<Found> found = answer.get();
        boolean isLate = context.nowNanos() - beganNanos >= WAIT_NANOS;
        if (found.isPresent()
                && !found.get().error().isEmpty()
                && restorePoint.old().isPresent()
                && !isLate) {
            // Reads of an earlier epoch fail until it is open.
            context.after(POLL_NANOS, () -> ask(restorePoint));
        } else if (found.isPresent()) {
            found(found.get());
        } else if (isLate) {
            found(new Found(Optional.empty(), "the object store has not answered in time"));
        } else {
            context.after(POLL_NANOS, () -> await(restorePoint, answer));
        }
    }

    private void found(Found found) {
        if (found.item().isPresent()) {
            then.accept(
                    new AdminResponse.Table(
                            SystemItems.decodeTable(found.item().get()).table(),
                            TableContents.NONE));
        } else {
            then.accept(
                    new AdminResponse.Failed(
                            found.error().isEmpty()
                                    ? RecoveryErrors.notFoundAt(
                                            request.tableName(), request.atMillis())
                                    : RecoveryErrors.unreadable(found.error())));
        }
    }
}
