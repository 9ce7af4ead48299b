package dev.stator.storageengine.store;

import dev.stator.protocol.store.StoreRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;

/** The ranges of removed groups whose rows may still be in files. Any thread may call. */
final class RemovedRanges {
    /** Beyond this number the oldest ranges are left to ordinary compactions. */
    static final int RANGES_MAX = 16_384;

    private final ArrayDeque<Removed> removed = new ArrayDeque<>();

    /**
     * A removed range.
     *
     * @param sequence RocksDB's sequence number from which the range was empty
     */
    record Removed(StoreRange range, long sequence) {}

    synchronized void add(StoreRange range, long sequence) {
        if (removed.size() == RANGES_MAX) {
            removed.remove();
        }
        if (!range.isEmpty()) {
            removed.add(new Removed(range, sequence));
        }
    }

    /** Returns the ranges whose rows are invisible to views at this sequence number or later. */
    synchronized List<Removed> unseenFrom(long sequence) {
        return removed.stream().filter(each -> each.sequence() <= sequence).toList();
    }

    synchronized void forget(Collection<Removed> done) {
        removed.removeAll(new HashSet<>(done));
    }

    /** Joins ranges that touch: a file may hold the rows of several partitions of one table. */
    static List<StoreRange> joined(List<Removed> ranges) {
        List<StoreRange> joined = new ArrayList<>();
        Comparator<StoreRange> order =
                Comparator.comparing(StoreRange::from, Arrays::compareUnsigned);
        for (StoreRange next : ranges.stream().map(Removed::range).sorted(order).toList()) {
            if (joined.isEmpty()
                    || Arrays.compareUnsigned(joined.getLast().to(), next.from()) < 0) {
                joined.add(next);
            } else if (Arrays.compareUnsigned(joined.getLast().to(), next.to()) < 0) {
                joined.add(new StoreRange(joined.removeLast().from(), next.to()));
            }
        }
        return joined;
    }
}
