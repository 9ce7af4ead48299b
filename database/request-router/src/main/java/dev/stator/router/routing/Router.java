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
 * A request router: takes requests of clients, runs their operations, and carries what these ask to
 * the replicas, to MemDS and to auto-admin. It holds nothing but caches and the requests in flight.
 *
 * <p>An exception that an event throws is a mistake of this program. It fails the request whose
 * step it was; the others go on with the next event.
 *
 * <p>Events come in by the methods. Effects leave by the {@link Requester}s and the sender of
 * messages, which are called from within the event and must not call back. Messages leave with
 * {@link #flush}, those of several events together: to wake who receives them costs more than to
 * make them. There is one router for each event loop, owned by its thread. All times are of one
 * clock that does not go back.
 */
public final class Router {
    /** Who waits for the end of a request: it is answered or fails, once. */
    public interface Requester extends CallOwner {
        void answer(ApiResponse response);

        void fail(ApiError error);

        /**
         * The request uses a table of its account that is not known to be missing. It may be told
         * twice.
         *
         * @param found null if the look-up has failed
         */
        void uses(String tableName, @Nullable TableDescriptor found);

        /**
         * Takes memory for what was read for the answer, until the request ends.
         *
         * @return false where there is none; what was read is dropped then
         */
        boolean reserve(long bytes);

        /** Whether the router was refusing requests for their waiting time when this one began. */
        boolean meetsOverload();

        /**
         * Policies were evaluated for one of the request's bindings. For a key without policies
         * that may be left out where no policy applies.
         *
         * @param isEnforced false for a denial after which the request goes on
         */
        void decided(AccessRequest request, Decision decision, boolean isEnforced);

        /**
         * Whether the request stops when all its bindings are decided. It then fails with the first
         * denial, with an error of its own, or with {@link Router#DRY_RUN_ENDED}.
         */
        boolean isDryRun();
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
    private RemoteRegions remotes = RemoteRegions.NONE;

    /**
     * @param seed of the jitter of waits and of call identifiers; another one in each run of the
     *     process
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
        this.policies = new PolicyCache(core, authorizer, () -> remotes);
        this.transactionCalls = new RoutedTransactions(core, limits.deadlineMillis());
        this.transactions = new Transactions(transactionCalls, seed);
    }

    /** The cluster has these nodes from now on, the router's own among them. */
    public void onNodes(List<ClusterNode> nodes) {
        environment = environment.withNodes(nodes);
        core.setEnvironment(environment);
    }

    /**
     * Forgets all tables and routes again and again, to show what lost caches cost.
     *
     * @param nanos zero for before each use
     */
    public void flushCachesEvery(long nanos) {
        core.metadataCache().flushEvery(nanos);
    }

    /** Event source mappings may use this from now on. */
    public void use(TriggerRules rules) {
        triggerRules = rules;
    }

    public void use(RemoteRegions link) {
        remotes = link;
    }

    /** A request arrived at the given times. */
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

    /** Tells whether a MemDS node answers that knows which tables there are. */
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

    /** A message for this router arrived. */
    public void receive(Envelope envelope, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        NodeId from = envelope.from().node();
        switch (envelope.message()) {
            case PartitionAnswer(long callId, var response) -> {
                if (core.endAttempt(callId).orElse(null) instanceof ReplicaCaller call) {
                    call.answered(from, response);
                }
            }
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

    /** A message of this router certainly did not arrive, and will not. */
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

    /** What was sent to the node and is not answered may have arrived, but nothing will come. */
    public void disconnected(NodeId node, long nowNanos) {
        giveUp(node, 0, nowNanos);
    }

    /** The same for the calls that are at least this old. Younger ones have taken another path. */
    public void giveUp(NodeId node, long ageNanos, long nowNanos) {
        core.taskQueue().begin(nowNanos);
        core.giveUp(node, core.nowNanos() - ageNanos);
        core.taskQueue().finish();
    }

    /**
     * For how long time changes nothing, unless something happens: zero while anything is under way
     * that it may end.
     */
    public long idleNanos(long nowNanos) {
        return runs.size() > core.parkedAttempts().size() ? 0 : core.idleNanos(nowNanos);
    }

    /**
     * Time passed. To be called often while the router is not {@linkplain #idleNanos idle}, since
     * waits and deadlines are as exact as the ticks; else now and then.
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

    /**
     * Sends what follows from the events so far. To be called soon after an event, not after each.
     */
    public void flush() {
        core.flush(sender);
    }

    /** Returns what the router has counted since the last call. */
    public List<MeterReading> collectReadings() {
        return core.meter().collect();
    }

    /** Requests that are not answered yet. */
    public int requestsInFlight() {
        return runs.size();
    }

    /** Messages that wait for their answers, whoever sent them. */
    public int attemptsInFlight() {
        return core.attempts();
    }

    /** What its transactions are about. */
    public Transactions.Activity transactionActivity() {
        return transactions.activity();
    }

    RemoteRegions remoteRegions() {
        return remotes;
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

    /** The run is abandoned, and another one takes its place. */
    void restart(RequestRun run) {
        core.taskQueue().next(() -> start(run.arrival(), true));
    }
}
