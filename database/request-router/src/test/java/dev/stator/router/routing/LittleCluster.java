package dev.stator.router.routing;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.controlplane.memds.MemDs;
import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminAnswer;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.protocol.messages.MetadataMessage.GroupRoute;
import dev.stator.protocol.messages.MetadataMessage.OwnedPartition;
import dev.stator.protocol.messages.MetadataMessage.PushChunks;
import dev.stator.protocol.messages.MetadataMessage.PushRoutes;
import dev.stator.protocol.messages.MetadataMessage.PushTables;
import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePage;
import dev.stator.protocol.messages.TokenMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.operations.tables.DescribeLimitsRequest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One router on node A, real MemDS nodes, and storage nodes and auto-admins that answer as a test
 * scripts them. Messages arrive at once and in order, unless their node is cut off.
 */
final class LittleCluster {
    static final ApiResponse DONE = new DescribeLimitsRequest.Response(1, 1, 1, 1);
    private static final Caller CALLER =
            new Caller(SampleTables.ACCOUNT, Caller.INTERNAL_KEY, "eu-west-1");
    static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final int TICK_MILLIS = 5;

    /** What a replica answers; null for no answer at all. */
    interface Replica extends BiFunction<NodeId, PartitionCall, @Nullable PartitionResponse> {}

    /** What an auto-admin answers; null for no answer at all. */
    interface Admin extends BiFunction<NodeId, AdminRequest, @Nullable AdminResponse> {}

    /** How a request ended. */
    sealed interface End {
        record Answered(ApiResponse response) implements End {}

        record Failed(ApiError error) implements End {}
    }

    /** A client that waits for the end of its request. */
    static final class Client implements PlainRequester {
        private @Nullable End end;

        /** For what is read for its answer. */
        long availableBytes = Long.MAX_VALUE;

        boolean hasLeft;
        boolean awaitsLeader;
        final List<TimedCall> calls = new ArrayList<>();

        @Override
        public void called(TimedCall call) {
            calls.add(call);
        }

        @Override
        public boolean reserve(long bytes) {
            return bytes <= availableBytes;
        }

        @Override
        public boolean hasLeft() {
            return hasLeft;
        }

        @Override
        public void awaitsLeader() {
            awaitsLeader = true;
        }

        /** Null as long as the request runs. */
        @Nullable End end() {
            return end;
        }

        ApiError error() {
            if (end instanceof End.Failed(ApiError error)) {
                return error;
            }
            throw new AssertionError("did not fail: " + end);
        }

        @Override
        public void answer(ApiResponse response) {
            end(new End.Answered(response));
        }

        @Override
        public void fail(ApiError error) {
            end(new End.Failed(error));
        }

        private void end(End now) {
            if (end != null) {
                throw new AssertionError("ended twice: " + end + ", then " + now);
            }
            end = now;
        }
    }

    final Map<NodeId, MemDs> memDs = new TreeMap<>();

    /** Everything that the router sent, in order. */
    final List<Envelope> sent = new ArrayList<>();

    /** Messages to these are lost, and nobody says so. */
    final TreeSet<NodeId> unresponsive = new TreeSet<>();

    /** Messages to these come back as undelivered. */
    final TreeSet<NodeId> refusing = new TreeSet<>();

    /** MemDS nodes that do not answer, on nodes that do. */
    final TreeSet<NodeId> unresponsiveMemDs = new TreeSet<>();

    Replica replica = (node, call) -> new PartitionResponse.NotHere();

    /** What a replica sends before it answers. */
    Function<PartitionCall, List<Message>> beforeAnswers = _ -> List.of();

    Admin admin = (node, request) -> new AdminResponse.NotLeader(Optional.empty());

    private final Deque<Runnable> network = new ArrayDeque<>();
    private final Router router;
    private long nowMillis = -1_000;
    private long pushes;
    Throttling throttling = Throttling.OFF;
    int featureLevel = FeatureLevel.HIGHEST;
    private long tableChanges;

    /** Whether the router sees what MemDS nodes learn, as in the embedded cluster. */
    boolean sharesUpdates;

