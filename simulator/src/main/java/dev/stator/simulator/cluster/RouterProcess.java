package dev.stator.simulator.cluster;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.transactions.TransactWriteItemsRequest;
import dev.stator.router.routing.Authorizer;
import dev.stator.router.routing.Caller;
import dev.stator.router.routing.Router;
import dev.stator.router.routing.RouterEnvironment;
import dev.stator.router.routing.RouterLimits;
import dev.stator.router.routing.TimedCall;
import dev.stator.router.routing.UsedRoute;
import dev.stator.router.transactions.Transactions;
import dev.stator.simulator.engine.Latency;
import dev.stator.simulator.plant.PlantedBug;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node's request router, and the clients that are connected to it. */
final class RouterProcess {
    static final String ACCOUNT = ClientCall.ACCOUNT;

    private static final long TICK_NANOS = 5_000_000;

    /**
     * The longest time between two steps of the ledger scan without faults. It is shorter than the
     * time from the last fault to the final checks.
     */
    private static final long LEDGER_SCAN_NANOS_MAX = 12_000_000_000L;

    /** The latency between a client and its router. */
    private static final Latency CLIENT_LATENCY = Latency.micros(20, 400);

    private final NodeProcess process;
    private final SplittableRandom random;
    private final Router router;
    private final String region;

    /** Requests that the router has not ended. */
    private final SequencedSet<ClientCall> open = new LinkedHashSet<>();

    RouterProcess(NodeProcess process) {
        this.process = process;
        this.region = process.node().cluster().region().name();
        this.random = process.node().simulation().split();
        RouterEnvironment environment =
                new RouterEnvironment(
                        new Address(process.node().id(), Address.Role.ROUTER, 0),
                        process.node().knownNodes().nodes(),
                        region,
                        false,
                        process.tableChanges()::changes,
                        process::throttling,
                        () -> process.node().cluster().versions().inForceAt(process.node()),
                        process::speeds);
        this.router =
                new Router(
                        environment,
                        RouterLimits.DEFAULT,
                        random.nextLong(),
                        new Authorizer(_ -> false, policyReader(process.node().bug()), false),
                        this::send);
    }

    private static BiFunction<String, String, Policy> policyReader(PlantedBug bug) {
        if (bug == PlantedBug.KEEP_FIRST_POLICY) {
            Map<String, Policy> first = new HashMap<>();
            return (name, json) ->
                    first.computeIfAbsent(
                            name, _ -> PolicyJson.compile(name, Policy.Kind.RESOURCE, json));
        }
        return (name, json) -> PolicyJson.compile(name, Policy.Kind.RESOURCE, json);
    }

    private void send(Envelope envelope) {
        SimulatedCluster cluster = process.node().cluster();
        cluster.network()
                .send(
                        Compatibility.ofRouter(
                                envelope, cluster.versions().inForceAt(process.node())));
    }

    void start() {
        process.after(
                process.node().clock().realNanos(TICK_NANOS),
                () -> {
                    router.tick(process.clockNanos(), process.agreedMillis());
                    router.flush();
                    start();
                });
    }

    void use(RemoteRegions remoteRegions) {
        router.use(remoteRegions);
    }

    /** The cluster has these nodes from now on. */
    void setNodes(List<ClusterNode> nodes) {
        router.onNodes(nodes);
    }

    /** A client sends a request over its connection. */
    void request(ClientCall call, ApiRequest request) {
        open.add(call);
        call.signed()
                .ifPresent(signed ->
                        signed.arrivesAt(
                                new SignedRequest.RouterIncarnation(
                                        process.node().id(),
                                        process.node().name(),
                                        process.node().starts())));
        process.after(
                CLIENT_LATENCY.draw(random),
                () -> {
                    router.start(
                            new Reply(call, request),
                            request,
                            callerOf(call),
                            process.clockNanos(),
                            process.agreedMillis());
                    router.flush();
                });
    }

    private Caller callerOf(ClientCall call) {
        return call.signed()
                .map(SignedRequest::principal)
                .map(user ->
                        new Caller(
                                user.accountId(),
                                user.name(),
                                region,
                                user,
                                Caller.Connection.LOCAL))
                .orElseGet(() -> new Caller(call.accountId(), Caller.INTERNAL_KEY, region));
    }

