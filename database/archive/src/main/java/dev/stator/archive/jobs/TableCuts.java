package dev.stator.archive.jobs;

import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunKey;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.jobs.JobScope;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Cuts a table's keys into ranges of about equal size, by the bounds of its run files. A sorted run
 * counts only if the table fills one of its files, so a small table is not cut.
 */
public final class TableCuts {
    /** A file's bytes are taken to be spread evenly over its hashes, in this many steps. */
    private static final int STEPS_PER_FILE = 16;

    /** Some bytes that lie shortly below a key. */
    private record Weight(PlacementKey key, long bytes) {}

    private TableCuts() {}

    /** Returns rising keys inside the range, fewer than the parts that the bounds allow. */
    public static List<PlacementKey> of(
            List<SortedRun> sortedRuns, TableId table, KeyRange range, JobScope.Dividing bounds) {
        SortedRunRange keys =
                new SortedRunRange(
                        SortedRunKey.of(table, range.from()), SortedRunKey.endOf(table, range));
        List<Weight> weights =
                sortedRuns.stream()
                        .map(sortedRun -> sortedRun.slice(keys))
                        .filter(files ->
                                indexesOf(files).anyMatch(index -> fills(files, index, table)))
                        .flatMap(files ->
                                indexesOf(files).flatMap(index -> weightsOf(files, index, table)))
                        .filter(weight ->
                                range.contains(weight.key()) && !weight.key().equals(range.from()))
                        .sorted(Comparator.comparing(Weight::key))
                        .toList();
        long totalBytes = weights.stream().mapToLong(Weight::bytes).sum();
        long parts = Math.min(bounds.partsMax(), totalBytes / bounds.partBytesMin());
        SortedSet<PlacementKey> cuts = new TreeSet<>();
        long bytes = 0;
        long part = 1;
        for (Weight weight : weights) {
            bytes += weight.bytes();
            for (; part < parts && bytes >= totalBytes / parts * part; part++) {
                cuts.add(weight.key());
            }
        }
        return List.copyOf(cuts);
    }

    private static Stream<Integer> indexesOf(SortedRun sortedRun) {
        return IntStream.range(0, sortedRun.files().size()).boxed();
    }

    private static boolean fills(SortedRun sortedRun, int index, TableId table) {
        return SortedRunKey.table(sortedRun.keysOf(index).from()).equals(table)
                && SortedRunKey.table(sortedRun.files().get(index).lastBound()).equals(table);
    }

    /** A file that has other tables too counts in full, which only makes some parts smaller. */
    private static Stream<Weight> weightsOf(SortedRun sortedRun, int index, TableId table) {
        SortedRun.RunFile file = sortedRun.files().get(index);
        Bytes from = sortedRun.keysOf(index).from();
        long firstHash =
                SortedRunKey.table(from).equals(table) ? SortedRunKey.placementKey(from).hash() : 0;
        PlacementKey last =
                SortedRunKey.table(file.lastBound()).equals(table)
                        ? SortedRunKey.placementKey(file.lastBound())
                        : PlacementKey.atHash(-1);
        long step = Long.divideUnsigned(last.hash() - firstHash, STEPS_PER_FILE);
        return IntStream.range(0, STEPS_PER_FILE)
                .mapToObj(i ->
                        new Weight(
                                i * step == 0 ? last : PlacementKey.atHash(last.hash() - i * step),
                                Math.ceilDiv(file.sizeBytes(), STEPS_PER_FILE)));
    }
}
