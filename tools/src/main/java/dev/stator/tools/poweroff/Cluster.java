package dev.stator.tools.poweroff;

import dev.stator.tools.client.ClientLoop;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The running cluster, and the wait for what must come about in it once faults stop. */
record Cluster(NodeProcesses nodes, CuttableNetwork network, ClientLoop loop, Traffic traffic) {
    /** For a start on a machine under strain, and for the recovery after it. */
    private static final long RECOVERY_SECONDS_MAX = 180;

    private static final long PAUSE_MILLIS = 100;

    /** One look at the cluster, through one node. */
    interface Look {
        /** Returns what is not right yet; an IOException says that too. */
        Optional<String> flaw(NodeClient node)
                throws FindingException, IOException, InterruptedException;
    }

    /** Ends all faults. */
    void bringBack() throws IOException, InterruptedException {
        network.heal();
        nodes.bringBack();
    }

    /**
     * Looks until there is no flaw. Where one stays, or a node or client fails meanwhile, that is a
     * finding.
     *
     * @param otherwise begins the finding
     */
    void await(String otherwise, Node through, Look look)
            throws FindingException, IOException, InterruptedException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECOVERY_SECONDS_MAX);
        try (NodeClient client = new NodeClient(loop, through.endpoint())) {
            for (Optional<String> flaw = look(client, look);
                    flaw.isPresent();
                    flaw = look(client, look)) {
                if (System.nanoTime() - endNanos >= 0) {
                    throw new FindingException(
                            "%s, %d s after the last fault: %s"
                                    .formatted(otherwise, RECOVERY_SECONDS_MAX, flaw.get()));
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
    }

    private Optional<String> look(NodeClient client, Look look)
            throws FindingException, IOException, InterruptedException {
        nodes.checkRunning();
        traffic.check();
        try {
            return look.flaw(client);
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
