package dev.stator.archive.old;

import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Moments to which something can be restored. A millisecond stands for its last microsecond.
 *
 * @param stretches in order, and apart from each other
 */
public record Moments(List<Stretch> stretches) {
    private static final long MICROS = 1_000;

    public Moments {
        stretches = List.copyOf(stretches);
    }

    /** Consecutive moments, both ends included. */
    public record Stretch(long fromMillis, long toMillis) {}

    /**
     * A table that the choice of a moment considers.
     *
     * @param sinceMillis when it began to serve clients; no earlier moment needs it
     */
    record Need(long sinceMillis, Moments moments) {}

    static Moments of(Optional<Window> window) {
        List<Stretch> stretches = new ArrayList<>();
        window.ifPresent(known -> {
            long from = known.earliestMicros();
            for (Gap gap : known.gaps()) {
                add(
                        stretches,
                        Math.floorDiv(from, MICROS),
                        Math.floorDiv(gap.fromMicros(), MICROS) - 1);
                from = gap.toMicros();
            }
            add(
                    stretches,
                    Math.floorDiv(from, MICROS),
                    Math.floorDiv(known.latestMicros() + 1, MICROS) - 1);
        });
        return new Moments(stretches);
    }

    private static void add(List<Stretch> stretches, long fromMillis, long toMillis) {
        if (fromMillis <= toMillis) {
            stretches.add(new Stretch(fromMillis, toMillis));
        }
    }

    static long microsOf(long millis) {
        return millis * MICROS + MICROS - 1;
    }

    public boolean isEmpty() {
        return stretches.isEmpty();
    }

    /** Returns zero if there is no moment. */
    public long latestMillis() {
        return isEmpty() ? 0 : stretches.getLast().toMillis();
    }

    boolean contains(long millis) {
        return stretches.stream()
                .anyMatch(each -> each.fromMillis() <= millis && millis <= each.toMillis());
    }

    /** Returns the moments from one up to another, both included. */
    Moments within(long fromMillis, long toMillis) {
        List<Stretch> kept = new ArrayList<>();
        stretches.forEach(each ->
                add(
                        kept,
                        Math.max(fromMillis, each.fromMillis()),
                        Math.min(toMillis, each.toMillis())));
        return new Moments(kept);
    }

    /**
     * Returns the latest of these moments at which all tables are whole. If there is none, it is
     * the latest at which the fewest are not. A table without any moment has no say, since no
     * moment would bring it back.
     */
    long latestWhole(List<Need> tables) {
        // How the number of tables that are not whole changes at each moment.
        NavigableMap<Long, Integer> changes = new TreeMap<>();
        NavigableSet<Long> ends = new TreeSet<>();
        for (Need table : tables) {
            if (table.moments().isEmpty()) {
                continue;
            }
            Moments needed = table.moments().within(table.sinceMillis(), Long.MAX_VALUE);
            changes.merge(table.sinceMillis(), 1, Integer::sum);
            for (Stretch stretch : needed.stretches()) {
                changes.merge(stretch.fromMillis(), -1, Integer::sum);
                changes.merge(stretch.toMillis() + 1, 1, Integer::sum);
                ends.add(within(0, stretch.toMillis()).latestMillis());
            }
            if (needed.isEmpty()) {
                ends.add(within(0, table.sinceMillis() - 1).latestMillis());
            }
        }
        long best = latestMillis();
        int fewest = Integer.MAX_VALUE;
        int missing = 0;
        for (long end : ends.tailSet(0L, false)) {
            while (!changes.isEmpty() && changes.firstKey() <= end) {
                missing += changes.pollFirstEntry().getValue();
            }
            if (missing <= fewest) {
                fewest = missing;
                best = end;
            }
        }
        return best;
    }

    @Override
    public String toString() {
        return isEmpty()
                ? "no restore point"
                : stretches.stream()
                        .map(each ->
                                Instant.ofEpochMilli(each.fromMillis())
                                        + " to "
                                        + Instant.ofEpochMilli(each.toMillis()))
                        .collect(Collectors.joining(", "));
    }
}
