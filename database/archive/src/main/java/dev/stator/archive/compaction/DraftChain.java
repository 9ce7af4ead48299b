package dev.stator.archive.compaction;

import dev.stator.archive.manifest.Chain;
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
import org.jspecify.annotations.Nullable;

/**
 * A {@link Chain} as the archivist changes it. It is in one of three states:
 *
 * <ul>
 *   <li><i>New</i>: it has no span. It gets one from a base, from its parent at the split, or when
 *       it turns out to have the log from the first entry on.
 *   <li><i>Spanning</i>: marks prolong its span as far as the entries are consecutive. A base
 *       beyond a hole ends the span and begins another.
 *   <li><i>Broken</i>: versions were wrong or lost. Only a base above all of them gives it a span.
 * </ul>
 *
 * Every entry goes into the layers once, whether or not it follows the one before. The chain only
 * notes which entries those are.
 */
final class DraftChain {
    private static final int STRETCHES_MAX = 16;
    private static final int MARKS_MAX = 8;
    private static final int BASES_MAX = 3;

    /** What is kept of a mark for its demand. */
    record Demanded(long lsn, KeyRange range, long demand) {}

    /** A {@link Chain.Mark} that an idle group's next mark changes in place. */
    private static final class Settled {
        final long lsn;
        long micros;

        Settled(Chain.Mark mark) {
            lsn = mark.lsn();
            micros = mark.settledMicros();
        }
    }

    private final GroupId group;
    private final GroupClock clock = new GroupClock();

    /** Its end is not kept up: see {@link #span}. */
    private @Nullable Span span;

    private long reachedLsn;
    private long exactFromLsn;
    private long floorMin;

    /** The last LSN of each stretch beyond a hole, by its first. */
    private final NavigableMap<Long, Long> ahead = new TreeMap<>();

    /** Both the LSNs and the settled times rise. */
    private final List<Settled> marks = new ArrayList<>();

    private final NavigableMap<Long, Chain.Split> splits = new TreeMap<>();
    private final List<Chain.PartialBase> bases = new ArrayList<>();

    /**
     * The marks with the latest demands: one that the chain has reached, and one that it may not
     * have. No manifest has them, since each tenure makes new demands.
     */
    private @Nullable Demanded demandReached;

    private @Nullable Demanded demanded;

    private long waitsAtLsn = -1;
    private long waitsSinceMicros;
    private long notedHoleLsn = -1;

    DraftChain(GroupId group) {
        this.group = group;
    }

    DraftChain(Chain chain) {
        this(chain.group());
        span = chain.span();
        reachedLsn = chain.reachedLsn();
        exactFromLsn = chain.exactFromLsn();
        floorMin = chain.floorMin();
        chain.ahead().forEach(stretch -> ahead.put(stretch.firstLsn(), stretch.lastLsn()));
        chain.marks().forEach(mark -> marks.add(new Settled(mark)));
        chain.splits().forEach(this::add);
        bases.addAll(chain.bases());
    }

