package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the points in time of an export can be read. An export may name one that the
 * archive has not reached.
 */
final class ExportTimes {
    private static final long INCREMENT_MILLIS_MAX = TimeUnit.HOURS.toMillis(24);

    private static final String INVALID = "Export Time is invalid: ";
    private static final String PERIOD =
            "Difference between export period from time and export period to time is ";

    private final AdminContext context;
    private final ArchiveAdmin archive;

    ExportTimes(AdminContext context, ArchiveAdmin archive) {
        this.context = context;
        this.archive = archive;
    }

    /**
     * Returns the export with the exact earliest restorable time in place of a client's rounded
     * form of it.
     */
    ImportExport adjusted(ImportExport asked, TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        if (recovery == null || refusal(asked, asked, table).isEmpty()) {
            return asked;
        }
        long earliest =
                Math.max(
                        archive.earliestMillis(recovery),
                        archive.restorable(table.id())
                                .map(window ->
                                        TimeUnit.MICROSECONDS.toMillis(window.earliestMicros()))
                                .orElse(0L));
        // If the start of the window has moved on, an earlier export may end exactly at the
        // requested time.
        boolean isTruncated = earliest > recovery.sinceMillis();
        return asked.reading(
                ((ImportExportSpec.Export) asked.spec())
                        .from(millis -> isTruncated ? millis : adjustedFrom(millis, earliest)),
                PointInTimeRecovery.meantMillis(asked.atMillis(), earliest));
    }

    /**
     * Adjusts the start of an incremental export. The earliest restore point includes its
     * millisecond, so later changes begin with the next one.
     */
    static long adjustedFrom(long askedMillis, long earliestMillis) {
        return PointInTimeRecovery.meantMillis(askedMillis, earliestMillis) == earliestMillis
                ? earliestMillis + 1
                : askedMillis;
    }

    Optional<ApiError> refusal(ImportExport asked, ImportExport export, TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        if (recovery == null) {
            return Optional.of(
                    new ApiError.PointInTimeRecoveryUnavailable(
                            "Point in time recovery is not enabled for table '"
                                    + table.name()
                                    + "'"));
        }
        Optional<ImportExportSpec.Increment> increment =
                ((ImportExportSpec.Export) export.spec()).increment();
        long firstMillis =
                increment.map(ImportExportSpec.Increment::fromMillis).orElse(export.atMillis());
        return ((ImportExportSpec.Export) asked.spec())
                .increment()
                .flatMap(given ->
                        periodError(
                                firstMillis,
                                export.atMillis(),
                                asked.atMillis() - given.fromMillis(),
                                table))
                .or(() -> settingError(firstMillis, export.atMillis(), recovery))
                .or(() ->
                        archive.restorable(table.id())
                                .flatMap(window -> windowError(export, window)))
                .or(() -> archive.aheadOfClock(table.id()).map(INVALID::concat))
                .<ApiError>map(ApiError.InvalidExportTime::new)
                .or(() -> noWindowError(export, table));
    }

    private Optional<String> periodError(
            long fromMillis, long toMillis, long askedMillis, TableDescriptor table) {
        long createdMillis = context.pastMillis(table.identity().createdAtMillis());
        long millisMin = context.host().incrementMillisMin();
        if (fromMillis < createdMillis) {
            return Optional.of(
                    "Incremental export period from time cannot be less than the table creation time : "
                            + time(createdMillis));
        }
        if (toMillis > context.wallMillis()) {
            return Optional.of(
                    "Incremental export period to time cannot be greater than the current time : "
                            + time(context.wallMillis()));
        }
        if (toMillis <= fromMillis || askedMillis < millisMin) {
            return Optional.of(
                    PERIOD
                            + "less than "
                            + TimeUnit.MILLISECONDS.toMinutes(millisMin)
                            + " minutes");
        }
        return askedMillis > INCREMENT_MILLIS_MAX
                ? Optional.of(PERIOD + "greater than 24 hours")
                : Optional.empty();
    }

    private Optional<String> settingError(
            long firstMillis, long lastMillis, PointInTimeRecovery recovery) {
        long earliestMillis = archive.earliestMillis(recovery);
        return firstMillis < earliestMillis || lastMillis > context.wallMillis()
                ? Optional.of(
                        INVALID
                                + "it must lie between "
                                + time(earliestMillis)
                                + " and "
                                + time(context.wallMillis()))
                : Optional.empty();
    }

    private Optional<String> windowError(ImportExport export, ArchiveStatus.Window window) {
        return export.pointsInTime().stream()
                .filter(micros -> !archive.isReading(micros))
                .filter(micros ->
                        micros < window.earliestMicros()
                                || window.gaps().stream().anyMatch(gap -> gap.contains(micros)))
                .findFirst()
                .map(micros ->
                        INVALID
                                + "the archive does not have the table at "
                                + time(TimeUnit.MICROSECONDS.toMillis(micros))
                                + archive.causeOfLoss(window.table(), micros));
    }

    private Optional<ApiError> noWindowError(ImportExport export, TableDescriptor table) {
        if (archive.window(table.id()).isPresent()
                || archive.restorable(table.id())
                        .filter(window -> window.contains(export.atMicros()))
                        .isPresent()
                || archive.awaitsWindowFromCreation(table)) {
            return Optional.empty();
        }
        return Optional.of(
                archive.status().isEmpty()
                        ? new ApiError.ServiceUnavailable(
                                "The archive is not open yet, or its object store does not answer")
                        : new ApiError.PointInTimeRecoveryUnavailable(
                                "The archive has no full copy of table '"
                                        + table.name()
                                        + "' yet. 'stator admin archive' shows whether one is on its way"));
    }

    private static Instant time(long millis) {
        return Instant.ofEpochMilli(millis);
    }
}
