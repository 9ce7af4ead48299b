package dev.stator.server.endpoint;

import dev.stator.model.admin.ControlCall.ListRemarks;
import dev.stator.model.admin.ControlCall.Remarks;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.PolicyMistake;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Recipients;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.replication.NodeId;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Identities;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.heap.HeapGuard;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.endpoint.http.PublishedNodes;
import dev.stator.server.endpoint.json.PolicyReader;
import dev.stator.server.endpoint.json.PolicyWarnings;
import dev.stator.server.network.transport.Transport;
import dev.stator.server.roles.buckets.Buckets;
import dev.stator.server.roles.node.LocalTransport;
import dev.stator.server.roles.runtime.IndexProgress;
import dev.stator.server.roles.runtime.LocalRequester;
import dev.stator.server.roles.runtime.ProcessMeter;
import dev.stator.server.roles.runtime.RouterClocks;
import dev.stator.server.roles.runtime.RouterRunner;
import dev.stator.server.roles.triggers.EventFilter;
import dev.stator.server.roles.triggers.FunctionCatalog;
import dev.stator.server.security.signature.CallerIdentity;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The request routers of this process: one for each event loop of HTTP. */
public final class Routers implements ApiHandler, LocalTransport.RouterSide {
    private static final Logger LOG = LoggerFactory.getLogger(Routers.class);

    /** The instance number of the router that probes whether the cluster is ready. */
    private static final int PROBE = -1;

    private static final int SEED = -2;

    /**
     * The router for the control plane. Its messages cross the network, where an instance cannot be
     * negative.
     */
    private static final int OPERATORS = Integer.MAX_VALUE;

    private static final int TRIGGERS = OPERATORS - 1;
    private static final int LINK = OPERATORS - 2;

    private final NodeId node;
    private volatile List<ClusterNode> cluster;
    private volatile Predicate<NodeId> isUnresponsive = _ -> false;
    private volatile PublishedNodes published;
    private volatile Supplier<NodeSpeeds> speeds = () -> NodeSpeeds.ALL_FAST;
    private final ClientAccess access;
    private final boolean inOneProcess;
    private final Transport transport;
    private final Supplier<RouterClocks> clocks;
    private final Supplier<Throttling> throttling;
    private final IntSupplier featureLevel;

    /** Counts the changes of tables that the MemDS nodes of this process have received. */
    private final AtomicLong tableChanges = new AtomicLong();

    private final Map<Integer, RouterRunner> byInstance = new ConcurrentHashMap<>();
    private final ProcessMeter meter;
    private volatile RouterLimits limits;
    private final PolicyWarnings warnings = new PolicyWarnings();
    private volatile Supplier<Identities> identities;
    private final StoredPolicies policies;
    private volatile TriggerRules triggerRules = TriggerRules.NO_FUNCTIONS;
    private volatile Optional<HeapGuard> heap = Optional.empty();
    private volatile Function<Executor, RemoteRegions> link = _ -> RemoteRegions.NONE;

    /**
     * @param node the node whose zone the routers are in
     * @param access supplies the cluster's region
     * @param inOneProcess whether all nodes of the cluster are in this process
     * @param clocks supplies the clocks of each router
     */
    public Routers(
            NodeId node,
            List<ClusterNode> cluster,
            ClientAccess access,
            boolean inOneProcess,
            Transport transport,
            Supplier<RouterClocks> clocks,
            Supplier<Throttling> throttling,
            IntSupplier featureLevel,
            MemoryBudget memory) {
        this.node = node;
        this.cluster = cluster;
        this.published = published(node, cluster);
        this.access = access;
        this.identities = access::identities;
        this.policies = new StoredPolicies(() -> identities.get());
        this.inOneProcess = inOneProcess;
        // A read that left the leader for being slow could miss its client's own write.
        this.limits =
                RouterLimits.DEFAULT.withLongerReads(
                        inOneProcess ? IndexProgress.WAIT_MILLIS_MAX : 0);
        this.transport = transport;
        this.clocks = clocks;
        this.throttling = throttling;
        this.featureLevel = featureLevel;
        this.meter = new ProcessMeter(byInstance.values(), memory.tableHistoryBytes());
    }

