package dev.stator.protocol.importexport;

import dev.stator.generator.Signed;
import dev.stator.generator.Tag;
import dev.stator.model.table.TableDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The record of an export or an import. It outlives its job and its table.
 *
 * @param id that of its job
 * @param table without partitions. That of an export has no indexes either
 * @param region the one in which it was begun
 * @param atMillis the ExportTime, or the ExportToTime of an increment; zero for an import
 */
public record ImportExport(
        long id,
        TableDescriptor table,
        String region,
        String clientToken,
        ImportExportSpec spec,
        @Signed long startedMillis,
        @Signed long atMillis,
        Outcome outcome) {
    private static final long MICROS = 1_000;

    /** An odd factor, so that the names of different ids differ. */
    private static final int NAME_FACTOR = 0x9E3779B1;

    /** The states, with the names of the API. No export is cancelled: it fails. */
    public enum Status {
        @Tag(0)
        IN_PROGRESS,
        @Tag(1)
        COMPLETED,
        @Tag(2)
        FAILED,
        @Tag(3)
        CANCELLED
    }

    /**
     * @param items that were exported or imported
     * @param sizeBytes of the exported items, or of the text that was read
     * @param errors the records that were not imported
     */
    public record Counts(long items, long sizeBytes, long errors) {
        public static final Counts NONE = new Counts(0, 0, 0);
    }

    /**
     * @param endedMillis zero while it is in progress
     */
    public record Outcome(
            Status status,
            @Signed long endedMillis,
            Counts counts,
            Optional<ImportExportFailure> failure) {
        public static Outcome inProgress(Counts counts) {
            return new Outcome(Status.IN_PROGRESS, 0, counts, Optional.empty());
        }
    }

    public boolean hasEnded() {
        return outcome.status() != Status.IN_PROGRESS;
    }

    public ImportExport with(Outcome changed) {
        return new ImportExport(
                id, table, region, clientToken, spec, startedMillis, atMillis, changed);
    }

    public ImportExport reading(ImportExportSpec other, long otherMillis) {
        return new ImportExport(
                id, table, region, clientToken, other, startedMillis, otherMillis, outcome);
    }

    /** Returns the last part of its ARN, which is also the name of an export's folder. */
    public String name() {
        return String.format(Locale.ROOT, "%014d-%08x", startedMillis, (int) id * NAME_FACTOR);
    }

    /** Returns the highest timestamp that an export includes. An increment ends before its time. */
    public long atMicros() {
        return fromMicros().isPresent() ? atMillis * MICROS - 1 : (atMillis + 1) * MICROS - 1;
    }

    /** Returns the highest timestamp before an increment. */
    public Optional<Long> fromMicros() {
        return spec instanceof ImportExportSpec.Export export
                ? export.increment().map(increment -> increment.fromMillis() * MICROS - 1)
                : Optional.empty();
    }

    /** Returns the points in time that an export reads, in order. */
    public List<Long> pointsInTime() {
        return Stream.concat(fromMicros().stream(), Stream.of(atMicros())).toList();
    }
}
