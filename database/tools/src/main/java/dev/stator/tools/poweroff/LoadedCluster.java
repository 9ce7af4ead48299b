package dev.stator.tools.poweroff;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.cluster.FaultProxy;
import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.cluster.NodeProcesses;
import dev.stator.tools.cluster.NodeSpec;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The cluster of a run, with its clients. */
record LoadedCluster(LocalCluster local, ClientLoop loop, Traffic traffic) {
    static final List<NodeSpec> INITIAL_NODES =
            List.of(
                    new NodeSpec("alpha", "a"),
                    new NodeSpec("beta", "b"),
                    new NodeSpec("gamma", "g"));
    static final List<String> SPARE_NAMES = List.of("delta");
    static final List<String> ZONES = INITIAL_NODES.stream().map(NodeSpec::zone).toList();

    /** One check of the cluster's state, through one node. */
    interface NodeProbe {
        /**
         * Returns what is still wrong; empty if the check passes. An IOException counts as a
         * problem too.
         */
        Optional<String> problem(BlockingClient node)
                throws ViolationException, IOException, InterruptedException;
    }

    NodeProcesses nodes() {
        return local.nodes();
    }

    FaultProxy network() {
        return local.network();
    }

    /** As {@link LocalCluster#await}; a client that fails meanwhile is a violation too. */
    void await(String otherwise, LocalNode through, NodeProbe probe)
            throws ViolationException, IOException, InterruptedException {
        try (BlockingClient client = through.connect(loop)) {
            local.await(
                    otherwise,
                    () -> {
                        traffic.check();
                        return probe.problem(client);
                    });
        }
    }
}