    /**
     * Makes the functions and buckets available to event source mappings. Must be called before the
     * first request.
     *
     * @param changed is run, by any thread, when a router has written a mapping
     */
    public void enableTriggers(
            FunctionCatalog functions, Optional<Buckets> buckets, Runnable changed) {
        triggerRules =
                new TriggerRules(
                        functions::concurrency,
                        (account, name) ->
                                buckets.filter(it -> it.allows(account, name)).isPresent(),
                        functions::queuesOf,
                        EventFilter::problemOf,
                        changed);
    }

    /**
     * Lets requests call other regions. Must be called before the first request.
     *
     * @param remoteRegions returns the remote regions, given the executor that is to receive their
     *     answers
     */
    public void useRemoteRegions(Function<Executor, RemoteRegions> remoteRegions) {
        link = remoteRegions;
    }

    /** Has data refused that would not fit. Must be called before the first request. */
    public void guard(HeapGuard guard) {
        heap = Optional.of(guard);
    }

    /** Reports that tables have been deleted without a client's DeleteTable. */
    public void onTablesDeleted() {
        heap.ifPresent(HeapGuard::onFreed);
    }

    /** Returns whether nothing may be added. It may stop the process for a while. */
    public boolean isMemoryFull() {
        return heap.filter(HeapGuard::isFull).isPresent();
    }

    private Optional<ApiError> refusalOf(ApiRequest request) {
        return heap.isEmpty() ? Optional.empty() : heap.get().refusalOf(request);
    }

    /** Follows the reloads of the credentials. Any thread may call it. */
    public void follow(AccessKeys keys) {
        identities = keys::identities;
    }

    /**
     * Returns the mistakes in the policies of tables and streams. To be called about once a second.
     *
     * @param loop as for {@link #administer}
     */
    public List<Condition> checkPolicies(EventLoop loop) {
        return policies.poll((request, then) -> administer(loop, request, then));
    }

    /** Sets the longest round trip between two zones. To be called before the first request. */
    public Routers withRoundTrip(int roundTripMillis) {
        limits = RouterLimits.across(roundTripMillis);
        return this;
    }

    @Override
    public long roundTripNanos() {
        return limits.roundTripNanos();
    }

    public ProcessMeter meter() {
        return meter;
    }

    private PublishedNodes published(NodeId self, List<ClusterNode> nodes) {
        return new PublishedNodes(self, nodes, other -> isUnresponsive.test(other));
    }

    /**
     * Has reads that any replica may serve go to slow nodes last. Call it before the first request.
     */
    public void avoidSlowNodes(Supplier<NodeSpeeds> known) {
        speeds = known;
    }

    /** Keeps the nodes that do not answer out of the routes that clients get. */
    public void hideFromClients(Predicate<NodeId> unresponsive) {
        isUnresponsive = unresponsive;
    }

    /** Passes a new list of nodes to all routers. Any thread may call it. */
    public synchronized void setNodes(List<ClusterNode> nodes) {
        cluster = nodes;
        published = published(node, nodes);
        byInstance.values().forEach(router -> router.setNodes(nodes));
    }

    /**
     * Sends a request to the control plane. Any thread may call it.
     *
     * @param loop runs the router, if this call has to create it
     */
    public void administer(EventLoop loop, AdminRequest request, Consumer<AdminResponse> then) {
        router(OPERATORS, loop).administer(request, then);
    }

    /**
     * Returns the port through which the loaders of jobs write.
     *
     * @param loop runs the router, if a load has to create it
     */
    public LoadPort loads(EventLoop loop) {
        return (table, rows, then) -> {
            if (isMemoryFull()) {
                then.accept(new LoadPort.Rejected(HeapGuard.ADVICE));
            } else {
                router(OPERATORS, loop).load(table, rows, then);
            }
        };
    }

