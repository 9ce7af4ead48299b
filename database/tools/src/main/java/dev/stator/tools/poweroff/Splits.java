package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Has partitions of the table and its index split, by raising their warm throughput. Unlike a
 * threshold of size, that begins a split right before a power cut, however fast the machine is.
 */
final class Splits {
    /** An on-demand table and its index each start with this many partitions. */
    private static final int INITIAL_PARTITIONS = 4;

    private static final int WRITE_UNITS_PER_PARTITION = 1_000;
    private static final int CUTS_PER_RAISE = 3;

    /** Throughput gives a table 64 partitions at most. */
    private static final int RAISES_MAX = 60;

    private final LoadedCluster cluster;
    private final Consumer<String> log;
    private final int plannedCuts;
    private int raises;
    private int done;

    Splits(LoadedCluster cluster, int plannedCuts, Consumer<String> log) {
        this.cluster = cluster;
        this.plannedCuts = plannedCuts;
        this.log = log;
    }

    /** Returns how many splits are known to have ended. */
    int done() {
        return done;
    }

    /** Asks for the splits that are due after so many cuts. They are spread over the run. */
    void begin(int cuts, LocalNode through)
            throws ViolationException, IOException, InterruptedException {
        int due = 1 + cuts / Math.max(CUTS_PER_RAISE, Math.ceilDiv(plannedCuts, RAISES_MAX));
        if (due == raises) {
            return;
        }
        String request =
                """
                {"TableName":"%1$s","WarmThroughput":{"WriteUnitsPerSecond":%3$d},
                 "GlobalSecondaryIndexUpdates":[{"Update":{"IndexName":"%2$s","WarmThroughput":{"WriteUnitsPerSecond":%3$d}}}]}\
                """
                        .formatted(
                                PowerOffTable.NAME,
                                PowerOffTable.INDEX,
                                (INITIAL_PARTITIONS + due) * WRITE_UNITS_PER_PARTITION);
        cluster.await(
                "the throughput cannot be raised",
                through,
                node -> {
                    node.ask("UpdateTable", request);
                    return Optional.empty();
                });
        raises = due;
        log.accept(
                "the table and its index are split into "
                        + (INITIAL_PARTITIONS + raises)
                        + " partitions each");
    }

    /** Waits for the end of all splits that were asked for. */
    void await(LocalNode through) throws ViolationException, IOException, InterruptedException {
        cluster.await(
                "a split does not end",
                through,
                node -> {
                    done = new AdminApi(node).partitions() - 2 * INITIAL_PARTITIONS;
                    return done >= 2 * raises
                            ? Optional.empty()
                            : Optional.of(done + " of " + 2 * raises + " are done");
                });
    }
}
