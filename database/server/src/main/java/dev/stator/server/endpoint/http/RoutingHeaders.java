package dev.stator.server.endpoint.http;

import static dev.stator.server.endpoint.http.ResponseHead.ascii;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.router.routing.UsedRoute;
import dev.stator.server.network.inbound.Headers;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.net.URLEncoder;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Tells the client of one request where to send the next ones; docs/use/routing.md has the
 * protocol. The event loop owns it.
 */
final class RoutingHeaders {
    private static final int BOUND_BITS = 16;
    private static final String WANTED = "x-stator-routing";
    private static final String EXPECTED = "x-stator-cluster";
    private static final byte[] CLUSTER = ascii("x-stator-cluster: ");
    private static final byte[] ROUTE = ascii("x-stator-route: ");
    private static final byte[] NODES = ascii("x-stator-nodes: ");
    private static final byte[] EXPOSED = ascii("X-Stator-Cluster,X-Stator-Route,X-Stator-Nodes");

    private final Headers request;
    private final String clusterId;
    private final String wanted;

    /** Null until a verified request of the API reaches a router. */
    private @Nullable PublishedNodes nodes;

    private @Nullable UsedRoute used;

    private RoutingHeaders(Headers request, String clusterId, String wanted) {
        this.request = request;
        this.clusterId = clusterId;
        this.wanted = wanted;
    }

    /**
     * Returns null unless the client routes its requests.
     *
     * @param clusterId empty for a server that is no node of a cluster
     */
    static @Nullable RoutingHeaders of(Headers request, String clusterId) {
        String wanted = request.get(WANTED);
        return wanted == null ? null : new RoutingHeaders(request, clusterId, wanted);
    }

    /** Returns whether the client has learnt this address from another cluster. */
    boolean isMisdirected() {
        return !request.get(EXPECTED, clusterId).equals(clusterId);
    }

    void offer(PublishedNodes published) {
        nodes = published;
    }

    void setRoute(UsedRoute route) {
        used = route;
    }

    void addTo(Response response) {
        if (clusterId.isEmpty()) {
            return;
        }
        response.with(CLUSTER, ascii(clusterId));
        if (request.contains(HttpHeaderNames.ORIGIN)) {
            response.with(HttpResponses.EXPOSE_HEADERS, EXPOSED);
        }
        if (nodes == null) {
            return;
        }

        if (used != null && (wanted.contains("route") || hasBetterNode(used, nodes))) {
            describe(used, nodes).ifPresent(text -> response.with(ROUTE, ascii(text)));
        }
        if (wanted.contains("nodes") && response.status().code() == 200) {
            StringJoiner text = new StringJoiner(" ");
            nodes.listing().forEach(node -> text.add(word("node", node)));
            response.with(NODES, ascii(text.toString()));
        }
    }

    /** Returns whether this node had to forward the request, and a published one would not have. */
    private static boolean hasBetterNode(UsedRoute route, PublishedNodes nodes) {
        List<NodeId> able =
                route.needsLeader() ? route.route().leader().stream().toList() : replicas(route);
        return !able.contains(nodes.self())
                && able.stream().anyMatch(node -> nodes.find(node).isPresent());
    }

    private static List<NodeId> replicas(UsedRoute route) {
        return route.route().members().stream()
                .filter(member -> member.role() == Member.Role.STORAGE)
                .map(Member::node)
                .toList();
    }

    /**
     * A bound between partitions may be a key that the client must not know of, so it gets too few
     * bits of its hash to single that out. The keys that share these count for the upper partition.
     */
    private static Optional<String> describe(UsedRoute route, PublishedNodes nodes) {
        PlacementKey to = route.route().range().to();
        long first = rounded(route.route().range().from());
        long last = (to == null ? 1L << Integer.SIZE : rounded(to)) - 1;
        if (first > last) {
            return Optional.empty();
        }
        StringJoiner text = new StringJoiner(" ");
        text.add("key=" + URLEncoder.encode(route.keyName(), UTF_8).replace("+", "%20"));
        text.add("first=" + HexFormat.of().toHexDigits((int) first));
        text.add("last=" + HexFormat.of().toHexDigits((int) last));
        for (NodeId replica : replicas(route)) {
            String role =
                    route.route().leader().equals(Optional.of(replica)) ? "leader" : "follower";
            nodes.find(replica).ifPresent(node -> text.add(word(role, node)));
        }
        return Optional.of(text.toString());
    }

    private static long rounded(PlacementKey bound) {
        return (bound.hash() >>> (Long.SIZE - BOUND_BITS)) << (Integer.SIZE - BOUND_BITS);
    }

    private static String word(String name, ClusterNode node) {
        return name + "=" + node.zone() + "@" + node.clientUrl();
    }
}
