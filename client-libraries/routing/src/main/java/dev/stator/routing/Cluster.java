package dev.stator.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.routing.Routes.Route;
import java.net.URI;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one client knows of a cluster. It chooses the node of each attempt. Any thread may use it.
 *
 * <p>A published address may lead to another cluster, or to any other server. So requests name the
 * cluster, and a response counts only if it names the same. The endpoints that the application has
 * given say which cluster it means: at first, and after that cluster has been silent for a minute.
 */
final class Cluster {
    static final long LISTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** While a node has failed, the list of nodes is asked for this often. */
    static final long LISTING_NANOS_AFTER_FAILURE = TimeUnit.MILLISECONDS.toNanos(250);

    static final long ROUTE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A route that lacks the own zone may be from a time when its node there was down. */
    static final long FAR_ROUTE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A node that no response has named for this long is the last resort, until the next list. */
    static final long UNNAMED_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /**
     * The published addresses may all be out of this client's reach, and more than its attempts.
     */
    private static final int ATTEMPT_AT_ENDPOINT = 3;

    private static final int NODES_MAX = 1_000;
    private static final int MISDIRECTED = 421;
    private static final int SERVER_ERROR = 500;
    private static final System.Logger LOG = System.getLogger(LeaderRouting.class.getName());

    private final String zone;
    private final List<URI> endpoints;
    private final LongSupplier clock;
    private final Map<URI, Node> nodes = new HashMap<>();
    private Routes routes = new Routes();

    /** Empty until a node has answered. */
    private String id = "";

    /**
     * Whether an attempt has begun since the cluster last answered. An idle client asks nothing.
     */
    private boolean isAwaited;

    private long awaitedSinceNanos;

    private @Nullable URI home;
    private long listingDueNanos;

    /**
     * @param home the client's endpoint; null to take that of its first request
     * @param endpoints those that the application has given beside it
     */
    Cluster(String zone, @Nullable URI home, List<URI> endpoints, LongSupplier clock) {
        this.zone = zone;
        this.home = home;
        this.endpoints = endpoints;
        this.clock = clock;
        listingDueNanos = clock.getAsLong();
    }

    /**
     * Begins an attempt.
     *
     * @param endpoint where the SDK would send the request
     * @param before the attempt of the same call that has failed, if any
     */
    synchronized Attempt begin(URI endpoint, @Nullable Target target, @Nullable Attempt before) {
        if (before != null) {
            before.end();
        }
        home = home == null ? endpoint : home;
        if (!home.equals(endpoint)) {
            // The request has an endpoint of its own, which may be another cluster's.
            return new Attempt(new Node(endpoint), null, "changes", "", false);
        }
        long nowNanos = clock.getAsLong();
        if (!isAwaited) {
            isAwaited = true;
            awaitedSinceNanos = nowNanos;
        }
        Node failed = before == null ? null : before.node;
        Route route = target == null ? null : routes.find(target);
        Predicate<Node> usable = usable(failed, nowNanos);
        Node best = route == null ? null : best(route, target, usable);
        int number = before == null ? 1 : before.number + 1;
        if (number == ATTEMPT_AT_ENDPOINT) {
            Node own = nodes.computeIfAbsent(endpoint, Node::new);
            boolean isKnownDead =
                    own.wasNamed(UNNAMED_NANOS_MAX, nowNanos) && own.hasFailed(nowNanos);
            best = isKnownDead || own.equals(failed) ? best : own;
        }
        Node published = best != null ? best : nearest(nodes.values(), usable);
        Node node = published != null ? published : lastResort(endpoint, failed, nowNanos);
        node.onAttempt(nowNanos);

        String wanted = "changes";
        if (target != null && (route == null || isOld(route, nowNanos))) {
            wanted += " route";
        }
        if (nowNanos - listingDueNanos >= 0) {
            wanted += " nodes";
        }
        String expected = isGiven(node) && !isHeard(nowNanos) ? "" : id;
        Attempt attempt = new Attempt(node, target, wanted, expected, true);
        attempt.number = number;
        attempt.refuser =
                before != null && before.isServerError && !node.equals(failed) ? failed : null;
        return attempt;
    }

    private boolean isGiven(Node node) {
        return node.address().equals(home) || endpoints.contains(node.address());
    }

    /** Returns whether the cluster is known, and has not left attempts unanswered for a minute. */
    private boolean isHeard(long nowNanos) {
        return !id.isEmpty() && !(isAwaited && nowNanos - awaitedSinceNanos > UNNAMED_NANOS_MAX);
    }

