package dev.stator.archive.manifest;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Cuts the keys of a table into slices wherever one of some ranges begins or ends. */
public final class KeySlices {
    private KeySlices() {}

    /**
     * Returns the first key of each slice, with the elements whose ranges contain the slice. The
     * slices cover all keys.
     */
    public static <T> NavigableMap<PlacementKey, List<T>> of(
            Collection<T> elements, Function<T, KeyRange> rangeOf) {
        NavigableMap<PlacementKey, List<T>> slices = new TreeMap<>();
        slices.put(PlacementKey.FIRST, new ArrayList<>());
        for (T element : elements) {
            KeyRange range = rangeOf.apply(element);
            slices.putIfAbsent(range.from(), new ArrayList<>());
            if (range.to() != null) {
                slices.putIfAbsent(range.to(), new ArrayList<>());
            }
        }
        for (T element : elements) {
            within(slices, rangeOf.apply(element)).values().forEach(slice -> slice.add(element));
        }
        return slices;
    }

    /** Returns the slices that have keys of a range. */
    public static <V> SortedMap<PlacementKey, V> within(
            NavigableMap<PlacementKey, V> slices, KeyRange range) {
        PlacementKey first = Objects.requireNonNull(slices.floorKey(range.from()));
        PlacementKey to = range.to();
        return to == null ? slices.tailMap(first) : slices.subMap(first, to);
    }

    /** Returns the keys that none of the ranges has, in order. */
    public static List<KeyRange> besides(List<KeyRange> ranges) {
        var slices = of(ranges, Function.identity());
        return slices.entrySet().stream()
                .filter(slice -> slice.getValue().isEmpty())
                .map(slice -> new KeyRange(slice.getKey(), slices.higherKey(slice.getKey())))
                .toList();
    }
}
