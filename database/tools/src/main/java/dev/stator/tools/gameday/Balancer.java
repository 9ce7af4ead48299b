package dev.stator.tools.gameday;

import dev.stator.tools.cluster.LocalCluster;
import dev.stator.tools.cluster.Node;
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
 * Stands for the load balancer in front of the routers. It asks each for {@code /ready}, and takes
 * those in turn that are. While none is, it takes all. Thread-safe.
 */
final class Balancer implements AutoCloseable {
    private static final int PERIOD_MILLIS = 500;
    private static final int TIMEOUT_MILLIS = 2_000;

    private final List<Node> routers;
    private final Set<Node> ready = ConcurrentHashMap.newKeySet();
    private final AtomicInteger turn = new AtomicInteger();
    private final Repeaters probes = new Repeaters();

    private Balancer(List<Node> routers) {
        this.routers = routers;
        for (Node router : routers) {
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
    static Balancer of(LocalCluster cluster, String region) {
        return new Balancer(
                cluster.nodes().members().stream()
                        .filter(node -> node.place().region().equals(region))
                        .filter(node -> node.place().roles().contains(Stage.ROUTER))
                        .toList());
    }

    /** Asks a node of any role. */
    static boolean isReady(Node node) {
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

    List<Node> routers() {
        return routers;
    }

    List<Node> ready() {
        return routers.stream().filter(ready::contains).toList();
    }

    /** Returns the routers in the order in which the next request tries to connect to them. */
    List<Node> next() {
        List<Node> order = new ArrayList<>(ready());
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
