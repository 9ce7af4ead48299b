package dev.stator.archive.compaction;

import dev.stator.archive.log.Digests;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.ArchiveRecord.EntriesDigest;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the digests of recently compacted ranges of entries, for comparison with the other
 * replicas' copies.
 *
 * <p>Replicas end their ranges at different entries. So a node's copies are gathered until they end
 * where a remembered range does; see {@link Digests#continues}. When memory is short, the ranges of
 * one interval are joined, and then the oldest are evicted. So a very late copy is not compared.
 */
final class EntryDigests {
    /** The heap of a range, with the copies of three nodes. */
    static final int RANGE_BYTES = 320;

    private static final int RANGES_MIN = 32;

    /** Copies that have met no common end within so many ranges are not compared. */
    private static final int RANGES_PER_COMPARISON_MAX = 256;

    /**
     * The keys and times that cannot be trusted because two copies differ.
     *
     * @param copies the entries among which they differ
     * @param range contains the keys of both copies
     * @param fromMicros is not above the timestamps of either copy
     */
    record Difference(EntriesDigest copies, KeyRange range, long fromMicros) {}

    /** The first copies of consecutive entries. */
    private static final class Range {
        EntriesDigest entries;
        final KeyRange keys;

        /** Whether other copies have differed, so that a third ends no second span. */
        boolean isDisputed;

        /** For each node, the latest copies that end in this range. */
        List<Copies> copies = List.of();

        Range(EntriesDigest entries, KeyRange keys) {
            this.entries = entries;
            this.keys = keys;
        }

        void put(Copies latest) {
            copies =
                    Stream.concat(
                                    copies.stream()
                                            .filter(each -> !each.node().equals(latest.node())),
                                    Stream.of(latest))
                            .toList();
        }

        /** Takes over the range before it. */
        void prepend(Range before) {
            List<Copies> own = copies;
            copies = before.copies;
            for (Copies each : own) {
                put(
                        each.entries().firstLsn() == entries.firstLsn()
                                ? new Copies(
                                        each.node(), Digests.join(before.entries, each.entries()))
                                : each);
            }
            entries = Digests.join(before.entries, entries);
            isDisputed |= before.isDisputed;
        }
    }

    private record Copies(NodeId node, EntriesDigest entries) {}

    private final long rangesMax;

    /** Each group's ranges by their first LSNs. */
    private final Map<GroupId, NavigableMap<Long, Range>> byGroup = new HashMap<>();

    /** The ranges by their age: those that may still be joined, and the others. */
    private final Deque<Range> recent = new ArrayDeque<>();

    private final Deque<Range> joined = new ArrayDeque<>();

    EntryDigests(long bytesMax) {
        this.rangesMax = Math.max(RANGES_MIN, bytesMax / RANGE_BYTES);
    }

    /**
     * Remembers the first copies of some entries.
     *
     * @param node has uploaded them. Its copies of the next entries continue these
     * @param keys contains the entries' keys
     */
    void remember(NodeId node, EntriesDigest entries, KeyRange keys) {
        Range range = new Range(entries, keys);
        range.put(new Copies(node, entries));
        byGroup.computeIfAbsent(entries.group(), _ -> new TreeMap<>())
                .put(entries.firstLsn(), range);
        recent.add(range);
        while (recent.size() + joined.size() > rangesMax) {
            if (recent.size() > Math.ceilDiv(rangesMax, 4)) {
                joinOldest();
            } else {
                forget(joined.remove());
            }
        }
    }

    private void joinOldest() {
        Range oldest = recent.remove();
        NavigableMap<Long, Range> ranges = rangesOf(oldest.entries.group());
        Range next = ranges.get(oldest.entries.lsn() + 1);
        // The newest range stays apart, so that a copy of just its entries can be compared.
        if (next != null
                && !next.equals(recent.peekLast())
                && next.keys.equals(oldest.keys)
                && Digests.continues(oldest.entries, next.entries)) {
            ranges.remove(next.entries.firstLsn());
            next.prepend(oldest);
            ranges.put(next.entries.firstLsn(), next);
        } else {
            joined.add(oldest);
        }
    }

    private void forget(Range range) {
        byGroup.computeIfPresent(
                range.entries.group(),
                (_, ranges) -> {
                    ranges.remove(range.entries.firstLsn(), range);
                    return ranges.isEmpty() ? null : ranges;
                });
    }

    private NavigableMap<Long, Range> rangesOf(GroupId group) {
        return byGroup.getOrDefault(group, Collections.emptyNavigableMap());
    }

    /** Returns null if the copies equal the first ones, or cannot be compared yet. */
    @Nullable Difference compare(NodeId node, EntriesDigest more) {
        NavigableMap<Long, Range> ranges = rangesOf(more.group());
        EntriesDigest copies = withWaiting(ranges, node, more);
        List<Range> covered = new ArrayList<>();
        for (long lsn = copies.firstLsn();
                lsn <= copies.lsn();
                lsn = covered.getLast().entries.lsn() + 1) {
            Range next = ranges.get(lsn);
            if (next == null || next.isDisputed || covered.size() == RANGES_PER_COMPARISON_MAX) {
                return null;
            }
            covered.add(next);
        }
        if (covered.isEmpty()) {
            return null;
        }
        Range last = covered.getLast();
        if (last.entries.lsn() > copies.lsn()) {
            last.put(new Copies(node, copies));
            return null;
        }
        EntriesDigest first =
                covered.stream().map(range -> range.entries).reduce(Digests::join).orElseThrow();
        if (first.digest() == copies.digest()) {
            last.put(new Copies(node, last.entries));
            return null;
        }
        covered.forEach(range -> range.isDisputed = true);
        return new Difference(
                copies,
                covered.getFirst().keys,
                Math.min(
                        Digests.oldestMicros(first.digest()),
                        Digests.oldestMicros(copies.digest())));
    }

    /**
     * Returns some copies, joined to those of their node that end before them in the same range.
     */
    private static EntriesDigest withWaiting(
            NavigableMap<Long, Range> ranges, NodeId node, EntriesDigest more) {
        return Stream.ofNullable(ranges.lowerEntry(more.firstLsn()))
                .map(Map.Entry::getValue)
                .filter(within -> within.entries.lsn() >= more.firstLsn())
                .flatMap(within -> within.copies.stream())
                .filter(before ->
                        before.node().equals(node) && before.entries().lsn() + 1 == more.firstLsn())
                .map(before -> Digests.join(before.entries(), more))
                .findFirst()
                .orElse(more);
    }
}
