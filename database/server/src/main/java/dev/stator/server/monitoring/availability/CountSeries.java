package dev.stator.server.monitoring.availability;

import static dev.stator.protocol.availability.HistoryQuery.PERIOD_SECONDS;
import static dev.stator.protocol.availability.HistoryQuery.periodOf;

import dev.stator.model.codec.BinaryReader;
import dev.stator.protocol.availability.HistoryQuery;
import dev.stator.protocol.availability.Subject;
import dev.stator.protocol.availability.SubjectCounts;
import dev.stator.storageengine.disk.Disk;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The stored request counts of one kind of subject, in two resolutions: seconds and periods.
 *
 * <p>Each second's counts are appended to the per-second files, so a killed process loses about one
 * second. When a period has ended, its seconds are rolled up into the per-period files, if
 * necessary by the next incarnation. {@link #rolledUpUntilSecond} is the boundary. A query by
 * periods reads periods below it and seconds from it on, and late counts are moved up to it, so
 * each count is read once.
 *
 * <p>One thread owns it.
 */
final class CountSeries {
    /**
     * With more subjects, several seconds share a record. That bounds the bytes written per hour.
     */
    private static final int SUBJECTS_PER_SECOND = 50;

    /** The counts of a second may arrive this many seconds late. */
    private static final int LATE_SECONDS = 2;

    private static final int HOUR_SECONDS = 3_600;
    private static final int DAY_SECONDS = 86_400;

    /**
     * The size limit of the per-second files is that of the per-period files divided by this
     * number.
     */
    private static final int SECONDS_SIZE_DIVISOR = 16;

    private final Subject.Kind kind;
    private final RecordFiles seconds;
    private final RecordFiles periods;

    /** The periods before this second have been rolled up. */
    private long rolledUpUntilSecond;

    /** The counts that are not written yet, and the latest second among them. */
    private SubjectCounts pending;

    private long pendingSecond;
    private long writtenSecond;

    CountSeries(Disk disk, Subject.Kind kind, long bytesMax) throws IOException {
        String name = kind.name().toLowerCase(Locale.ROOT);
        this.kind = kind;
        this.seconds =
                new RecordFiles(
                        disk,
                        name + "-seconds",
                        new RecordFiles.FileLimits(
                                HOUR_SECONDS,
                                HistoryQuery.RECENT_SECONDS + 2 * PERIOD_SECONDS,
                                bytesMax / SECONDS_SIZE_DIVISOR));
        this.periods =
                new RecordFiles(
                        disk,
                        name + "-periods",
                        new RecordFiles.FileLimits(
                                DAY_SECONDS, HistoryQuery.KEPT_SECONDS, bytesMax));
        this.rolledUpUntilSecond = periods.lastSecond() + PERIOD_SECONDS;
        this.pending = new SubjectCounts(kind);
    }

    List<RecordFiles> files() {
        return List.of(seconds, periods);
    }

    void add(long countedSecond, SubjectCounts counts) {
        if (countedSecond < rolledUpUntilSecond - PERIOD_SECONDS) { // The clock was set back far.
            flush();
            rolledUpUntilSecond = periodOf(countedSecond);
        }
        long second = Math.max(countedSecond, rolledUpUntilSecond);
        if (periodOf(second) != periodOf(pendingSecond)) {
            flush();
        }
        pending.add(counts);
        pendingSecond = second;
        flushIfDue(second);
    }

    void tick(long nowSecond) {
        flushIfDue(nowSecond);
        long ended = periodOf(nowSecond - LATE_SECONDS);
        if (ended > rolledUpUntilSecond) {
            flush();
            rollUp(ended);
        }
    }

    private void flushIfDue(long second) {
        if (pending.size() <= SUBJECTS_PER_SECOND * Math.max(1, second - writtenSecond)) {
            flush();
        }
    }

    void flush() {
        if (pending.size() > 0) {
            seconds.append(pendingSecond, pending.encode());
            pending = new SubjectCounts(kind);
            writtenSecond = pendingSecond;
        }
    }

    private void rollUp(long untilSecond) {
        SortedMap<Long, SubjectCounts> sums = new TreeMap<>();
        var _ =
                seconds.read(
                        rolledUpUntilSecond,
                        untilSecond,
                        () -> true,
                        (second, content) ->
                                sums.computeIfAbsent(periodOf(second), _ -> new SubjectCounts(kind))
                                        .addFrom(content));
        sums.forEach((period, counts) -> periods.append(period, counts.encode()));
        rolledUpUntilSecond = untilSecond;
    }

    /** Visits the records that a query asks for, and returns what the reads have missed. */
    List<RecordFiles.ReadGaps> read(
            HistoryQuery query, BooleanSupplier hasTime, HistoryFrames.Visitor visitor) {
        long from = query.fromSecond();
        long to = query.toSecond();
        if (pendingSecond >= from && pendingSecond < to) {
            visitor.record(pendingSecond, new BinaryReader(pending.encode()));
        }
        long boundary = query.isByPeriods() ? rolledUpUntilSecond : 0;
        return List.of(
                seconds.read(Math.max(from, boundary), to, hasTime, visitor),
                periods.read(from, Math.min(to, boundary), hasTime, visitor));
    }
}