    /**
     * Returns, for each region, the port through which triggers read streams and keep their state.
     *
     * @param loop runs the router and gets the answers. Only it may use the port
     */
    public Function<String, RequestPort> triggerPorts(EventLoop loop) {
        return portsOf(TRIGGERS, loop);
    }

    /** Returns ports like those of {@link #triggerPorts}, for the replicator and its link. */
    public Function<String, RequestPort> linkPorts(EventLoop loop) {
        return portsOf(LINK, loop);
    }

    private Function<String, RequestPort> portsOf(int instance, EventLoop loop) {
        Consumer<Runnable> later =
                task -> {
                    if (!loop.isShuttingDown()) {
                        loop.execute(task);
                    }
                };
        return region ->
                (accountId, request, answered, failed) ->
                        router(instance, loop)
                                .run(
                                        request,
                                        new Caller(accountId, Caller.INTERNAL_KEY, region),
                                        new LocalRequester(
                                                response ->
                                                        later.accept(
                                                                () -> answered.accept(response)),
                                                error -> later.accept(() -> failed.accept(error))));
    }

    /**
     * Notifies the routers that a MemDS node of this process has a changed table. Any thread may
     * call it.
     */
    public void tablesChanged() {
        tableChanges.incrementAndGet();
    }

    @Override
    public void handle(ApiCall call) {
        Optional<ApiError> refusal = refusalOf(call.request());
        if (refusal.isPresent() && !call.isDryRun()) {
            call.fail(refusal.get());
            return;
        }
        call.offerRoutes(published);
        RouterRunner router = router(call.eventLoopIndex(), call.eventLoop());
        router.run(call.requestToRun(), callerOf(call, access), requesterOf(call));
    }

    /**
     * Returns the receiver of a call's answer. For ListRemarks, it adds the warnings about this
     * process's credentials and policies to those of the control plane.
     */
    private Router.Requester requesterOf(ApiCall call) {
        if (!(call.request() instanceof OperatorRequest(var _, ListRemarks list))
                || call.isDryRun()) {
            return call;
        }
        return call.mapAnswer(response -> {
            List<String> all = new ArrayList<>(identities.get().warningLines());
            policies.mistakes().stream()
                    .limit(AccessKeys.ALARMS_MAX)
                    .map(PolicyMistake::line)
                    .forEach(all::add);
            if (response instanceof OperatorResponse(var _, Remarks(List<String> reported))) {
                all.addAll(reported);
            }
            return new OperatorResponse<>(list, new Remarks(all));
        });
    }

    private Policy readPolicy(String name, String json) {
        Policy policy = PolicyReader.parse(name, Policy.Kind.RESOURCE, json);
        warnings.log(name, identities.get().warningsOf(policy));
        return policy;
    }

    /**
     * Runs a readiness probe. A failure fails the call. A success runs the callback, and leaves the
     * call unanswered.
     */
    public void probe(ApiCall call, Runnable onReady) {
        router(call.eventLoopIndex(), call.eventLoop())
                .run(
                        call.request(),
                        callerOf(call, access),
                        new LocalRequester(_ -> call.eventLoop().execute(onReady), call::fail));
    }

    /** Returns who has signed a request, as the router's authorizer sees it. */
    public static Caller callerOf(ApiCall call, ClientAccess access) {
        CallerIdentity signer = call.caller();
        return new Caller(
                signer.accountId(),
                signer.accessKeyId(),
                access.regionFor(signer.region()),
                signer.declared(),
                call.connection());
    }

    /** Reports to the callback whether the call's router can reach a MemDS node. */
    public void probeMemDs(ApiCall call, Consumer<Boolean> then) {
        router(call.eventLoopIndex(), call.eventLoop()).probeMemDs(then);
    }

