package dev.stator.archive.read;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.FrozenPin;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRunCursor;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.RestorableSpans;
import dev.stator.replication.GroupId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Selects which versions of a table a read takes from the sorted runs of one manifest.
 *
 * @param ranks by the first key of each slice of the table
 */
record VersionSelection(
        TableId table,
        NavigableMap<PlacementKey, Ranks> ranks,
        long microsMax,
        List<Clocks.Correction> corrections) {
    /** The versions that count above the floor, up to the ceiling. */
    record Ranks(long floor, long ceiling) {}

    /** How long after a table's end its last log objects may still come. */
    private static final long LAST_WATERMARKS_MICROS = TimeUnit.MINUTES.toMicros(10);

    /** Finds the selection in a manifest. */
    interface Source {
        VersionSelection in(Manifest manifest, KeyRange range) throws NotRestorableException;
    }

    static VersionSelection at(Manifest manifest, TableId id, KeyRange range, long micros)
            throws NotRestorableException {
        TableHistory table =
                manifest.table(id)
                        .orElseThrow(
                                () -> new NotRestorableException("the archive has no table " + id));
        String time = "the time " + Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
        if (!table.keeps(micros)) {
            throw new NotRestorableException(
                    "the archive no longer keeps %s of %s: the recovery period or the size limit has moved the recovery window past it"
                            .formatted(time, id));
        }
        TableLosses losses = new TableLosses(manifest, table);
        if (losses.keysAt(micros).stream().anyMatch(lost -> lost.intersect(range).isPresent())) {
            throw new NotRestorableException(
                    "the archive has lost items of %s at %s: %s"
                            .formatted(id, time, losses.causeAt(micros)));
        }
        table = table.intact();
        long ended = table.retention().endedMicros();
        boolean grows =
                table.retention().exceededBytes() == 0
                        && (ended == 0
                                || manifest.head().publishedMicros()
                                        < ended + LAST_WATERMARKS_MICROS);
        List<FrozenPin> frozen =
                table.frozen().stream().filter(pin -> pin.micros() == micros).toList();
        List<Span> all = table.spans();
        frozen.forEach(pin -> all.add(pin.span()));
        NavigableMap<PlacementKey, Ranks> ranks = new TreeMap<>();
        SortedMap<PlacementKey, List<Span>> slices =
                KeySlices.within(KeySlices.of(all, Span::range), range);
        for (var slice : slices.entrySet()) {
            List<Span> spans = slice.getValue();
            // A full copy must not hide the contradicted span before it, which may be the right
            // one.
            OptionalLong floor =
                    spans.stream()
                            .filter(span -> span.contains(micros))
                            .mapToLong(Span::floor)
                            .min();
            if (floor.isPresent()) {
                long ceiling =
                        frozen.stream()
                                .filter(pin -> spans.contains(pin.span()))
                                .mapToLong(FrozenPin::ceiling)
                                .min()
                                .orElse(Long.MAX_VALUE);
                ranks.put(slice.getKey(), new Ranks(floor.getAsLong(), ceiling));
            } else if (!grows || isPassed(spans, micros)) {
                throw inNoWindow(table, micros, time);
            }
        }
        if (ranks.size() < slices.size()) {
            throw new NotRestorableException(
                    "the recovery window of " + id + " has not reached " + time, true);
        }
        if (table.clocks().refuses(micros)) {
            throw inNoWindow(table, micros, time);
        }
        return new VersionSelection(
                id,
                ranks,
                micros,
                table.clocks().corrections().stream()
                        .filter(each -> each.appliesAt(micros))
                        .toList());
    }

    private static NotRestorableException inNoWindow(TableHistory table, long micros, String time) {
        String cause = table.clocks().refuses(micros) ? ": " + RestorableSpans.WRONG_CLOCK : "";
        return new NotRestorableException(
                "no recovery window of " + table.id() + " has " + time + cause);
    }

    /** Returns whether the newest span of a slice begins after the time. */
    private static boolean isPassed(List<Span> spans, long micros) {
        return spans.stream()
                .max(Comparator.comparingLong(Span::floor).thenComparingLong(Span::fromMicros))
                .filter(span -> span.fromMicros() > micros)
                .isPresent();
    }

    /**
     * Selects a group's versions at an LSN. Keys that have been split off since must be in archived
     * logs with the same floor.
     */
    static VersionSelection atLsn(TableHistory table, ArchivedLog log, KeyRange range, long lsn)
            throws NotRestorableException {
        Span span = log.span();
        if (span == null
                || lsn > log.reachedLsn()
                || !isReadableAt(log, span.floor(), lsn)
                || table.isDamaged(new Span(range, span.floor(), 0, 0))) {
            throw notAt(log.group(), lsn);
        }
        for (ArchivedLog other : table.logs()) {
            // A child that the archived log does not know of yet may have hidden what the LSN
            // needs.
            if (other.exactFromLsn() > lsn
                    && other.span() != null
                    && other.span().range().intersect(range).isPresent()) {
                throw notAt(log.group(), lsn);
            }
        }
        if (!span.range().contains(range)) {
            List<KeyRange> ranges = new ArrayList<>();
            for (ArchivedLog other : table.logs()) {
                if (other.span() != null && isReadableAt(other, span.floor(), lsn)) {
                    ranges.add(other.span().range());
                }
            }
            if (KeySlices.within(KeySlices.of(ranges, Function.identity()), range).values().stream()
                    .anyMatch(List::isEmpty)) {
                throw notAt(log.group(), lsn);
            }
        }
        NavigableMap<PlacementKey, Ranks> ranks = new TreeMap<>();
        ranks.put(PlacementKey.FIRST, new Ranks(span.floor(), Rank.ofFullCopy(lsn)));
        return new VersionSelection(table.id(), ranks, Long.MAX_VALUE, List.of());
    }

    private static boolean isReadableAt(ArchivedLog log, long floor, long lsn) {
        return log.span() != null
                && log.span().floor() == floor
                && lsn >= Math.max(Rank.lsn(floor), log.exactFromLsn());
    }

    static NotRestorableException notAt(GroupId group, long lsn) {
        return new NotRestorableException("the archive does not give " + group + " at LSN " + lsn);
    }

    Ranks ranksOf(PlacementKey key) {
        return Objects.requireNonNull(ranks.floorEntry(key)).getValue();
    }

    private boolean isCorrected(SortedRunCursor version) {
        return !corrections.isEmpty()
                && Clocks.covers(
                        corrections, version.key(), version.rank(), version.timestampMicros());
    }

    boolean takes(SortedRunCursor version, Ranks ofKey) {
        return version.rank() <= ofKey.ceiling()
                && (version.timestampMicros() <= microsMax || isCorrected(version))
                && Rank.counts(version.rank(), ofKey.floor());
    }
}
