package dev.stator.server.startup.seed;

import dev.stator.interchange.FilePosition;
import dev.stator.model.key.PlacementKey;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Counts the rows of one table that a later row with the same key replaces, and reports the first
 * few.
 */
final class ReplacedRows {
    private static final int NAMED_MAX = 5;

    /** The approximate heap overhead of a key in the set. */
    private static final int ENTRY_BYTES = 100;

    private final Set<PlacementKey> seen = new HashSet<>();
    private final Consumer<String> report;
    private long bytesLeft;
    private long count;
    private boolean isLowerBound;

    ReplacedRows(long bytesMax, Consumer<String> report) {
        bytesLeft = bytesMax;
        this.report = report;
    }

    void add(PlacementKey key, FilePosition position) {
        if (seen.contains(key)) {
            if (++count <= NAMED_MAX) {
                report.accept(position + ": replaces an earlier row with the same key");
            }
        } else if (bytesLeft > 0) {
            seen.add(key);
            bytesLeft -= ENTRY_BYTES + key.bytes().size();
        } else {
            isLowerBound = true;
        }
    }

    void reportTotal(String table) {
        if (count > 0 || isLowerBound) {
            report.accept(
                    table
                            + ": rows replaced by a later row with the same key: "
                            + count
                            + (isLowerBound ? " among the first " + seen.size() + " keys" : "")
                            + (count > 0
                                    ? "; to keep them, give the table a key that distinguishes them"
                                    : ""));
        }
    }
}