    LittleCluster() {
        this(RouterLimits.DEFAULT);
    }

    LittleCluster(RouterLimits limits) {
        this(limits, false, SampleTables.NODES);
    }

    static LittleCluster inOneProcess() {
        return new LittleCluster(RouterLimits.DEFAULT, true, SampleTables.NODES);
    }

    static LittleCluster of(List<ClusterNode> nodes) {
        return new LittleCluster(RouterLimits.DEFAULT, false, nodes);
    }

    private LittleCluster(RouterLimits limits, boolean inOneProcess, List<ClusterNode> nodes) {
        for (ClusterNode node : nodes) {
            startMemDs(node.node());
        }
        router =
                new Router(
                        new RouterEnvironment(
                                new Address(SampleTables.NODE_A, Address.Role.ROUTER, 3),
                                nodes,
                                "local",
                                inOneProcess,
                                () -> tableChanges,
                                () -> throttling,
                                () -> featureLevel),
                        limits,
                        42,
                        Authorizer.WITHOUT_READER,
                        this::send);
    }

    /** A MemDS node that knows nothing yet, in the place of one that did. */
    void startMemDs(NodeId node) {
        memDs.put(
                node,
                new MemDs(
                        Address.memDs(node),
                        answer -> {
                            if (answer.to().role() == Address.Role.ROUTER) {
                                network.add(() -> routerReceives(answer));
                            }
                        },
                        () -> tableChanges += sharesUpdates ? 1 : 0));
    }

    private void routerReceives(Envelope answer) {
        router.receive(answer, nowNanos());
    }

    private void send(Envelope envelope) {
        sent.add(envelope);
        network.add(() -> deliver(envelope));
    }

    private void deliver(Envelope envelope) {
        NodeId node = envelope.to().node();
        if (refusing.contains(node)) {
            router.undelivered(envelope, nowNanos());
        } else if (!unresponsive.contains(node)) {
            arrive(node, envelope);
        }
    }

    private void arrive(NodeId node, Envelope envelope) {
        switch (envelope.message()) {
            case MetadataMessage _, TokenMessage _ -> {
                if (!unresponsiveMemDs.contains(node)) {
                    memDsOf(node).receive(envelope, nowNanos());
                }
            }
            case PartitionCall call -> {
                beforeAnswers.apply(call).forEach(message -> reply(envelope, message));
                PartitionResponse response = replica.apply(node, call);
                if (response != null) {
                    reply(envelope, new PartitionAnswer(call.callId(), response));
                }
            }
            case AdminCall(long callId, AdminRequest request) -> {
                AdminResponse response = admin.apply(node, request);
                if (response != null) {
                    reply(envelope, new AdminAnswer(callId, response));
                }
            }
            case Message other -> throw new AssertionError("unexpected: " + other);
        }
    }

    void reply(Envelope question, Message answer) {
        Envelope reply = new Envelope(question.to(), question.from(), answer);
        network.add(() -> routerReceives(reply));
    }

    private MemDs memDsOf(NodeId node) {
        MemDs found = memDs.get(node);
        if (found == null) {
            throw new AssertionError("no such node: " + node);
        }
        return found;
    }

    long nowNanos() {
        return TimeUnit.MILLISECONDS.toNanos(nowMillis);
    }

    /** Delivers all messages in flight. */
    void settle() {
        router.flush();
        while (!network.isEmpty()) {
            network.remove().run();
            router.flush();
        }
    }

