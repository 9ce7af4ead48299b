package dev.stator.tools.gameday;

import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The clients' writes to a global table, by their numbers. Every fourth one overwrites the item of
 * a write four seconds before it, so that the regions get conflicts. The others write new items.
 * Thread-safe.
 */
final class RegionWrites {
    static final int OVERWRITE_DISTANCE = 201;

    /** A read looks for a write of two seconds ago. */
    private static final int READ_DISTANCE = 100;

    private record Acknowledgement(String region, long millis) {}

    private final List<Long> beganMillis = new ArrayList<>();
    private final NavigableMap<Integer, Acknowledgement> acknowledged = new TreeMap<>();

    /** Writes with a failed attempt, which may take effect at any later time. */
    private final BitSet uncertain = new BitSet();

    private final BitSet lost = new BitSet();

    /** Writes that the other region overwrote before they arrived there. */
    private final BitSet overtaken = new BitSet();

    private int staleReads;

    static String key(int number) {
        return "item-" + firstOfKey(number);
    }

    private static int firstOfKey(int number) {
        return number % 4 == 3 && number >= OVERWRITE_DISTANCE
                ? number - OVERWRITE_DISTANCE
                : number;
    }

    synchronized int begin(long nowMillis) {
        beganMillis.add(nowMillis);
        return beganMillis.size() - 1;
    }

    synchronized void fail(int number) {
        uncertain.set(number);
    }

    /**
     * @param replaced the write whose item this one has replaced
     */
    synchronized void acknowledge(int number, String region, long nowMillis, OptionalInt replaced) {
        int first = firstOfKey(number);
        if (first != number && replaced.isEmpty() && precedes(first, number)) {
            (isOf(region, first) ? lost : overtaken).set(first);
        }
        acknowledged.put(number, new Acknowledgement(region, nowMillis));
    }

    /** Returns an acknowledged write to look for. */
    synchronized Optional<Integer> toRead() {
        return Optional.ofNullable(acknowledged.floorKey(beganMillis.size() - READ_DISTANCE));
    }

    /** Checks the result of a consistent read that began after the write's acknowledgement. */
    synchronized void read(int number, String region, OptionalInt found) {
        if (isKept(number, found)) {
            return;
        }
        if (isOf(region, number)) {
            lost.set(number);
        } else {
            staleReads++;
        }
    }

    private boolean isOf(String region, int number) {
        return acknowledgement(number).region().equals(region);
    }

    private Acknowledgement acknowledgement(int number) {
        return Objects.requireNonNull(acknowledged.get(number));
    }

    /** Returns whether the item found is that of the write, or of one that may have followed it. */
    synchronized boolean isKept(int number, OptionalInt found) {
        return found.stream()
                .anyMatch(other ->
                        other == number
                                || (firstOfKey(other) == firstOfKey(number)
                                        && !precedes(other, number)));
    }

    private boolean precedes(int earlier, int later) {
        return acknowledged.containsKey(earlier)
                && !uncertain.get(earlier)
                && acknowledgement(earlier).millis() < beganMillis.get(later);
    }

    /** Returns the writes that a region has acknowledged, and that a table lacks. */
    synchronized List<Integer> missing(String region, Map<String, Integer> table) {
        return acknowledged.keySet().stream()
                .filter(number -> isOf(region, number) && !isKept(number, numberIn(table, number)))
                .toList();
    }

    private static OptionalInt numberIn(Map<String, Integer> table, int number) {
        Integer found = table.get(key(number));
        return found == null ? OptionalInt.empty() : OptionalInt.of(found);
    }

    synchronized long acknowledgedMillis(int number) {
        return acknowledgement(number).millis();
    }

    synchronized int staleReads() {
        return staleReads;
    }

    synchronized List<Integer> overtaken() {
        return overtaken.stream().boxed().toList();
    }

    /** Checks the table of a region after replication has ended. Returns all lost writes. */
    synchronized List<Integer> compare(Map<String, Integer> table) {
        acknowledged.keySet().stream()
                .filter(number -> !isKept(number, numberIn(table, number)))
                .forEach(lost::set);
        return lost.stream().boxed().toList();
    }

    synchronized WriteCounts counts() {
        return new WriteCounts(acknowledged.size(), lost.cardinality());
    }
}
