package dev.stator.archive.parts;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Clocks;
import dev.stator.archive.manifest.FrozenPin;
import dev.stator.archive.manifest.KeySlices;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.manifest.TableHistory;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;

/**
 * Decides which versions of one table a merge keeps. It gets each key's versions from the newest to
 * the oldest, and uses the table's history at the start of the merge. A version is dropped if
 *
 * <ul>
 *   <li>no current or future span reads it (see {@link Rank#counts}), or
 *   <li>a later entry hides it at all times from the retention horizon on, and at every pin, or
 *   <li>the table is kept only for its pins, and it is visible at none of them.
 * </ul>
 *
 * <p>The version that a frozen pin reads always stays. So does one that a clock correction makes
 * visible at a pin before its timestamp.
 *
 * <p>The invariant is that no read at a retained time would return a dropped version. It is checked
 * for each one.
 */
public final class MergeFilter {
    private final TableHistory table;
    private final long[] pins;
    private final List<Clocks.Correction> pinnedCorrections;
    private final boolean keepsPinsOnly;
    private final NavigableMap<PlacementKey, List<Span>> spans;
    private final NavigableMap<PlacementKey, List<ArchivedLog>> logs;
    private final Set<Long> partialFullCopies = new HashSet<>();

    /** For each group, the LSN below which dropped versions were visible. */
    private final Map<GroupId, Long> exactFrom;

    /** The lowest floor that an archived log without a span may get. */
    private long waitingFloor = Long.MAX_VALUE;

    private Bytes key = Bytes.EMPTY;
    private Bytes sliceEnd = Bytes.EMPTY;
    private List<Span> sliceSpans = List.of();
    private List<ArchivedLog> sliceLogs = List.of();
    private long lowestFloor;

    /** The key's frozen pins whose version has not been found yet. */
    private final List<FrozenPin> unmatchedPins = new ArrayList<>();

    /** The lowest timestamp of the key's entries so far, and the LSN of the last of them. */
    private long hiddenFromMicros;

    private long hiddenFromLsn;

    /** The lowest timestamp of the key's entries that are kept. */
    private long keptFromMicros;

    public MergeFilter(TableHistory table, Map<GroupId, Long> exactFrom) {
        this.table = table;
        pinnedCorrections =
                table.clocks().corrections().stream()
                        .filter(each -> table.pins().stream().anyMatch(each::appliesAt))
                        .toList();
        this.exactFrom = exactFrom;
        pins = table.pins().stream().mapToLong(Long::longValue).toArray();
        keepsPinsOnly = pins.length > 0 && table.keepsPinsOnly();
        spans = KeySlices.of(table.spans(), Span::range);
        logs =
                KeySlices.of(
                        table.logs().stream().filter(log -> log.span() != null).toList(),
                        log -> spanOf(log).range());
        for (ArchivedLog log : table.logs()) {
            log.fullCopies()
                    .forEach(fullCopy -> partialFullCopies.add(Rank.ofFullCopy(fullCopy.lsn())));
            if (log.span() == null) {
                waitingFloor = Math.min(waitingFloor, log.floorMin());
            }
        }
    }

    private static Span spanOf(ArchivedLog log) {
        return Objects.requireNonNull(log.span());
    }

    public void beginKey(Bytes key) {
        this.key = key;
        hiddenFromMicros = Long.MAX_VALUE;
        keptFromMicros = Long.MAX_VALUE;
        unmatchedPins.clear();
        for (FrozenPin pin : table.frozen()) {
            if (pin.span().range().contains(SortedRunKey.placementKey(key))) {
                unmatchedPins.add(pin);
            }
        }
        if (key.compareTo(sliceEnd) >= 0) {
            PlacementKey at = SortedRunKey.placementKey(key);
            sliceEnd = SortedRunKey.endOf(table.id(), new KeyRange(at, spans.higherKey(at)));
            sliceSpans = Objects.requireNonNull(spans.floorEntry(at)).getValue();
            sliceLogs = Objects.requireNonNull(logs.floorEntry(at)).getValue();
            lowestFloor =
                    Math.min(
                            waitingFloor,
                            sliceSpans.stream().mapToLong(Span::floor).min().orElse(0));
        }
    }

    public boolean keeps(long rank, long timestampMicros) {
        boolean keeps =
                mayCount(rank)
                        && (keepsPinsOnly ? isPinned(timestampMicros) : !isHidden(timestampMicros));
        keeps |=
                !unmatchedPins.isEmpty()
                        && unmatchedPins.removeIf(pin -> pin.takes(rank, timestampMicros));
        keeps =
                keeps
                        || (!pinnedCorrections.isEmpty()
                                && mayCount(rank)
                                && Clocks.covers(pinnedCorrections, key, rank, timestampMicros));
        if (!keeps) {
            checkInvisible(rank, timestampMicros);
        } else if (!Rank.isOfFullCopy(rank)) {
            keptFromMicros = Math.min(keptFromMicros, timestampMicros);
        }
        if (!Rank.isOfFullCopy(rank)) {
            hiddenFromMicros = Math.min(hiddenFromMicros, timestampMicros);
            hiddenFromLsn = Rank.lsn(rank);
        }
        return keeps;
    }

    /** Checks, by the reader's rule, that a version is visible at no retained time. */
    private void checkInvisible(long rank, long timestampMicros) {
        for (Span span : sliceSpans) {
            long first = Math.max(timestampMicros, span.fromMicros());
            long last = Math.min(keptFromMicros - 1, span.toMicros());
            if (first <= last && Rank.counts(rank, span.floor())) {
                Invariants.check(
                        last < table.retention().horizonMicros() && firstPinFrom(first) > last,
                        "no retained time shows a version that a merge drops",
                        span,
                        timestampMicros);
            }
        }
    }

    private boolean mayCount(long rank) {
        if (!Rank.isOfFullCopy(rank)) {
            return rank > lowestFloor;
        }
        for (Span span : sliceSpans) {
            if (span.floor() == rank) {
                return true;
            }
        }
        return partialFullCopies.contains(rank);
    }

    /** Returns whether a pin lies between a version and the entries that follow it. */
    private boolean isPinned(long timestampMicros) {
        return firstPinFrom(timestampMicros) < hiddenFromMicros;
    }

    private long firstPinFrom(long micros) {
        int found = Arrays.binarySearch(pins, micros);
        int next = found >= 0 ? found : -found - 1;
        return next < pins.length ? pins[next] : Long.MAX_VALUE;
    }

    /**
     * Returns whether a later entry hides a version. Only entries that an archived log has reached
     * count, since the log must record the drop for reads at an LSN.
     */
    private boolean isHidden(long timestampMicros) {
        if (hiddenFromMicros > table.retention().horizonMicros() || isPinned(timestampMicros)) {
            return false;
        }
        boolean isReached = false;
        for (ArchivedLog log : sliceLogs) {
            if (hiddenFromLsn <= log.reachedLsn()) {
                exactFrom.merge(log.group(), hiddenFromLsn, Math::max);
                isReached = true;
            }
        }
        return isReached;
    }

    /** Returns whether every relevant version below this entry has arrived. */
    public boolean hasAllBelow(long rank) {
        for (ArchivedLog log : sliceLogs) {
            if (rank > spanOf(log).floor() && Rank.lsn(rank) <= log.reachedLsn()) {
                return true;
            }
        }
        return false;
    }
}