    void advance(int millis) {
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            nowMillis += TICK_MILLIS;
            router.tick(nowNanos(), WALL_MILLIS + nowMillis);
            settle();
        }
    }

    void disconnect(NodeId node) {
        router.disconnected(node, nowNanos());
        settle();
    }

    void giveUp(NodeId node, int ageMillis) {
        router.giveUp(node, TimeUnit.MILLISECONDS.toNanos(ageMillis), nowNanos());
        settle();
    }

    /** For how long the router wants to be left alone. */
    long idleMillis() {
        return TimeUnit.NANOSECONDS.toMillis(router.idleNanos(nowNanos()));
    }

    void flushCachesEvery(int millis) {
        router.flushCachesEvery(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    int requestsInFlight() {
        return router.requestsInFlight();
    }

    /** Tells all MemDS nodes that these are all tables. */
    void tables(TableEntry... tables) {
        memDs.keySet().forEach(node -> tables(node, tables));
    }

    void tables(NodeId node, TableEntry... tables) {
        TablePage all = new TablePage(TablePage.START, TablePage.END, List.of(tables));
        long first = ++pushes;
        tell(node, new PushTables(first, 1, 0, List.of(), List.of(), all));
        tell(node, new PushTables(++pushes, 1, first, List.of(), List.of(), all));
    }

    /** Tells all MemDS nodes of their only table as from feature level 6 on. */
    void inChunks(TableDescriptor table) {
        TableEntry headerOnly = new TableEntry(table.header(), 1, List.of());
        TablePage all = new TablePage(TablePage.START, TablePage.END, List.of(headerOnly));
        List<OwnedPartition> owned =
                table.partitions().stream()
                        .map(each -> new OwnedPartition(table.id(), each))
                        .toList();
        List<TableChunk> chunk =
                List.of(new TableChunk(table.id(), owned.size(), owned, List.of()));
        for (NodeId node : memDs.keySet()) {
            long first = ++pushes;
            tell(
                    node,
                    new PushChunks(new PushTables(first, 1, 0, List.of(), List.of(), all), chunk));
            tell(
                    node,
                    new PushChunks(
                            new PushTables(++pushes, 1, first, List.of(), List.of(), all), chunk));
        }
    }

    void routes(GroupRoute... routes) {
        memDs.keySet().forEach(node -> tell(node, new PushRoutes(List.of(routes))));
    }

    private void tell(NodeId node, MetadataMessage message) {
        memDsOf(node)
                .receive(
                        new Envelope(Address.admin(node), Address.memDs(node), message),
                        nowNanos());
    }

    /** Starts a request whose operation is the given one, and lets it go as far as it can. */
    Client start(Consumer<OperationContext> operation) {
        Client client = startOnly(operation);
        settle();
        return client;
    }

    /** Sends the requests that are started from now on. */
    Caller caller = CALLER;

    /** What these requests bind before their operation begins. */
    List<IamResource> bound =
            List.of(
                    TableReference.named("orders"),
                    TableReference.named("other"),
                    TableReference.named("stable"),
                    TableReference.named("gone"),
                    TableReference.named("missing"),
                    IamResource.of(new StreamName("orders", "label")));

    private record Script(List<IamResource> bound, Consumer<OperationContext> steps)
            implements ApiRequest {
        @Override
        public Operation operation() {
            return Operation.DESCRIBE_LIMITS;
        }

        @Override
        public void start(OperationContext context) {
            bound.forEach(context::authorize);
            steps.accept(context);
        }
    }

    /** Starts a request; nothing leaves the router yet. */
    Client startOnly(Consumer<OperationContext> operation) {
        Client client = new Client();
        ApiRequest request = new Script(bound, operation);
        router.start(client, request, caller, nowNanos(), WALL_MILLIS);
        return client;
    }

    /** Starts a request of the API, and lets it go as far as it can. */
    Client send(ApiRequest request) {
        Client client = new Client();
        router.start(client, request, caller, nowNanos(), WALL_MILLIS);
        settle();
        return client;
    }

    void load(TableId table, List<LoadPort.Row> rows, Consumer<LoadPort.Outcome> then) {
        router.load(table, rows, then, nowNanos(), WALL_MILLIS);
        settle();
    }

    /** How many messages to MemDS nodes the router has sent. */
    long asks() {
        return sent.stream().filter(envelope -> isOf(envelope, Address.Role.MEMDS)).count();
    }

    /** The nodes whose replicas were called, in order. */
    List<NodeId> called() {
        return sent.stream()
                .filter(envelope -> isOf(envelope, Address.Role.STORAGE))
                .map(envelope -> envelope.to().node())
                .toList();
    }

    private static boolean isOf(Envelope envelope, Address.Role role) {
        return envelope.to().role() == role;
    }
}