    private boolean isOld(Route route, long nowNanos) {
        long ageNanos = nowNanos - route.learntAtNanos();
        return ageNanos >= ROUTE_NANOS
                || (ageNanos >= FAR_ROUTE_NANOS
                        && !zone.isEmpty()
                        && route.replicas().stream().noneMatch(node -> node.isIn(zone)));
    }

    /** A retry leaves the zone of the node that has failed it, since a zone may fail as a whole. */
    private static Predicate<Node> usable(@Nullable Node failed, long nowNanos) {
        return node ->
                node.wasNamed(UNNAMED_NANOS_MAX, nowNanos)
                        && (failed == null || !node.sharesZoneWith(failed))
                        && node.isUsable(nowNanos);
    }

    private @Nullable Node best(Route route, @Nullable Target target, Predicate<Node> usable) {
        if (target != null && !target.needsLeader()) {
            return nearest(route.replicas(), usable);
        }
        return route.leader() != null && usable.test(route.leader()) ? route.leader() : null;
    }

    /** Returns a random one of the usable nodes, from the own zone if that has any. */
    private @Nullable Node nearest(Collection<Node> candidates, Predicate<Node> usable) {
        List<Node> near = new ArrayList<>();
        List<Node> far = new ArrayList<>();
        for (Node node : candidates) {
            if (usable.test(node)) {
                (node.isIn(zone) ? near : far).add(node);
            }
        }
        List<Node> chosen = near.isEmpty() ? far : near;
        return chosen.isEmpty()
                ? null
                : chosen.get(ThreadLocalRandom.current().nextInt(chosen.size()));
    }

    /**
     * Returns an endpoint or another node that has not failed, or else the one that has failed
     * longest ago.
     */
    private Node lastResort(URI endpoint, @Nullable Node avoided, long nowNanos) {
        List<Node> known = new ArrayList<>(List.of(nodes.computeIfAbsent(endpoint, Node::new)));
        endpoints.stream()
                .filter(this::mayCall)
                .forEach(address -> known.add(nodes.computeIfAbsent(address, Node::new)));
        nodes.values().stream()
                .filter(node -> node.wasNamed(Long.MAX_VALUE, nowNanos))
                .forEach(known::add);
        return known.stream()
                .filter(node -> !node.hasFailed(nowNanos))
                .min(Comparator.comparing(node -> node.equals(avoided)))
                .or(() ->
                        known.stream()
                                .max(Comparator.comparingLong(node -> node.restedNanos(nowNanos))))
                .orElseThrow();
    }

    /** Returns the nodes that the words of a header with this name give. */
    private List<Node> named(String header, String name, long nowNanos) {
        List<Node> named = new ArrayList<>();
        for (String value : values(header, name)) {
            int at = value.indexOf('@');
            URI address = Node.address(value.substring(at + 1)).filter(this::mayCall).orElse(null);
            if (at > 0
                    && address != null
                    && (nodes.size() < NODES_MAX || nodes.containsKey(address))) {
                Node node = nodes.computeIfAbsent(address, Node::new);
                node.onNamed(value.substring(0, at), nowNanos);
                named.add(node);
            }
        }
        return named;
    }

    /** A client that was given TLS never goes without. */
    private boolean mayCall(URI address) {
        return address.getScheme().equals("https")
                || (home != null && home.getScheme().equals("http"));
    }

    private static List<String> values(String header, String name) {
        List<String> values = new ArrayList<>();
        for (String word : header.split(" ", -1)) {
            if (word.startsWith(name + "=")) {
                values.add(word.substring(name.length() + 1));
            }
        }
        return values;
    }

    private void learnRoute(String source, String header, long nowNanos) {
        String key = String.join(" ", values(header, "key"));
        String first = String.join(" ", values(header, "first"));
        String last = String.join(" ", values(header, "last"));
        if (!key.matches("([^ %]|%\\p{XDigit}{2})++")
                || !(first + "-" + last).matches("[0-9a-f]{8}-[0-9a-f]{8}")
                || first.compareTo(last) > 0) {
            return; // Without the route, requests only take longer.
        }
        List<Node> replicas = named(header, "leader", nowNanos);
        Node leader = replicas.isEmpty() ? null : replicas.get(0);
        replicas.addAll(named(header, "follower", nowNanos));
        Route route =
                new Route(
                        Long.parseLong(first, 16),
                        Long.parseLong(last, 16),
                        leader,
                        List.copyOf(replicas),
                        nowNanos);
        routes.add(source, URLDecoder.decode(key, UTF_8), route);
    }

