package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.util.List;
import java.util.Optional;

/**
 * What is wrong with a run file.
 *
 * @param cause a sentence that names the object
 * @param lost has the keys of the blocks that cannot be read. It is empty if the run file's copy
 *     has them, or if only its index is damaged
 */
public record Damage(boolean isMissing, String cause, List<Keys> lost) {
    public Damage {
        lost = List.copyOf(lost);
    }

    /** A range of a sorted run's keys, which excludes its end. */
    public record Keys(Bytes from, Bytes end) {
        /**
         * Returns a range with short bounds that contains both keys, and all keys with the same
         * bounds.
         */
        static Keys between(Bytes first, Bytes last) {
            return new Keys(SortedRunKey.bound(first), SortedRunKey.above(last));
        }

        boolean contains(Keys other) {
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
}
