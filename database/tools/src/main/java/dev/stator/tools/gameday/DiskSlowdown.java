package dev.stator.tools.gameday;

import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.gameday.TimelineEntry.Source;
import java.io.IOException;

/** The disk of the node that runs the control plane becomes slow. */
final class DiskSlowdown implements Fault {
    /** Twice a lease. */
    private static final long SYNC_MILLIS = 2_000;

    private static final int SYNCS_MIN = 3;

    private final Testbed testbed;
    private LocalNode node;

    DiskSlowdown(Testbed testbed) {
        this.testbed = testbed;
        node = testbed.balancer().routers().getFirst();
    }

    @Override
    public void prepare() throws IOException, InterruptedException {
        node = testbed.controlPlane();
    }

    @Override
    public String begin() throws IOException {
        testbed.cluster().nodes().slowDown(node, SYNC_MILLIS);
        return "each sync of %s waits for %d ms".formatted(node.name(), SYNC_MILLIS);
    }

    @Override
    public String evidence() throws IOException {
        int syncs = testbed.cluster().nodes().slowSyncs(node);
        if (syncs < SYNCS_MIN) {
            throw new IOException("only %d syncs have waited".formatted(syncs));
        }
        return "%s has waited in %d syncs".formatted(node.name(), syncs);
    }

    @Override
    public boolean isShownBy(TimelineEntry entry) {
        return (entry.source() == Source.HEALTH && entry.node().equals(node.name()))
                || entry.reportsDown(node.name());
    }

    @Override
    public String end() throws IOException, InterruptedException {
        testbed.cluster().clearFaults();
        return "the disk is fast again";
    }

    @Override
    public boolean movesLeaders() {
        return true;
    }
}
