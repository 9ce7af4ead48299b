package dev.stator.tools.gameday;

import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.LocalNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Simulates a load balancer in front of the routers. It probes each at {@code /ready}, and rotates
 * through those that are ready, or through all if none is. Thread-safe.
 */
final class LoadBalancer implements AutoCloseable {
    private static final int PERIOD_MILLIS = 500;
    private static final int TIMEOUT_MILLIS = 2_000;

    private final List<LocalNode> routers;
    private final Set<LocalNode> ready = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turn = new AtomicInteger();
    private final PeriodicTasks probes = new PeriodicTasks();

    private LoadBalancer(List<LocalNode> routers) {
        this.routers = routers;
        for (LocalNode router : routers) {
            probes.start(
                    PERIOD_MILLIS,
                    () -> {
                        if (isReady(router)) {
                            ready.add(router);
                        } else {
                            ready.remove(router);
                        }
                    });
        }
    }

    /** Begins to probe the routers of a region; its name is empty if there are no regions. */
    static LoadBalancer of(LocalCluster cluster, String region) {
        return new LoadBalancer(
                cluster.nodes().members().stream()
                        .filter(node -> node.spec().region().equals(region))
                        .filter(node -> node.spec().roles().contains(Testbed.ROUTER))
                        .toList());
    }

    /** Probes the readiness of a node of any role. */
    static boolean isReady(LocalNode node) {
        try {
            HttpURLConnection probe =
                    (HttpURLConnection)
                            node.endpoint()
                                    .uri()
                                    .resolve("/ready")
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            probe.setRequestMethod("HEAD");
            probe.setConnectTimeout(TIMEOUT_MILLIS);
            probe.setReadTimeout(TIMEOUT_MILLIS);
            return probe.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        }
    }

    List<LocalNode> routers() {
        return routers;
    }

    List<LocalNode> ready() {
        return routers.stream().filter(ready::contains).toList();
    }

    /** Returns the routers in the order in which the next request tries to connect to them. */
    List<LocalNode> next() {
        List<LocalNode> order = new ArrayList<>(ready());
        if (order.isEmpty()) {
            order.addAll(routers);
        }
        Collections.rotate(order, turn.getAndIncrement() % order.size());
        return order;
    }

    @Override
    public void close() {
        probes.close();
    }
}
