package dev.stator.router.routing;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage.FindGroup;
import dev.stator.protocol.messages.MetadataMessage.FindPartition;
import dev.stator.protocol.messages.MetadataMessage.FindTable;
import dev.stator.protocol.messages.MetadataMessage.GroupFound;
import dev.stator.protocol.messages.MetadataMessage.PartitionFound;
import dev.stator.protocol.messages.MetadataMessage.TableFound;
import dev.stator.protocol.messages.TokenMessage.AskTokens;
import dev.stator.protocol.messages.TokenMessage.GrantTokens;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.metering.MeterReading;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.transactions.Transactions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request router. It runs the operations of clients' requests, and sends their calls to replicas,
 * MemDS and auto-admin. Its only state is caches and the requests in flight.
 *
 * <p>Each event loop has one router, which its thread owns. Events arrive as method calls. Effects
 * leave through the {@link Requester}s and the message sender, which are called within the event
 * and must not call back. All times in nanoseconds come from one monotonic clock.
 *
 * <p>Messages are buffered over several events until {@link #flush}, because waking their receiver
 * costs more than creating them.
 *
 * <p>An exception from an event indicates a bug. It fails the request whose step threw it, and the
 * other requests continue with the next event.
 */
public final class Router {
    /** The sender of a request. It receives exactly one answer or error. */
    public interface Requester extends CallOwner {
        void answer(ApiResponse response);

        void fail(ApiError error);

        /**
         * Reports that the request uses a table of its account that is not known to be missing. It
         * may be reported twice.
         *
         * @param found null if the look-up has failed
         */
        void uses(String tableName, @Nullable TableDescriptor found);

        /**
         * Reserves memory for data of the answer, until the request ends.
         *
         * @return false if not enough is free; the data is then dropped
         */
        boolean reserve(long bytes);

        /** Whether the router was refusing requests for their waiting time when this one began. */
        boolean meetsOverload();

        /**
         * Reports the decision on one of the request's access checks. It may be skipped if neither
         * the key nor the resource has a policy.
         *
         * @param isEnforced false for a denial after which the request continues
         */
        void decided(AccessRequest request, Decision decision, boolean isEnforced);

        /**
         * Whether the request stops when all its access checks are decided. It then fails with the
         * first denial, with an error of its own, or with {@link Router#DRY_RUN_ENDED}.
         */
        boolean isDryRun();

        /** Returns who learns the route of a request for one partition key, before its answer. */
        @Nullable Consumer<UsedRoute> routeListener();
    }

    public static final ApiError DRY_RUN_ENDED = RouterErrors.DRY_RUN_ENDED;

    private RouterEnvironment environment;
    private final RouterLimits limits;
    private final PolicyCache policies;
    private final Consumer<Envelope> sender;
    private final RouterCore core;
    private final RoutedTransactions transactionCalls;
    private final Transactions transactions;

    /** In the order of their deadlines. */
    private final Map<Long, RequestRun> runs = new LinkedHashMap<>();

    private long arrivals;
    private TriggerRules triggerRules = TriggerRules.NO_FUNCTIONS;
    private RemoteRegions remoteRegions = RemoteRegions.NONE;

    /**
     * @param seed seeds the back-off jitter and the call ids; it must differ between incarnations
     */
    public Router(
            RouterEnvironment environment,
            RouterLimits limits,
            long seed,
            Authorizer authorizer,
            Consumer<Envelope> sender) {
        this.environment = environment;
        this.limits = limits;

        this.sender = sender;
        this.core = new RouterCore(environment, limits, seed);
        this.policies = new PolicyCache(core, authorizer, () -> remoteRegions);
        this.transactionCalls = new RoutedTransactions(core, limits.deadlineMillis());
        this.transactions = new Transactions(transactionCalls, seed);
    }

    /** Sets the cluster's nodes, which include the router's own. */
    public void onNodes(List<ClusterNode> nodes) {
        environment = environment.withNodes(nodes);
        core.setEnvironment(environment);
    }

    /**
     * Empties the metadata cache periodically, to measure the cost of losing it.
     *
     * @param nanos the interval; zero empties it before each look-up
     */
    public void flushCachesEvery(long nanos) {
        core.metadataCache().flushEvery(nanos);
    }

    /** Sets the functions and destinations that event source mappings may use. */
    public void use(TriggerRules rules) {
        triggerRules = rules;
    }

    public void use(RemoteRegions regions) {
        remoteRegions = regions;
    }

    /** Starts a request that arrived at the given time. */
    public void start(
            Requester requester,
            ApiRequest request,
            Caller caller,
            long nowNanos,
            long wallMillis) {
        core.taskQueue().begin(nowNanos);
        transactionCalls.setWallClock(wallMillis);
        arrive(requester, request, caller, wallMillis);
        core.taskQueue().finish();
    }

    /** Starts a request within the present event. */
    void arrive(Requester requester, ApiRequest request, Caller caller, long wallMillis) {
        long account = Tenant.accountOf(caller.accountId());
        core.setOverloaded(requester.meetsOverload());
        long deadline = core.nowNanos() + TimeUnit.MILLISECONDS.toNanos(limits.deadlineMillis());
        start(
                new Arrival(
                        ++arrivals,
                        requester,
                        request,
                        caller,
                        new Arrival.Times(wallMillis, core.nowNanos(), deadline),
                        new WaitingClient(
                                account, deadline, core.retries().of(account), requester)),
                false);
    }

    /** Asks the control plane on behalf of an operator. */
    public void administer(
            AdminRequest request, Consumer<AdminResponse> then, long nowNanos, long wallMillis) {
        core.taskQueue().begin(nowNanos);
        transactionCalls.setWallClock(wallMillis);
        transactionCalls.callAdmin(request, then);
        core.taskQueue().finish();
    }

    /** Writes a batch of a loader, as {@link LoadPort#load} describes it. */
    public void load(
            TableId table,
            List<LoadPort.Row> rows,
            Consumer<LoadPort.Outcome> then,
            long nowNanos,
            long wallMillis) {
        core.taskQueue().begin(nowNanos);
        transactionCalls.setWallClock(wallMillis);
        long deadline = core.nowNanos() + TimeUnit.MILLISECONDS.toNanos(limits.deadlineMillis());
        WaitingClient jobs =
                new WaitingClient(Tenant.JOBS, deadline, core.retries().of(Tenant.JOBS), null);
        LoadCall.start(transactionCalls, table, rows, jobs, then);
        core.taskQueue().finish();
    }

    /** Checks whether a MemDS node answers and is ready. */
    public void probeMemDs(Consumer<Boolean> then, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        core.metadataCache()
                .findTable(
                        "",
                        "",
                        new MetadataCache.Callback<>() {
                            @Override
                            public void found(Optional<TableDescriptor> none) {
                                then.accept(true);
                            }

                            @Override
                            public void unavailable() {
                                then.accept(false);
                            }
                        });
        core.taskQueue().finish();
    }

    private void start(Arrival arrival, boolean isRestart) {
        RequestRun run = new RequestRun(this, core, arrival, isRestart);
        runs.put(arrival.number(), run);
        run.step(() -> arrival.request().start(new RoutedContext(this, core, run)));
    }

    /** Handles a message for this router. */
    public void receive(Envelope envelope, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        NodeId from = envelope.from().node();
        switch (envelope.message()) {
            case PartitionAnswer(long callId, var response) -> {
                if (core.endAttempt(callId).orElse(null) instanceof ReplicaCaller call) {
                    call.answered(from, response);
                }
            }
            case Message.CallTimed(long callId, var times) -> {
                if (core.findAttempt(callId) instanceof ReplicaCaller call) {
                    call.onTimes(times);
                }
            }
            case Message.NoSpareCapacity() ->
                    core.storageHealth().onNoSpareCapacity(from, core.nowNanos());
            case AdminAnswer(long callId, var response) -> {
                CallAttempts.Owner owner = core.endAttempt(callId).orElse(null);
                if (owner instanceof ControlPlaneCall call) {
                    call.answered(from, response);
                } else if (owner instanceof NodePoll poll) {
                    poll.answered(from, response);
                }
            }
            case TableFound answer -> core.metadataCache().receive(from, answer);
            case GroupFound answer -> core.metadataCache().receive(from, answer);
            case PartitionFound answer -> core.metadataCache().receive(from, answer);
            case GrantTokens answer -> core.localBuckets().receive(from, answer);
            case Message other -> throw new IllegalArgumentException("not for a router: " + other);
        }
        core.taskQueue().finish();
    }

    /** Handles a message of this router that certainly was not delivered, and never will be. */
    public void undelivered(Envelope envelope, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        switch (envelope.message()) {
            case PartitionCall call -> core.lost(call.callId());
            case AdminCall call -> core.lost(call.callId());
            case FindTable query -> core.lost(query.callId());
            case FindGroup query -> core.lost(query.callId());
            case FindPartition query -> core.lost(query.callId());
            case AskTokens query -> core.localBuckets().lost(query.callId());
            case Message other -> throw new IllegalArgumentException("not of a router: " + other);
        }
        core.taskQueue().finish();
    }

    /** Fails the unanswered messages to a node whose connection is lost. They may have arrived. */
    public void disconnected(NodeId node, long nowNanos) {
        giveUp(node, 0, nowNanos);
    }

    /**
     * Fails the unanswered messages to a node that are at least this old. Newer ones have taken
     * another path.
     */
    public void giveUp(NodeId node, long ageNanos, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        core.giveUp(node, core.nowNanos() - ageNanos);
        core.taskQueue().finish();
    }

    /**
     * Returns how long the router needs no tick, unless another event arrives. It is zero while any
     * work in flight may time out.
     */
    public long idleNanos(long nowNanos) {
        return runs.size() > core.parkedAttempts().size() ? 0 : core.idleNanos(nowNanos);
    }

    /**
     * Runs timers and deadlines, which are only as precise as the ticks. Call it often while the
     * router is not {@linkplain #idleNanos idle}, and occasionally otherwise.
     */
    public void tick(long nowNanos, long wallMillis) {
        core.taskQueue().begin(nowNanos);
        policies.tick();
        transactionCalls.setWallClock(wallMillis);
        core.expireAttempts();
        core.taskQueue().finish();
        List<RequestRun> late = new ArrayList<>();
        for (RequestRun run : runs.values()) {
            if (run.arrival().times().deadlineNanos() - core.nowNanos() > 0) {
                break;
            }
            late.add(run);
        }
        late.forEach(RequestRun::expire);
        transactions.tick();
        core.taskQueue().finish();
    }

    /** Returns the time of the last event. */
    public long nowNanos() {
        return core.nowNanos();
    }

    /** Whether {@link #flush} has anything to do. */
    public boolean hasUnsent() {
        return core.hasUnsent();
    }

    /** Sends the buffered messages. Call it soon after an event, but not after each one. */
    public void flush() {
        core.flush(sender);
    }

    /** Returns what the router has counted since the last call. */
    public List<MeterReading> collectReadings() {
        return core.meter().collect();
    }

    /** Returns the number of unanswered requests. */
    public int requestsInFlight() {
        return runs.size();
    }

    /** Returns the number of unanswered messages, including those that belong to no request. */
    public int attemptsInFlight() {
        return core.attempts();
    }

    /** Returns the transaction coordinator's current activity. */
    public Transactions.Activity transactionActivity() {
        return transactions.activity();
    }

    RemoteRegions remoteRegions() {
        return remoteRegions;
    }

    TriggerRules triggerRules() {
        return triggerRules;
    }

    PolicyCache policies() {
        return policies;
    }

    RouterEnvironment environment() {
        return environment;
    }

    Transactions transactions() {
        return transactions;
    }

    RoutedTransactions transactionCalls() {
        return transactionCalls;
    }

    void ended(RequestRun run) {
        runs.remove(run.arrival().number());
    }

    /** Replaces an abandoned run with a new one. */
    void restart(RequestRun run) {
        core.taskQueue().next(() -> start(run.arrival(), true));
    }
}