    private void learnNodes(String header, long nowNanos) {
        named(header, "node", nowNanos);

        nodes.values()
                .removeIf(node -> !node.wasNamed(UNNAMED_NANOS_MAX, nowNanos) && !isGiven(node));
        boolean hasFailure =
                nodes.values().stream()
                        .anyMatch(node ->
                                node.wasNamed(UNNAMED_NANOS_MAX, nowNanos)
                                        && node.hasFailed(nowNanos));
        listingDueNanos = nowNanos + (hasFailure ? LISTING_NANOS_AFTER_FAILURE : LISTING_NANOS);
    }

    /** Forgets the nodes and routes of the cluster before. */
    private void changeTo(String otherId) {
        if (!id.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "The endpoint now leads to cluster {0}, and no longer to {1}",
                    otherId,
                    id);
            nodes.clear();
            routes = new Routes();
            listingDueNanos = clock.getAsLong();
        }
        id = otherId;
    }

    /** One try of a call at one node. */
    final class Attempt {
        private final Node node;
        private final @Nullable Target target;
        private final String wanted;
        private final String expected;
        private final boolean isOfCluster;
        private int number = 1;
        private boolean hasEnded;
        private boolean isServerError;

        /** The other node that has answered the attempt before with a server error. */
        private @Nullable Node refuser;

        private Attempt(
                Node node,
                @Nullable Target target,
                String wanted,
                String expected,
                boolean isOfCluster) {
            this.node = node;
            this.target = target;
            this.wanted = wanted;
            this.expected = expected;
            this.isOfCluster = isOfCluster;
        }

        URI address() {
            return node.address();
        }

        /** Returns the value of the header X-Stator-Routing. */
        String wanted() {
            return wanted;
        }

        /** Returns the value of the header X-Stator-Cluster; empty if any server may answer. */
        String expected() {
            return expected;
        }

        /**
         * Takes the headers X-Stator-Cluster, X-Stator-Route and X-Stator-Nodes, or empty texts in
         * their place. Returns false if the response is not from the expected cluster.
         */
        boolean onResponse(int status, String cluster, String route, String listing) {
            synchronized (Cluster.this) {
                long nowNanos = clock.getAsLong();
                if (isStranger(status, cluster, nowNanos)) {
                    end();
                    return false;
                }
                hasEnded = true;
                isServerError = status >= SERVER_ERROR;
                node.onResponse(isServerError);
                if (refuser != null && !isServerError) {
                    refuser.onFailure(nowNanos);
                    listingDueNanos = nowNanos;
                }
                if (isOfCluster && !cluster.isEmpty()) {
                    learn(status, cluster, route, listing, nowNanos);
                } else if (isOfCluster && status == 200 && wanted.contains("nodes")) {
                    learnNodes("", nowNanos);
                }
                return true;
            }
        }

        /**
         * An endpoint that was never published may lead to a node of an earlier release, which
         * names no cluster.
         */
        private boolean isStranger(int status, String cluster, long nowNanos) {
            boolean mayNameNone =
                    isGiven(node)
                            && !node.wasNamed(Long.MAX_VALUE, nowNanos)
                            && status != MISDIRECTED;
            // Another attempt may have found the cluster since this one began.
            String required =
                    expected.isEmpty() && isOfCluster && isHeard(nowNanos) ? id : expected;
            return !required.isEmpty()
                    && !required.equals(cluster)
                    && !(cluster.isEmpty() && mayNameNone);
        }

        private void learn(
                int status, String cluster, String route, String listing, long nowNanos) {
            if (!cluster.equals(id)) {
                if (status != 200
                        || !expected.isEmpty()
                        || isHeard(nowNanos)
                        || !cluster.matches("[\\w-]{1,100}")) {
                    return;
                }
                changeTo(cluster);
            }
            isAwaited = false;
            if (target != null && !route.isEmpty()) {
                learnRoute(target.source(), route, nowNanos);
            }
            if (status == 200 && wanted.contains("nodes")) {
                learnNodes(listing, nowNanos);
            }
        }

        /** Ends the attempt. If its cluster has not answered it, its node has failed. */
        void end() {
            synchronized (Cluster.this) {
                if (!hasEnded) {
                    hasEnded = true;
                    long nowNanos = clock.getAsLong();
                    node.onFailure(nowNanos);
                    listingDueNanos = nowNanos;
                }
            }
        }
    }
}
