package dev.stator.controlplane.autoadmin.reports;

import dev.stator.replication.GroupId;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An ordered set of groups. Their identifiers come from a counter, so pages of bits stay in the
 * processor's cache where a tree of a million would not.
 */
public final class GroupSet {
    private static final int PAGE_BITS = 12;
    private static final int BIT_MASK = (1 << PAGE_BITS) - 1;

    /** No page is empty. */
    private final NavigableMap<Long, BitSet> pages = new TreeMap<>();

    private int size;

    private static long pageOf(GroupId group) {
        return group.value() >>> PAGE_BITS;
    }

    private static int bitOf(GroupId group) {
        return (int) (group.value() & BIT_MASK);
    }

    void add(GroupId group) {
        BitSet page = pages.computeIfAbsent(pageOf(group), _ -> new BitSet());
        size += page.get(bitOf(group)) ? 0 : 1;
        page.set(bitOf(group));
    }

    void remove(GroupId group) {
        BitSet page = pages.get(pageOf(group));
        if (page != null && page.get(bitOf(group))) {
            size--;
            page.clear(bitOf(group));
            if (page.isEmpty()) {
                pages.remove(pageOf(group));
            }
        }
    }

    public int size() {
        return size;
    }

    /** Returns the first group above the given one. */
    public @Nullable GroupId higher(GroupId group) {
        BitSet own = pages.get(pageOf(group));
        int bit = own == null ? -1 : own.nextSetBit(bitOf(group) + 1);
        if (bit >= 0) {
            return new GroupId(pageOf(group) << PAGE_BITS | bit);
        }
        Map.Entry<Long, BitSet> next = pages.higherEntry(pageOf(group));
        return next == null
                ? null
                : new GroupId(next.getKey() << PAGE_BITS | next.getValue().nextSetBit(0));
    }

    /** Returns the groups above the given one, in order. The set may change meanwhile. */
    public Stream<GroupId> after(GroupId group) {
        return Stream.iterate(higher(group), Objects::nonNull, this::higher);
    }
}
