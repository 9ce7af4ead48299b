package dev.stator.protocol.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** An immutable set of store keys, held as ascending ranges that are not empty and do not touch. */
public final class StoreRanges {
    public static final StoreRanges NONE = new StoreRanges(List.of());

    private final List<StoreRange> ranges;

    private StoreRanges(List<StoreRange> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    public static StoreRanges of(StoreRange range) {
        return NONE.with(range);
    }

    /** The ranges may overlap, and come in any order. */
    public static StoreRanges of(List<StoreRange> ranges) {
        List<StoreRange> sorted = new ArrayList<>(ranges);
        sorted.removeIf(StoreRange::isEmpty);
        sorted.sort((a, b) -> Arrays.compareUnsigned(a.from(), b.from()));
        List<StoreRange> merged = new ArrayList<>();
        for (StoreRange next : sorted) {
            if (merged.isEmpty() || isBelow(merged.getLast().to(), next.from())) {
                merged.add(next);
            } else if (isBelow(merged.getLast().to(), next.to())) {
                merged.add(new StoreRange(merged.removeLast().from(), next.to()));
            }
        }
        return new StoreRanges(merged);
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    public List<StoreRange> ranges() {
        return ranges;
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public boolean contains(byte[] key) {
        return !isEmpty() && ranges.stream().anyMatch(range -> range.contains(key));
    }

    public StoreRanges with(StoreRange range) {
        return with(List.of(range));
    }

    public StoreRanges with(List<StoreRange> more) {
        List<StoreRange> all = new ArrayList<>(ranges);
        all.addAll(more);
        return more.isEmpty() ? this : of(all);
    }

    /** Returns this very object where it has none of the keys. */
    public StoreRanges without(StoreRange gone) {
        if (!intersects(gone)) {
            return this;
        }
        List<StoreRange> left = new ArrayList<>();
        for (StoreRange range : ranges) {
            range.below(gone.from()).ifPresent(left::add);
            range.notBelow(gone.to()).ifPresent(left::add);
        }
        return new StoreRanges(left);
    }

    public StoreRanges without(StoreRanges gone) {
        StoreRanges left = this;
        for (StoreRange range : gone.ranges) {
            left = left.without(range);
        }
        return left;
    }

    public boolean intersects(StoreRange other) {
        return !isEmpty() && ranges.stream().anyMatch(range -> range.intersects(other));
    }

    public boolean intersects(List<StoreRange> others) {
        return !isEmpty() && others.stream().anyMatch(this::intersects);
    }

    /** Returns the parts that lie in a range, in their order. */
    public List<StoreRange> within(StoreRange bounds) {
        return ranges.stream()
                .filter(bounds::intersects)
                .map(range -> range.notBelow(bounds.from()).orElseThrow())
                .map(range -> range.below(bounds.to()).orElseThrow())
                .toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof StoreRanges that
                && ranges.size() == that.ranges.size()
                && (ranges.isEmpty() || Arrays.deepEquals(bounds(), that.bounds()));
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(bounds());
    }

    private Object[] bounds() {
        return ranges.stream().map(range -> new byte[][] {range.from(), range.to()}).toArray();
    }

    @Override
    public String toString() {
        HexFormat hex = HexFormat.of();
        return ranges.stream()
                .map(range -> hex.formatHex(range.from()) + ".." + hex.formatHex(range.to()))
                .collect(Collectors.joining(", ", "[", "]"));
    }
}