    Chain toChain() {
        List<Chain.Stretch> stretches = new ArrayList<>();
        ahead.forEach((first, last) -> stretches.add(new Chain.Stretch(first, last)));
        return new Chain(
                group,
                span(),
                reachedLsn,
                exactFromLsn,
                floorMin,
                stretches,
                marks.stream().map(mark -> new Chain.Mark(mark.lsn, mark.micros)).toList(),
                List.copyOf(splits.values()),
                bases);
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

    long exactFromLsn() {
        return exactFromLsn;
    }

    boolean hasSpan() {
        return span != null;
    }

    boolean isBroken() {
        return span == null && floorMin > 0;
    }

    /** Returns the span up to the settled time. */
    @Nullable Span span() {
        return span == null ? null : span.to(settledMicros(reachedLsn));
    }

    /** Returns a range that has the keys of all entries that are still to come. */
    KeyRange range() {
        return span == null ? KeyRange.ALL : span.range();
    }

    /** Returns the time up to which no change lies above an LSN, or zero. */
    long settledMicros(long lsn) {
        long settled = 0;
        for (Settled mark : marks) {
            if (mark.lsn <= lsn) {
                settled = mark.micros;
            }
        }
        return settled;
    }

    // ---- Entries, marks and splits

    /** Notes an entry, and returns whether the layers still need it. */
    boolean addEntry(long lsn) {
        if (lsn <= reachedLsn) {
            return false;
        }
        if (lsn == reachedLsn + 1) {
            reach(lsn);
            return true;
        }
        Map.Entry<Long, Long> before = ahead.floorEntry(lsn);
        if (before != null && before.getValue() >= lsn) {
            return false;
        }
        Long last = ahead.remove(lsn + 1);
        long first = before != null && before.getValue() == lsn - 1 ? before.getKey() : lsn;
        ahead.put(first, last == null ? lsn : last);
        if (ahead.size() > STRETCHES_MAX) {
            // The stretch becomes a hole. The highest must stay, since it tells what may be lost.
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

    void add(Chain.Split split) {
        splits.put(split.lsn(), split);
    }

    void add(Chain.Mark mark) {
        if (settledMicros(mark.lsn()) >= mark.settledMicros()) {
            return;
        }
        if (marks.size() == 1 && marks.getFirst().lsn == mark.lsn()) {
            marks.getFirst().micros = mark.settledMicros();
            return;
        }
        marks.removeIf(other -> other.lsn >= mark.lsn() && other.micros <= mark.settledMicros());
        marks.add(new Settled(mark));
        marks.sort(Comparator.comparingLong(each -> each.lsn));
        // A child takes over the last mark before its split.
        long usedLsn = splits.isEmpty() ? reachedLsn : Math.min(reachedLsn, splits.firstKey() - 1);
        while (marks.size() > 1 && marks.get(1).lsn <= usedLsn) {
            marks.removeFirst();
        }
        if (marks.size() > MARKS_MAX) {
            marks.remove(MARKS_MAX - 1);
        }
    }

    void noteDemand(ArchiveRecord.Mark mark) {
        if (demanded == null || mark.demand() > demanded.demand()) {
            demandReached = demanded().orElse(null);
            // An equal range is shared, to save heap.
            demanded =
                    new Demanded(
                            mark.lsn(),
                            mark.range().equals(range()) ? range() : mark.range(),
                            mark.demand());
        }
    }

    /** Returns the mark with the latest demand that the span has reached. */
    Optional<Demanded> demanded() {
        return Optional.ofNullable(demanded)
                .filter(mark -> mark.lsn() <= reachedLsn)
                .or(() -> Optional.ofNullable(demandReached))
                .filter(_ -> span != null);
    }

    boolean hasLastMark() {
        return demanded != null && demanded.demand() == ArchiveRecord.Mark.LAST;
    }

    void forgetMarks() {
        marks.clear();
    }

    /** Returns the next split that the span has reached, and leaves the span the parent's keys. */
    Chain.@Nullable Split takeReachedSplit() {
        if (span == null || splits.isEmpty() || splits.firstKey() > reachedLsn) {
            return null;
        }
        Chain.Split split = splits.pollFirstEntry().getValue();
        KeyRange lower = new KeyRange(PlacementKey.FIRST, split.childRange().from());
        KeyRange kept = span.range().intersect(lower).orElse(span.range());
        span = new Span(kept, span.floor(), span.fromMicros(), 0);
        return split;
    }

    // ---- Spans

    /** Returns whether the chain is new and has every entry from the first up to an LSN. */
    boolean isWholeFromFirst(long lsn) {
        return span == null && floorMin == 0 && lsn <= reachedLsn;
    }

    /** Returns whether a span with this floor would be sound, if the chain has none. */
    boolean allows(long floor) {
        return floor >= floorMin;
    }

    /** Begins a span that gives the partition at an LSN. */
    void begin(Span begun, long lsn) {
        span = begun;
        reach(lsn);
        splits.headMap(lsn, true).clear();
    }

    void beginBy(long fromMicros) {
        if (span != null && span.fromMicros() > fromMicros) {
            span = new Span(span.range(), span.floor(), fromMicros, 0);
        }
    }

    /** Takes back the chain's span, and refuses every base that is not above all its versions. */
    void breakAbove(long lsn) {
        long highest = ahead.isEmpty() ? reachedLsn : ahead.lastEntry().getValue();
        floorMin = Math.max(floorMin, Rank.ofBase(Math.max(lsn, highest)));
        span = null;
        bases.clear();
    }

    void thinnedBelow(long lsn) {
        exactFromLsn = Math.max(exactFromLsn, lsn);
    }

    // ---- Bases

    /** A base is of no use to a span that reaches it: it could only make a gap. */
    private boolean needsBaseAt(long lsn) {
        return span == null ? allows(Rank.ofBase(lsn)) : lsn > reachedLsn;
    }

    /** Notes a page of a base, and returns whether the layers need it. */
    boolean addPage(NodeId node, ArchiveRecord.BasePage page) {
        int known = pagesOf(node, page.baseId(), page.lsn());
        if (page.page() != known || !needsBaseAt(page.lsn())) {
            return false;
        }
        bases.remove(new Chain.PartialBase(node, page.baseId(), page.lsn(), known));
        bases.add(new Chain.PartialBase(node, page.baseId(), page.lsn(), known + 1));
        if (bases.size() > BASES_MAX) {
            bases.removeFirst();
        }
        return true;
    }

    /** Returns whether the base is whole and of use. */
    boolean addEnd(NodeId node, ArchiveRecord.BaseEnd end) {
        int known = pagesOf(node, end.baseId(), end.lsn());
        bases.remove(new Chain.PartialBase(node, end.baseId(), end.lsn(), known));
        return known == end.pages() && needsBaseAt(end.lsn());
    }

    private int pagesOf(NodeId node, long baseId, long lsn) {
        for (Chain.PartialBase base : bases) {
            if (base.node().equals(node) && base.baseId() == baseId && base.lsn() == lsn) {
                return base.pages();
            }
        }
        return 0;
    }

    /** Forgets the partial bases that are of no use, so that merges drop their items. */
    void dropUselessBases() {
        bases.removeIf(base -> !needsBaseAt(base.lsn()));
    }

    // ---- Holes

    /** Returns whether the chain knows of entries that it cannot reach. */
    boolean hasHole() {
        return !ahead.isEmpty() || (!marks.isEmpty() && marks.getLast().lsn > reachedLsn);
    }

    /** Returns true once for each hole. */
    boolean noteHole() {
        boolean isNew = notedHoleLsn != reachedLsn;
        notedHoleLsn = reachedLsn;
        return isNew;
    }

    /** Returns since when the chain has been found to wait at its LSN. */
    long waitsSince(long nowMicros) {
        if (waitsAtLsn != reachedLsn || waitsSinceMicros > nowMicros) {
            waitsAtLsn = reachedLsn;
            waitsSinceMicros = nowMicros;
        }
        return waitsSinceMicros;
    }
}
