package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.util.Optional;

/** A range of a sorted run's keys, which excludes its end. */
public record SortedRunRange(Bytes from, Bytes end) {
    /** All keys: no table has the highest id. */
    public static final SortedRunRange ALL =
            new SortedRunRange(
                    SortedRunKey.of(TableId.NONE, PlacementKey.FIRST),
                    SortedRunKey.of(new TableId(-1), PlacementKey.FIRST));

    /**
     * Returns a range with short bounds that contains both keys, and all keys with the same bounds.
     */
    static SortedRunRange between(Bytes first, Bytes last) {
        return new SortedRunRange(SortedRunKey.bound(first), SortedRunKey.above(last));
    }

    boolean contains(SortedRunRange other) {
        return from.compareTo(other.from) <= 0 && other.end.compareTo(end) <= 0;
    }

    boolean overlaps(Bytes otherFrom, Bytes otherEnd) {
        return from.compareTo(otherEnd) < 0 && otherFrom.compareTo(end) < 0;
    }

    /** Returns the keys of this range that belong to a table, if there are any. */
    public Optional<KeyRange> of(TableId table) {
        if (!overlaps(
                SortedRunKey.of(table, PlacementKey.FIRST),
                SortedRunKey.endOf(table, KeyRange.ALL))) {
            return Optional.empty();
        }
        return Optional.of(
                new KeyRange(
                        SortedRunKey.table(from).equals(table)
                                ? SortedRunKey.placementKey(from)
                                : PlacementKey.FIRST,
                        SortedRunKey.table(end).equals(table)
                                ? SortedRunKey.placementKey(end)
                                : null));
    }
}