    /** An operator asks the control plane. */
    void administer(AdminRequest request, Consumer<AdminResponse> then) {
        router.administer(request, then, process.clockNanos(), process.agreedMillis());
        router.flush();
    }

    /** The worker of jobs writes a batch. */
    void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        router.load(table, rows, then, process.clockNanos(), process.agreedMillis());
        router.flush();
    }

    void receive(Envelope envelope) {
        process.node().cluster().observer().routerReceived(envelope);
        router.receive(envelope, process.clockNanos());
        router.flush();
    }

    void undelivered(Envelope envelope) {
        router.undelivered(envelope, process.clockNanos());
        router.flush();
    }

    void giveUp(NodeId node, long ageNanos) {
        router.giveUp(node, ageNanos, process.clockNanos());
        router.flush();
    }

    /**
     * Describes the router's unfinished work. Returns empty if nothing is in flight and the ledger
     * was scanned recently.
     */
    Optional<String> pendingWork() {
        Transactions.Activity activity = router.transactionActivity();
        boolean idle =
                open.isEmpty()
                        && router.requestsInFlight() + router.attemptsInFlight() == 0
                        && activity.open() + activity.recovering() == 0;
        boolean scansLedger = process.clockNanos() - activity.idleAtNanos() < LEDGER_SCAN_NANOS_MAX;
        return idle && scansLedger
                ? Optional.empty()
                : Optional.of(
                        "%d requests, %d attempts and %d transactions in flight, recovers %d more, and was last done with the ledger %d ms ago"
                                .formatted(
                                        router.requestsInFlight(),
                                        router.attemptsInFlight(),
                                        activity.open(),
                                        activity.recovering(),
                                        TimeUnit.NANOSECONDS.toMillis(
                                                process.clockNanos() - activity.idleAtNanos())));
    }

    /** The process has ended, and all connections with it. */
    void end() {
        List<ClientCall> lost = new ArrayList<>(open);
        open.clear();
        lost.forEach(
                call -> process.node().simulation().after(CLIENT_LATENCY.draw(random), call::lost));
    }

    /** Carries the outcome of a request to its client. */
    private final class Reply implements Router.Requester {
        private final ClientCall call;
        private final ApiRequest request;

        Reply(ClientCall call, ApiRequest request) {
            this.call = call;
            this.request = request;
        }

        @Override
        @NotSimulated
        public void uses(String tableName, @Nullable TableDescriptor found) {}

        @Override
        @NotSimulated
        public boolean reserve(long bytes) {
            return true;
        }

        @Override
        @NotSimulated
        public boolean hasLeft() {
            return false;
        }

        @Override
        @NotSimulated
        public boolean meetsOverload() {
            return false;
        }

        @Override
        @NotSimulated
        public void awaitsLeader() {}

        @Override
        @NotSimulated
        public @Nullable Consumer<UsedRoute> routeListener() {
            return null;
        }

        @Override
        public void decided(AccessRequest asked, Decision decision, boolean isEnforced) {
            call.signed().ifPresent(signed -> signed.audited(decision, isEnforced));
        }

        @Override
        public boolean isDryRun() {
            return call.signed().filter(SignedRequest::isDryRun).isPresent();
        }

        @Override
        @NotSimulated
        public void consumed(ConsumedUnits units) {}

        @Override
        @NotSimulated
        public void called(TimedCall call) {}

        @Override
        @NotSimulated
        public void charge(long costNanos) {}

        @Override
        public void answer(ApiResponse response) {
            send(() -> call.answered(response));
        }

        @Override
        public void fail(ApiError error) {
            if (process.node().bug() == PlantedBug.COMMIT_DENIED_TRANSACTION
                    && error instanceof ApiError.AccessDenied
                    && request instanceof TransactWriteItemsRequest) {
                request(ClientCall.of(call.accountId(), _ -> {}, _ -> {}), request);
            }
            send(() -> call.failed(error));
        }

        private void send(Runnable end) {
            if (!open.remove(call)) {
                throw new IllegalStateException("a request was ended twice");
            }
            process.node().simulation().after(CLIENT_LATENCY.draw(random), end);
        }
    }
}
