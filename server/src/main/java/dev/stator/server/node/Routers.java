package dev.stator.server.node;

import dev.stator.core.operations.api.ApiResponse;
import dev.stator.core.operations.api.ListTablesRequest;
import dev.stator.core.operations.api.Operation;
import dev.stator.core.routing.Caller;
import dev.stator.core.routing.Router;
import dev.stator.core.routing.RouterPlace;
import dev.stator.core.wire.Address;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.ClusterNode;
import dev.stator.core.wire.Envelope;
import dev.stator.model.error.ApiError;
import dev.stator.replication.NodeId;
import dev.stator.server.auth.CallerIdentity;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.SeedConfig;
import dev.stator.server.http.ApiCall;
import dev.stator.server.http.ApiHandler;
import dev.stator.server.runtime.RouterClocks;
import dev.stator.server.runtime.RouterRunner;
import dev.stator.server.seed.Seed;
import dev.stator.server.seed.SeedException;
import dev.stator.server.transport.Transport;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The request routers of this process: one for each event loop of HTTP. */
final class Routers implements ApiHandler, LocalTransport.RouterSide {
    private static final Logger LOG = LoggerFactory.getLogger(Routers.class);

    /** The instance of the router that asks whether there is somebody to ask. */
    private static final int PROBE = -1;

    private static final int SEED = -2;

    /** It speaks to other nodes, unlike the two above: messages name no negative instance. */
    private static final int OPERATORS = Integer.MAX_VALUE;

    private final NodeId node;
    private volatile List<ClusterNode> cluster;
    private final ClientAccess access;
    private final boolean inOneProcess;
    private final Transport transport;
    private final Supplier<RouterClocks> clocks;

    /** Changes of tables that MemDS nodes of this process have learnt of. */
    private final AtomicLong tableChanges = new AtomicLong();

    private final Map<Integer, RouterRunner> byInstance = new ConcurrentHashMap<>();

    /**
     * @param node whose zone the routers are in
     * @param access tells for which region the cluster stands
     * @param inOneProcess whether all nodes of the cluster are in this process
     * @param clocks gives those of each router
     */
    Routers(
            NodeId node,
            List<ClusterNode> cluster,
            ClientAccess access,
            boolean inOneProcess,
            Transport transport,
            Supplier<RouterClocks> clocks) {
        this.node = node;
        this.cluster = cluster;
        this.access = access;
        this.inOneProcess = inOneProcess;
        this.transport = transport;
        this.clocks = clocks;
    }

    /** The cluster has these nodes from now on; from any thread. */
    synchronized void know(List<ClusterNode> nodes) {
        cluster = nodes;
        byInstance.values().forEach(router -> router.know(nodes));
    }

    /**
     * Asks the control plane; from any thread.
     *
     * @param loop on which a router does it
     */
    void administer(EventLoop loop, AdminRequest request, Consumer<AdminResponse> then) {
        router(OPERATORS, loop).administer(request, then);
    }

    /** A MemDS node of this process has learnt of a change of a table; from any thread. */
    void tablesChanged() {
        tableChanges.incrementAndGet();
    }

    @Override
    public void handle(ApiCall call) {
        RouterRunner router = router(call.eventLoopIndex(), call.eventLoop());
        router.run(
                call.request(),
                new Caller(call.caller().accountId(), access.regionFor(call.caller().region())),
                call);
    }

    @Override
    public boolean refuses(Operation operation, int eventLoopIndex) {
        RouterRunner router = byInstance.get(eventLoopIndex);
        return router != null && router.refuses(operation);
    }

    /** Tells whether the router of a call can ask a MemDS node. */
    void askMemDs(ApiCall call, Consumer<Boolean> then) {
        router(call.eventLoopIndex(), call.eventLoop()).askMemDs(then);
    }

    private RouterRunner router(int instance, EventLoop loop) {
        RouterRunner known = byInstance.get(instance);
        return known != null ? known : create(instance, loop);
    }

    /** Not beside a change of the nodes: that is told to the routers that there are. */
    private synchronized RouterRunner create(int instance, EventLoop loop) {
        RouterPlace place =
                new RouterPlace(
                        new Address(node, Address.Role.ROUTER, instance),
                        cluster,
                        access.regionName(),
                        inOneProcess,
                        tableChanges::get);
        return byInstance.computeIfAbsent(
                instance, _ -> new RouterRunner(place, transport, loop, clocks.get()));
    }

    /**
     * Asks for a list of tables until there is one: then the system group has a leader and the
     * control plane has read its tables. The router bounds each attempt.
     */
    void awaitReadiness() throws InterruptedException {
        DefaultEventLoop loop = new DefaultEventLoop();
        try {
            RouterRunner probe = router(PROBE, loop);
            while (!ask(probe, loop)) {
                LOG.warn(
                        "still starting: the metadata of the cluster has no leader yet, for which two of"
                                + " three nodes need their copies of it");
            }
        } finally {
            byInstance.remove(PROBE);
            loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean ask(RouterRunner probe, EventLoop loop) throws InterruptedException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        Router.Requester requester =
                new Router.Requester() {
                    @Override
                    public void answer(ApiResponse response) {
                        answered.complete(true);
                    }

                    @Override
                    public void fail(ApiError error) {
                        answered.complete(false);
                    }
                };
        loop.execute(() ->
                probe.run(
                        new ListTablesRequest(Optional.empty(), 1),
                        new Caller(CallerIdentity.ANY_ACCOUNT_ID, ClientAccess.DEFAULT_REGION),
                        requester));
        try {
            return answered.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Fills the cluster from a directory, by a router of its own. */
    void seed(SeedConfig seed, @Nullable Path notes, String accountId)
            throws IOException, InterruptedException, SeedException {
        DefaultEventLoop loop = new DefaultEventLoop();
        try {
            RouterRunner router = router(SEED, loop);
            new Seed(
                            seed,
                            new LocalRouter(
                                    router, loop, new Caller(accountId, access.regionName())),
                            notes)
                    .load();
        } finally {
            byInstance.remove(SEED);
            loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    /** A message for one of them; from any thread. */
    @Override
    public void deliver(Envelope envelope) {
        RouterRunner router = byInstance.get(envelope.to().instance());
        if (router != null && envelope.message().isFor(Address.Role.ROUTER)) {
            router.deliver(envelope);
        }
    }

    /** A message of one of them will certainly not arrive; from any thread. */
    @Override
    public void undelivered(Envelope envelope) {
        RouterRunner router = byInstance.get(envelope.from().instance());
        if (envelope.from().role() == Address.Role.ROUTER && router != null) {
            router.undelivered(envelope);
        }
    }

    /** The connection to a node was lost; from any thread. */
    @Override
    public void disconnected(NodeId lost) {
        byInstance.values().forEach(router -> router.disconnected(lost));
    }
}
