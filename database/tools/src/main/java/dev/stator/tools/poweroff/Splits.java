package dev.stator.tools.poweroff;

import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.Node;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Has partitions of the table and its index split, by raising their warm throughput. Unlike a
 * threshold of size, that begins a split right before a power cut, however fast the machine is.
 */
final class Splits {
    /** Of an on-demand table, and of its index. */
    private static final int FIRST_PARTITIONS = 4;

    private static final int WRITE_UNITS_OF_PARTITION = 1_000;
    private static final int CUTS_OF_RAISE = 3;

    /** Throughput gives a table 64 partitions at most. */
    private static final int RAISES_MAX = 60;

    private final Cluster cluster;
    private final Consumer<String> log;
    private final int plannedCuts;
    private int raises;
    private int done;

    Splits(Cluster cluster, int plannedCuts, Consumer<String> log) {
        this.cluster = cluster;
        this.plannedCuts = plannedCuts;
        this.log = log;
    }

    /** Returns how many splits are known to have ended. */
    int done() {
        return done;
    }

    /** Asks for the splits that are due after so many cuts. They are spread over the run. */
    void begin(int cuts, Node through) throws FindingException, IOException, InterruptedException {
        int due = 1 + cuts / Math.max(CUTS_OF_RAISE, Math.ceilDiv(plannedCuts, RAISES_MAX));
        if (due == raises) {
            return;
        }
        String request =
                """
                {"TableName":"%1$s","WarmThroughput":{"WriteUnitsPerSecond":%3$d},
                 "GlobalSecondaryIndexUpdates":[{"Update":{"IndexName":"%2$s","WarmThroughput":{"WriteUnitsPerSecond":%3$d}}}]}\
                """
                        .formatted(
                                Table.NAME,
                                Table.INDEX,
                                (FIRST_PARTITIONS + due) * WRITE_UNITS_OF_PARTITION);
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
                        + (FIRST_PARTITIONS + raises)
                        + " partitions each");
    }

    /** Waits for the end of all splits that were asked for. */
    void await(Node through) throws FindingException, IOException, InterruptedException {
        cluster.await(
                "a split does not end",
                through,
                node -> {
                    done = new AdminApi(node).partitions() - 2 * FIRST_PARTITIONS;
                    return done >= 2 * raises
                            ? Optional.empty()
                            : Optional.of(done + " of " + 2 * raises + " are done");
                });
    }
}
