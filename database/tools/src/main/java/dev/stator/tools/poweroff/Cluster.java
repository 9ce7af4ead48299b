package dev.stator.tools.poweroff;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.CuttableNetwork;
import dev.stator.tools.cluster.FindingException;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.cluster.NodeProcesses;
import dev.stator.tools.cluster.Place;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The cluster of a run, with its clients. */
record Cluster(LocalCluster local, ClientLoop loop, Traffic traffic) {
    static final List<Place> FOUNDERS =
            List.of(new Place("alpha", "a"), new Place("beta", "b"), new Place("gamma", "g"));
    static final List<String> SPARE_NAMES = List.of("delta");
    static final List<String> ZONES = FOUNDERS.stream().map(Place::zone).toList();

    /** One look at the cluster, through one node. */
    interface Look {
        /** Returns what is not right yet; an IOException says that too. */
        Optional<String> flaw(WaitingClient node)
                throws FindingException, IOException, InterruptedException;
    }

    NodeProcesses nodes() {
        return local.nodes();
    }

    CuttableNetwork network() {
        return local.network();
    }

    /** As {@link LocalCluster#await}; a client that fails meanwhile is a finding too. */
    void await(String otherwise, Node through, Look look)
            throws FindingException, IOException, InterruptedException {
        try (WaitingClient client = through.connect(loop)) {
            local.await(
                    otherwise,
                    () -> {
                        traffic.check();
                        return look.flaw(client);
                    });
        }
    }
}
