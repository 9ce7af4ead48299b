package dev.stator.server.recover;

import dev.stator.interchange.DisplayText;
import dev.stator.protocol.store.StoreRange;
import dev.stator.server.recover.RecoveryFinding.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Counts the keys of one table that could not be read intact and up to date from the newest copy.
 */
final class KeyCoverage {
    private final RangeTotals missing = new RangeTotals();
    private final RangeTotals stale = new RangeTotals();
    private final RangeTotals repaired = new RangeTotals();
    private final SortedMap<Path, String> failures = new TreeMap<>();
    private long undecodable;
    private long failedReads;

    /** Totals over key ranges, which must be added in key order. */
    static final class RangeTotals {
        private final SortedSet<Long> groups = new TreeSet<>();
        private byte[] end = {};
        private long ranges;
        private double share;
        private long additions;

        void add(KeySpan keySpan, StoreRange keys) {
            ranges += Arrays.equals(end, keys.from()) ? 0 : 1;
            additions++;
            end = keys.to();
            share +=
                    shareBelow(end, keySpan.tableId()) - shareBelow(keys.from(), keySpan.tableId());
            keySpan.owner().ifPresent(group -> groups.add(group.origin().group().value()));
        }

        @Override
        public String toString() {
            String percent =
                    share < 0.0001 ? "under 0.01" : String.format(Locale.ROOT, "%.2f", 100 * share);
            return "%s %% of the keys (%s, in partition %s)"
                    .formatted(
                            percent,
                            DisplayText.counted(ranges, "range"),
                            DisplayText.names(groups.stream().map(String::valueOf).toList()));
        }
    }

    /** Returns the share of all hashes that lie below a store key of the table. */
    static double shareBelow(byte[] key, long tableId) {
        ByteBuffer bytes = ByteBuffer.wrap(Arrays.copyOf(key, 2 * Long.BYTES));
        return bytes.getLong() != tableId ? 1 : (bytes.getLong() >>> 1) / 0x1p63;
    }

    /** Returns the keys of which no copy is intact. */
    RangeTotals missing() {
        return missing;
    }

    /** Returns the keys whose copy the logs cannot bring up to date. */
    RangeTotals stale() {
        return stale;
    }

    /** Returns the keys that are damaged in the newest copy, and intact elsewhere. */
    RangeTotals repaired() {
        return repaired;
    }

    void failed(Path store, IOException failure) {
        failedReads++;
        failures.putIfAbsent(store, String.valueOf(failure.getMessage()));
    }

    /** Counts an item that passes its checksum and cannot be decoded. */
    void undecodable() {
        undecodable++;
    }

    /** Returns a number that rises with everything that is counted here. */
    long problemCount() {
        return missing.additions + stale.additions + repaired.additions + undecodable + failedReads;
    }

    List<RecoveryFinding> findings() {
        List<RecoveryFinding> all = new ArrayList<>();
        failures.forEach((store, why) ->
                all.add(new RecoveryFinding(Kind.DAMAGED, "%s: %s".formatted(store, why))));
        if (missing.ranges > 0) {
            all.add(
                    new RecoveryFinding(
                            Kind.MISSING,
                            "no directory has an intact copy of %s".formatted(missing)));
        }
        if (undecodable > 0) {
            all.add(
                    new RecoveryFinding(
                            Kind.MISSING,
                            "%s cannot be decoded"
                                    .formatted(DisplayText.counted(undecodable, "item"))));
        }
        if (stale.ranges > 0) {
            all.add(
                    new RecoveryFinding(
                            Kind.STALE, "the logs may lack changes of %s".formatted(stale)));
        }
        if (repaired.ranges > 0) {
            all.add(
                    new RecoveryFinding(
                            Kind.NOTE,
                            "%s are damaged in one store, and intact in another or in the logs"
                                    .formatted(repaired)));
        }
        return all;
    }
}