    private RouterRunner router(int instance, EventLoop loop) {
        RouterRunner known = byInstance.get(instance);
        return known != null ? known : create(instance, loop);
    }

    /**
     * Creates a router. It is synchronized with {@link #setNodes}, so that no router misses a list
     * of nodes.
     */
    private synchronized RouterRunner create(int instance, EventLoop loop) {
        RouterEnvironment environment =
                new RouterEnvironment(
                        new Address(node, Address.Role.ROUTER, instance),
                        cluster,
                        access.regionName(),
                        inOneProcess,
                        tableChanges::get,
                        instance == SEED ? () -> Throttling.UNAVAILABLE : throttling,
                        featureLevel,
                        speeds);
        return byInstance.computeIfAbsent(
                instance,
                _ ->
                        new RouterRunner(
                                        environment,
                                        limits,
                                        new Authorizer(
                                                key -> identities.get().onlyLogs(key),
                                                this::readPolicy,
                                                access.region().isEmpty(),
                                                policies),
                                        transport,
                                        loop,
                                        clocks.get(),
                                        instance == SEED ? _ -> {} : meter::add)
                                .using(triggerRules, link));
    }

    /**
     * Retries ListTables until it succeeds: then the system group has a leader and the control
     * plane has read its tables. The router bounds each attempt.
     */
    public void awaitReadiness() throws InterruptedException {
        DefaultEventLoop loop = new DefaultEventLoop();
        try {
            RouterRunner probe = router(PROBE, loop);
            while (!probeOnce(probe, loop)) {
                LOG.warn(
                        "still starting: the metadata of the cluster has no leader yet, for which two of"
                                + " three nodes need their copies of it");
            }
        } finally {
            byInstance.remove(PROBE);
            loop.shutdownGracefully(0, 0, TimeUnit.MILLISECONDS);
        }
    }

    private static boolean probeOnce(RouterRunner probe, EventLoop loop)
            throws InterruptedException {
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        Router.Requester requester =
                new LocalRequester(_ -> answered.complete(true), _ -> answered.complete(false));
        loop.execute(() ->
                probe.run(
                        new ListTablesRequest(Optional.empty(), 1),
                        new Caller(
                                CallerIdentity.ANY_ACCOUNT_ID,
                                Caller.INTERNAL_KEY,
                                ClientAccess.DEFAULT_REGION),
                        requester));
        try {
            return answered.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Returns a router for the seed and for the calls of tests. It is not throttled or counted.
     *
     * @param loop runs the router, if this call has to create it. It must always be the same
     */
    public LocalRouter local(String accountId, EventLoop loop) {
        Caller caller = new Caller(accountId, Caller.INTERNAL_KEY, access.regionName());
        return new LocalRouter(router(SEED, loop), loop, caller, this::refusalOf);
    }

    public TriggerRules triggerRules() {
        return triggerRules;
    }

    /** Delivers a message to its router. Any thread may call it. */
    @Override
    public void deliver(Envelope envelope) {
        RouterRunner router = byInstance.get(envelope.to().instance());
        if (router != null && Recipients.isFor(envelope.message(), Address.Role.ROUTER)) {
            router.deliver(envelope);
        }
    }

    /** Notifies a router that its message will certainly not arrive. Any thread may call it. */
    @Override
    public void undelivered(Envelope envelope) {
        RouterRunner router = byInstance.get(envelope.from().instance());
        if (envelope.from().role() == Address.Role.ROUTER && router != null) {
            router.undelivered(envelope);
        }
    }

    /** Notifies all routers that the connection to a node was lost. Any thread may call it. */
    @Override
    public void disconnected(NodeId lost) {
        byInstance.values().forEach(router -> router.disconnected(lost));
    }

    /** Ends the calls to a node that are at least this old. Any thread may call it. */
    public void abandonCalls(NodeId node, long ageNanos) {
        byInstance.values().forEach(router -> router.giveUp(node, ageNanos));
    }
}
