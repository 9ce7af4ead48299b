package dev.stator.tools.load;

import dev.stator.model.AttributeValue;
import dev.stator.model.key.PlacementKey;
import dev.stator.tools.client.ApiConnection;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.RequestSigner;
import dev.stator.tools.client.ResponseParser;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop that sends each request to its key's leader, by the protocol of
 * docs/use/routing.md. Each caller has a connection to every node, and one request in flight. The
 * loop's thread owns all state. A lost connection ends the measurement.
 */
public final class RoutedDriver implements AutoCloseable {
    private static final String KNOWS_ROUTE = "\r\nX-Stator-Routing: changes";
    private static final String WANTS_ROUTE = KNOWS_ROUTE + " route";
    private static final Pattern ROUTE =
            Pattern.compile("first=(\\w+) last=(\\w+) .*leader=[^@]+@(\\S+)");

    private final ClientLoop loop;
    private final List<Endpoint> nodes;
    private final Driver.Settings settings;
    private final List<RequestSigner> signers;
    private final List<Caller> callers = new ArrayList<>();
    private final AnswerCheck check = new AnswerCheck();
    private final CompletableFuture<RequestStats> connected = new CompletableFuture<>();
    private int open;
    private @Nullable Run run;

    private record Route(long last, int leader) {}

    public RoutedDriver(
            ClientLoop loop,
            List<Endpoint> nodes,
            Credentials credentials,
            Driver.Settings settings) {
        this.loop = loop;
        this.nodes = nodes;
        this.settings = settings;
        signers =
                nodes.stream()
                        .map(node ->
                                new RequestSigner(credentials, node.host(), InstantSource.system()))
                        .toList();
    }

    public void connect() throws IOException, InterruptedException, BenchException {
        for (int i = 0; i < settings.connections(); i++) {
            Caller caller = new Caller(i % nodes.size());
            callers.add(caller);
            for (int node = 0; node < nodes.size(); node++) {
                loop.connect(nodes.get(node), nodes.get(node).address(), caller.new Link(node));
            }
        }
        await(connected, 0);
    }

    /** Keeps all callers busy for that time. Each run learns the routes anew. */
    public RequestStats run(RequestSource source, long nanos)
            throws InterruptedException, BenchException {
        Run next = new Run(source, nanos);
        loop.thread()
                .execute(() -> {
                    run = next;
                    callers.forEach(caller -> caller.sendNext(next));
                });
        return await(next.result, nanos);
    }

    private RequestStats await(CompletableFuture<RequestStats> result, long nanos)
            throws InterruptedException, BenchException {
        try {
            return result.get(
                    nanos + TimeUnit.MILLISECONDS.toNanos(settings.timeoutMillis()),
                    TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new BenchException("a node has closed a connection, or does not answer");
        }
    }

    @Override
    public void close() {
        loop.thread().execute(() -> callers.forEach(Caller::close));
    }

    private final class Run {
        private final RequestSource source;
        private final long durationNanos;
        private final long startNanos = System.nanoTime();
        private final RequestStats stats = new RequestStats();
        private final NavigableMap<Long, Route> routes = new TreeMap<>();
        private final CompletableFuture<RequestStats> result = new CompletableFuture<>();
        private int busyCallers = settings.connections();

        Run(RequestSource source, long durationNanos) {
            this.source = source;
            this.durationNanos = durationNanos;
        }

        @Nullable Route routeOf(long key) {
            long hash =
                    PlacementKey.of(new AttributeValue.S(BenchItems.key(key))).hash()
                            >>> Integer.SIZE;
            Map.Entry<Long, Route> below = routes.floorEntry(hash);
            return below == null || below.getValue().last() < hash ? null : below.getValue();
        }

        void learn(String header) {
            Matcher route = ROUTE.matcher(header);
            if (route.find()) {
                long first = Long.parseLong(route.group(1), 16);
                long last = Long.parseLong(route.group(2), 16);
                int leader =
                        nodes.stream()
                                .map(node -> node.uri().toString())
                                .toList()
                                .indexOf(route.group(3));
                routes.subMap(first, true, last, true).clear();
                routes.put(first, new Route(last, leader));
            }
        }
    }

    private final class Caller {
        /** The node that gets the requests which need no leader. */
        private final int ownNode;

        private final @Nullable ApiConnection[] connections = new ApiConnection[nodes.size()];
        private Operation operation = Operation.PUT;
        private long key;
        private long sentNanos;

        Caller(int ownNode) {
            this.ownNode = ownNode;
        }

        void sendNext(Run current) {
            sentNanos = System.nanoTime();
            if (sentNanos - current.startNanos >= current.durationNanos) {
                if (--current.busyCallers == 0) {
                    current.stats.elapsed(sentNanos - current.startNanos);
                    if (current.routes.isEmpty() && needsLeader()) {
                        current.stats.error("NoRoutes");
                    }
                    current.result.complete(current.stats);
                }
                return;
            }
            RequestSource source = current.source;
            source.next();
            operation = source.operation();
            key = source.key();
            Route route = needsLeader() ? current.routeOf(key) : null;
            int node = route == null ? ownNode : route.leader();
            Objects.requireNonNull(connections[node])
                    .send(
                            signers.get(node),
                            operation.apiName(),
                            route == null && needsLeader() ? WANTS_ROUTE : KNOWS_ROUTE,
                            source.body(),
                            source.bodyLength());
        }

        private boolean needsLeader() {
            return operation != Operation.GET_EVENTUAL && operation != Operation.TRANSACT;
        }

        void close() {
            for (ApiConnection connection : connections) {
                if (connection != null) {
                    connection.close();
                }
            }
        }

        private final class Link implements ApiConnection.ConnectionListener {
            private final int node;

            Link(int node) {
                this.node = node;
            }

            @Override
            public void idle(ApiConnection connection) {
                if (run != null) {
                    sendNext(run);
                    return;
                }
                connections[node] = connection;
                if (++open == settings.connections() * nodes.size()) {
                    connected.complete(new RequestStats());
                }
            }

            @Override
            public void answered(ApiConnection connection, ResponseParser answer) {
                Run current = Objects.requireNonNull(run);
                String error = check.errorOf(operation, key, answer);
                if (error == null) {
                    current.stats.success(operation, System.nanoTime() - sentNanos);
                } else {
                    current.stats.error(error);
                }
                String route = answer.route();
                if (route != null) {
                    current.learn(route);
                }
            }

            @Override
            public void failed(ApiConnection connection, String errorType) {
                closed(connection);
            }

            @Override
            public void closed(ApiConnection connection) {
                (run == null ? connected : run.result)
                        .completeExceptionally(new IOException("closed"));
            }
        }
    }
}
