package dev.stator.controlplane.autoadmin.importexport;

import dev.stator.controlplane.autoadmin.archive.ArchiveAdmin;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.PointInTimeRecovery;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.importexport.Transfer;
import dev.stator.protocol.importexport.TransferSpec;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether the moments of an export can be read. It may name one that the archive has not
 * reached.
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
     * Returns the export with the moments that its client means by the earliest restorable time.
     */
    Transfer meant(Transfer asked, TableDescriptor table) {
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
        // Where the window was cut, an earlier export may end at the time that is asked for.
        boolean isCut = earliest > recovery.sinceMillis();
        return asked.reading(
                ((TransferSpec.Export) asked.spec())
                        .from(millis -> isCut ? millis : meantFrom(millis, earliest)),
                PointInTimeRecovery.meantMillis(asked.atMillis(), earliest));
    }

    /** The earliest moment includes its millisecond, so the changes since begin with the next. */
    static long meantFrom(long askedMillis, long earliestMillis) {
        return PointInTimeRecovery.meantMillis(askedMillis, earliestMillis) == earliestMillis
                ? earliestMillis + 1
                : askedMillis;
    }

    Optional<ApiError> refusal(Transfer asked, Transfer export, TableDescriptor table) {
        PointInTimeRecovery recovery = table.settings().recovery();
        if (recovery == null) {
            return Optional.of(
                    new ApiError.PointInTimeRecoveryUnavailable(
                            "Point in time recovery is not enabled for table '"
                                    + table.name()
                                    + "'"));
        }
        Optional<TransferSpec.Increment> increment =
                ((TransferSpec.Export) export.spec()).increment();
        long firstMillis =
                increment.map(TransferSpec.Increment::fromMillis).orElse(export.atMillis());
        return ((TransferSpec.Export) asked.spec())
                .increment()
                .flatMap(given ->
                        ofPeriod(
                                firstMillis,
                                export.atMillis(),
                                asked.atMillis() - given.fromMillis(),
                                table))
                .or(() -> ofSetting(firstMillis, export.atMillis(), recovery))
                .or(() ->
                        archive.restorable(table.id()).flatMap(window -> ofWindow(export, window)))
                .or(() -> archive.aheadOfClock(table.id()).map(INVALID::concat))
                .<ApiError>map(ApiError.InvalidExportTime::new)
                .or(() -> lackOfWindow(export, table));
    }

    private Optional<String> ofPeriod(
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

    private Optional<String> ofSetting(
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

    private Optional<String> ofWindow(Transfer export, ArchiveStatus.Window window) {
        return export.moments().stream()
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

    private Optional<ApiError> lackOfWindow(Transfer export, TableDescriptor table) {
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
