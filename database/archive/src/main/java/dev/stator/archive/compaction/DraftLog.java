package dev.stator.archive.compaction;

import dev.stator.archive.manifest.ArchivedLog;
import dev.stator.archive.manifest.Span;
import dev.stator.archive.sortedrun.Rank;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which entries of one group's log the archive has, and which times they make restorable. It
 * is the mutable form of an {@link ArchivedLog}.
 *
 * <p>Entries arrive from several replicas, in any order, and some may never arrive. Each goes into
 * the sorted runs at once, even beyond a hole. The log is in one of three states:
 *
 * <ul>
 *   <li><i>New</i>: it has no {@link Span}. It gets one from a full copy, from its parent at a
 *       split, or when it turns out to have all entries from the first.
 *   <li><i>Spanning</i>: watermarks extend its span as far as the entries are consecutive. A full
 *       copy beyond a hole ends the span and begins another.
 *   <li><i>Broken</i>: versions were wrong or lost. Only a full copy above all of them begins a new
 *       span.
 * </ul>
 *
 * <p>The invariant is that the sorted runs have every entry above the span's floor (see {@link
 * Rank}), up to {@link #reachedLsn}. The span ends at the closed timestamp of the last watermark at
 * or below that LSN.
 */
final class DraftLog {
    private static final int RANGES_MAX = 16;
    private static final int WATERMARKS_MAX = 8;
    private static final int FULL_COPIES_MAX = 3;

    /** The position and keys of a watermark that answers an upload request. */
    record RequestedWatermark(long lsn, KeyRange range, long uploadRequest) {}

    /** A mutable {@link ArchivedLog.Watermark}, which an idle group's next watermark updates. */
    private static final class MutableWatermark {
        final long lsn;
        long micros;

        MutableWatermark(ArchivedLog.Watermark watermark) {
            lsn = watermark.lsn();
            micros = watermark.closedMicros();
        }
    }

    private final GroupId group;
    private final GroupClock clock = new GroupClock();

    /** The current span. Its end is not maintained here, but computed by {@link #span()}. */
    private @Nullable Span span;

    private long reachedLsn;
    private long exactFromLsn;
    private long floorMin;

    /** The ranges of consecutive entries beyond a hole: the last LSN of each, by its first. */
    private final NavigableMap<Long, Long> ahead = new TreeMap<>();

    /** The watermarks, in rising order of both LSN and closed timestamp. */
    private final List<MutableWatermark> watermarks = new ArrayList<>();

    private final NavigableMap<Long, ArchivedLog.Split> splits = new TreeMap<>();
    private final List<ArchivedLog.PartialFullCopy> fullCopies = new ArrayList<>();

    /**
     * The watermarks of the latest upload requests: one that the log has reached, and one that it
     * may not have. No manifest stores them, since each term issues new requests.
     */
    private @Nullable RequestedWatermark requestReached;

    private @Nullable RequestedWatermark requested;

    private long waitsAtLsn = -1;
    private long waitsSinceMicros;
    private long notedHoleLsn = -1;

    DraftLog(GroupId group) {
        this.group = group;
    }

    DraftLog(ArchivedLog log) {
        this(log.group());
        span = log.span();
        reachedLsn = log.reachedLsn();
        exactFromLsn = log.exactFromLsn();
        floorMin = log.floorMin();
        log.ahead().forEach(range -> ahead.put(range.firstLsn(), range.lastLsn()));
        log.watermarks().forEach(watermark -> watermarks.add(new MutableWatermark(watermark)));
        log.splits().forEach(this::add);
        fullCopies.addAll(log.fullCopies());
    }

    ArchivedLog toArchivedLog() {
        List<ArchivedLog.LsnRange> ranges = new ArrayList<>();
        ahead.forEach((first, last) -> ranges.add(new ArchivedLog.LsnRange(first, last)));
        return new ArchivedLog(
                group,
                span(),
                reachedLsn,
                exactFromLsn,
                floorMin,
                ranges,
                watermarks.stream()
                        .map(watermark ->
                                new ArchivedLog.Watermark(watermark.lsn, watermark.micros))
                        .toList(),
                List.copyOf(splits.values()),
                fullCopies);
    }

    GroupId group() {
        return group;
    }

    GroupClock clock() {
        return clock;
    }

    long reachedLsn() {
        return reachedLsn;
    }

    /** Returns the LSN of the last entry that the archive has, even beyond a hole. */
    long lastLsn() {
        return ahead.isEmpty() ? reachedLsn : ahead.lastEntry().getValue();
    }

    long exactFromLsn() {
        return exactFromLsn;
    }

    boolean hasSpan() {
        return span != null;
    }

    boolean isBroken() {
        return span == null && floorMin > 0;
    }

    /** Returns the span up to the closed timestamp. */
    @Nullable Span span() {
        return span == null ? null : span.to(closedMicros(reachedLsn));
    }

    /** Returns a range that has the keys of all entries that are still to come. */
    KeyRange range() {
        return span == null ? KeyRange.ALL : span.range();
    }

    /**
     * Returns the closed timestamp at an LSN, or zero. All entries above the LSN have later
     * timestamps.
     */
    long closedMicros(long lsn) {
        long closedMicros = 0;
        for (MutableWatermark watermark : watermarks) {
            if (watermark.lsn <= lsn) {
                closedMicros = watermark.micros;
            }
        }
        return closedMicros;
    }

    // ---- Entries, watermarks and splits

    /**
     * Returns the LSNs after which the log treats entries differently, from one LSN up to another,
     * which is excluded.
     */
    LongStream cutsWithin(long fromLsn, long toLsn) {
        if (fromLsn > Math.max(reachedLsn, clock.watermark().lsn()) && !hasHole()) {
            return LongStream.empty();
        }
        LongStream.Builder cuts = LongStream.builder().add(reachedLsn).add(clock.watermark().lsn());
        ahead.forEach((first, last) -> cuts.add(first - 1).add(last));
        watermarks.forEach(watermark -> cuts.add(watermark.lsn));
        return cuts.build().filter(lsn -> fromLsn <= lsn && lsn < toLsn);
    }

    /** Notes consecutive entries, and returns whether the sorted runs still need any of them. */
    boolean addEntries(long firstLsn, long lastLsn) {
        Map.Entry<Long, Long> before = ahead.floorEntry(firstLsn);
        if (lastLsn <= reachedLsn || (before != null && before.getValue() >= lastLsn)) {
            return false;
        }
        if (firstLsn <= reachedLsn + 1) {
            reach(lastLsn);
            return true;
        }
        long first =
                before != null && before.getValue() >= firstLsn - 1 ? before.getKey() : firstLsn;
        NavigableMap<Long, Long> joined = ahead.subMap(first, true, lastLsn + 1, true);
        long last = joined.isEmpty() ? lastLsn : Math.max(lastLsn, joined.lastEntry().getValue());
        joined.clear();
        ahead.put(first, last);
        if (ahead.size() > RANGES_MAX) {
            // The dropped range becomes a hole. The highest range must stay, since it bounds what
            // may be lost.
            ahead.pollFirstEntry();
        }
        return true;
    }

    private void reach(long lsn) {
        reachedLsn = Math.max(reachedLsn, lsn);
        while (!ahead.isEmpty() && ahead.firstKey() <= reachedLsn + 1) {
            reachedLsn = Math.max(reachedLsn, ahead.pollFirstEntry().getValue());
        }
    }

    void add(ArchivedLog.Split split) {
        splits.put(split.lsn(), split);
    }

    void add(ArchivedLog.Watermark watermark) {
        if (closedMicros(watermark.lsn()) >= watermark.closedMicros()) {
            return;
        }
        if (watermarks.size() == 1 && watermarks.getFirst().lsn == watermark.lsn()) {
            watermarks.getFirst().micros = watermark.closedMicros();
            return;
        }
        watermarks.removeIf(
                other -> other.lsn >= watermark.lsn() && other.micros <= watermark.closedMicros());
        watermarks.add(new MutableWatermark(watermark));
        watermarks.sort(Comparator.comparingLong(each -> each.lsn));
        // A child takes over the last watermark before its split.
        long usedLsn = splits.isEmpty() ? reachedLsn : Math.min(reachedLsn, splits.firstKey() - 1);
        while (watermarks.size() > 1 && watermarks.get(1).lsn <= usedLsn) {
            watermarks.removeFirst();
        }
        if (watermarks.size() > WATERMARKS_MAX) {
            watermarks.remove(WATERMARKS_MAX - 1);
        }
    }

    void noteRequest(ArchiveRecord.Watermark watermark) {
        if (requested == null || watermark.uploadRequest() > requested.uploadRequest()) {
            requestReached = requested().orElse(null);
            // An equal range is shared, to save heap.
            requested =
                    new RequestedWatermark(
                            watermark.lsn(),
                            watermark.range().equals(range()) ? range() : watermark.range(),
                            watermark.uploadRequest());
        }
    }

    /** Returns the watermark with the latest request that the span has reached. */
    Optional<RequestedWatermark> requested() {
        return Optional.ofNullable(requested)
                .filter(watermark -> watermark.lsn() <= reachedLsn)
                .or(() -> Optional.ofNullable(requestReached))
                .filter(_ -> span != null);
    }

    boolean hasLastWatermark() {
        return requested != null && requested.uploadRequest() == ArchiveRecord.Watermark.LAST;
    }

    void forgetWatermarks() {
        watermarks.clear();
    }

    /**
     * Removes and returns the next split that the span has reached, and narrows the span to the
     * keys that the parent keeps.
     */
    ArchivedLog.@Nullable Split takeReachedSplit() {
        if (span == null || splits.isEmpty() || splits.firstKey() > reachedLsn) {
            return null;
        }
        ArchivedLog.Split split = splits.pollFirstEntry().getValue();
        KeyRange lower = new KeyRange(PlacementKey.FIRST, split.childRange().from());
        KeyRange kept = span.range().intersect(lower).orElse(span.range());
        span = new Span(kept, span.floor(), span.fromMicros(), 0);
        return split;
    }

    // ---- Spans

    /** Returns whether the archived log is new and has every entry from the first up to an LSN. */
    boolean isCompleteFromStart(long lsn) {
        return span == null && floorMin == 0 && lsn <= reachedLsn;
    }

    /** Returns whether a new span may have this floor. */
    boolean allows(long floor) {
        return floor >= floorMin;
    }

    /** Begins a span from the partition's state at an LSN. */
    void begin(Span begun, long lsn) {
        span = begun;
        reach(lsn);
        splits.headMap(lsn, true).clear();
    }

    void beginNoLaterThan(long fromMicros) {
        if (span != null && span.fromMicros() > fromMicros) {
            span = new Span(span.range(), span.floor(), fromMicros, 0);
        }
    }

    /** Drops the span. From now on, only a full copy above all versions of the log is accepted. */
    void breakAbove(long lsn) {
        floorMin = Math.max(floorMin, Rank.ofFullCopy(Math.max(lsn, lastLsn())));
        span = null;
        fullCopies.clear();
    }

    void versionsDroppedBelow(long lsn) {
        exactFromLsn = Math.max(exactFromLsn, lsn);
    }

    // ---- Full copies

    /**
     * Returns whether a full copy at an LSN is useful. If the span reaches that LSN, the copy could
     * only cause a gap.
     */
    private boolean needsFullCopyAt(long lsn) {
        return span == null ? allows(Rank.ofFullCopy(lsn)) : lsn > reachedLsn;
    }

    /** Notes a page of a full copy, and returns whether the sorted runs need it. */
    boolean addPage(NodeId node, ArchiveRecord.FullCopyPage page) {
        int known = pagesOf(node, page.copyId(), page.lsn());
        if (page.page() != known || !needsFullCopyAt(page.lsn())) {
            return false;
        }
        fullCopies.remove(new ArchivedLog.PartialFullCopy(node, page.copyId(), page.lsn(), known));
        fullCopies.add(new ArchivedLog.PartialFullCopy(node, page.copyId(), page.lsn(), known + 1));
        if (fullCopies.size() > FULL_COPIES_MAX) {
            fullCopies.removeFirst();
        }
        return true;
    }

    /** Notes the end of a full copy, and returns whether the copy is complete and useful. */
    boolean addEnd(NodeId node, ArchiveRecord.FullCopyEnd end) {
        int known = pagesOf(node, end.copyId(), end.lsn());
        fullCopies.remove(new ArchivedLog.PartialFullCopy(node, end.copyId(), end.lsn(), known));
        return known == end.pages() && needsFullCopyAt(end.lsn());
    }

    private int pagesOf(NodeId node, long copyId, long lsn) {
        for (ArchivedLog.PartialFullCopy fullCopy : fullCopies) {
            if (fullCopy.node().equals(node)
                    && fullCopy.copyId() == copyId
                    && fullCopy.lsn() == lsn) {
                return fullCopy.pages();
            }
        }
        return 0;
    }

    /** Forgets the partial full copies that are of no use, so that merges drop their items. */
    void dropUselessFullCopies() {
        fullCopies.removeIf(fullCopy -> !needsFullCopyAt(fullCopy.lsn()));
    }

    // ---- Holes

    /** Returns whether the archived log knows of entries that it cannot reach. */
    boolean hasHole() {
        return !ahead.isEmpty() || (!watermarks.isEmpty() && watermarks.getLast().lsn > reachedLsn);
    }

    /** Returns true once for each hole. */
    boolean noteHole() {
        boolean isNew = notedHoleLsn != reachedLsn;
        notedHoleLsn = reachedLsn;
        return isNew;
    }

    /** Returns since when the log has been stuck at its LSN. */
    long waitsSince(long nowMicros) {
        if (waitsAtLsn != reachedLsn || waitsSinceMicros > nowMicros) {
            waitsAtLsn = reachedLsn;
            waitsSinceMicros = nowMicros;
        }
        return waitsSinceMicros;
    }
}
