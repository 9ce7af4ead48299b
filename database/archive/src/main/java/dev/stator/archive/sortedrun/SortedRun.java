package dev.stator.archive.sortedrun;

import dev.stator.model.Bytes;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Describes an immutable sorted sequence of item versions. They are sorted by {@link SortedRunKey},
 * and those of one key by falling {@link Rank}. They are stored in run files, one object each.
 *
 * @param firstBound the first key, shortened by {@link SortedRunKey#bound}
 * @param checkedMicros every file was read completely at this time or later. Unless the run {@link
 *     Id#isReadBack}, a file's write counts as such a read
 */
public record SortedRun(Id id, Bytes firstBound, List<RunFile> files, long checkedMicros) {
    public SortedRun {
        files = List.copyOf(files);
    }

    /**
     * Identifies a sorted run within its epoch.
     *
     * @param manifest the number of the writer's latest manifest when it began the run
     * @param serial distinguishes the runs that began then
     */
    public record Id(long manifest, long serial) {
        /**
         * Returns the id for a writer that reads each run file back. No other serial is negative.
         */
        public Id readBack() {
            return new Id(manifest, serial | Long.MIN_VALUE);
        }

        public boolean isReadBack() {
            return serial < 0;
        }
    }

    /**
     * One object of a sorted run.
     *
     * @param lastBound the bound of the last key
     * @param indexOffset where the index of its blocks begins
     * @param oldestMicros the lowest timestamp of its versions
     * @param tables the same for each of its tables, which share no block. Empty below feature
     *     level 10
     * @param damage what the last check has found
     */
    public record RunFile(
            int number,
            Bytes lastBound,
            int indexOffset,
            int sizeBytes,
            long oldestMicros,
            SortedMap<TableId, Long> tables,
            Optional<Damage> damage) {
        /**
         * Returns whether the file is stored twice. The system group's files are, since it lists
         * all tables and backups.
         */
        public boolean hasCopy() {
            return tables.size() == 1 && tables.containsKey(TableId.NONE);
        }

        /**
         * Returns the lowest timestamp of a table's versions; empty if it is known to have none.
         */
        public Optional<Long> oldestMicrosOf(TableId table) {
            return tables.isEmpty()
                    ? Optional.of(oldestMicros)
                    : Optional.ofNullable(tables.get(table));
        }

        /** Returns whether the keys are known to be lost. */
        public boolean hasLost(SortedRunRange keys) {
            return damage.stream()
                    .flatMap(known -> known.lost().stream())
                    .anyMatch(lost -> lost.contains(keys));
        }
    }

    public long sizeBytes() {
        long bytes = 0;
        for (RunFile file : files) {
            bytes += (file.hasCopy() ? 2L : 1L) * file.sizeBytes();
        }
        return bytes;
    }

    /** Returns a range that has all keys of the run file at an index. */
    public SortedRunRange keysOf(int index) {
        Bytes lowest = index == 0 ? firstBound : files.get(index - 1).lastBound();
        SortedMap<TableId, Long> tables = files.get(index).tables();
        if (!tables.isEmpty() && !SortedRunKey.table(lowest).equals(tables.firstKey())) {
            lowest = SortedRunKey.of(tables.firstKey(), PlacementKey.FIRST);
        }
        return SortedRunRange.between(lowest, files.get(index).lastBound());
    }

    /**
     * Returns the run files from one index up to another, which is excluded, with the keys that
     * they have here.
     */
    public SortedRun slice(int from, int to) {
        return new SortedRun(
                id,
                from == 0 ? firstBound : files.get(from - 1).lastBound(),
                files.subList(from, to),
                checkedMicros);
    }

    /** Returns the run files that may have keys of a range. */
    public SortedRun slice(SortedRunRange keys) {
        int from = 0;
        for (int high = files.size(); from < high; ) {
            int middle = (from + high) >>> 1;
            if (keysOf(middle).end().compareTo(keys.from()) <= 0) {
                from = middle + 1;
            } else {
                high = middle;
            }
        }
        int to = from;
        while (to < files.size() && keysOf(to).overlaps(keys.from(), keys.end())) {
            to++;
        }
        return slice(from, to);
    }

    /**
     * Returns rising keys that cut some sorted runs into ranges of about a size. No cut parts the
     * versions of a key.
     */
    public static List<Bytes> cutsOf(List<SortedRun> sortedRuns, long rangeBytes) {
        List<RunFile> files =
                sortedRuns.stream()
                        .flatMap(sortedRun -> sortedRun.files().stream())
                        .sorted(Comparator.comparing(RunFile::lastBound))
                        .toList();
        long leftBytes = files.stream().mapToLong(RunFile::sizeBytes).sum();
        long bytes = 0;
        SortedSet<Bytes> cuts = new TreeSet<>();
        for (RunFile file : files) {
            bytes += file.sizeBytes();
            leftBytes -= file.sizeBytes();

            if (bytes >= rangeBytes && leftBytes >= rangeBytes / 2) {
                cuts.add(SortedRunKey.above(file.lastBound()));
                bytes = 0;
            }
        }
        return List.copyOf(cuts);
    }

    public boolean isDamaged() {
        return files.stream().anyMatch(file -> file.damage().isPresent());
    }

    public SortedRun with(int index, Optional<Damage> damage) {
        List<RunFile> changed = new ArrayList<>(files);
        RunFile file = files.get(index);
        changed.set(
                index,
                new RunFile(
                        file.number(),
                        file.lastBound(),
                        file.indexOffset(),
                        file.sizeBytes(),
                        file.oldestMicros(),
                        file.tables(),
                        damage));
        return new SortedRun(id, firstBound, changed, checkedMicros);
    }

    public SortedRun checkedAt(long micros) {
        return new SortedRun(id, firstBound, files, micros);
    }
}
