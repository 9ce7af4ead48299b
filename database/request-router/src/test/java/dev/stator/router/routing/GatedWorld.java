package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.ACCOUNT;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static dev.stator.protocol.tables.SampleTables.wanted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.controlplane.autoadmin.SmallWorld;
import dev.stator.model.error.ApiError;
import dev.stator.model.policy.AccessRequest;
import dev.stator.model.policy.Decision;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.admission.Throttling;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.AdminMessage.AdminCall;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.tables.SampleTables;
import dev.stator.replication.NodeId;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.TableReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Real auto-admins and MemDS nodes with the table {@code orders}, and a router on each node. A
 * resource-based policy is written as its effect, its Sid and perhaps its resource, and is about
 * all actions of Alice.
 */
final class GatedWorld {
    static final String ORDERS = "orders";
    static final Caller ALICE = caller(Principal.user(ACCOUNT, "alice", false));
    private static final int TICK_MILLIS = 10;

    record Script(Operation operation, Consumer<OperationContext> steps) implements ApiRequest {
        @Override
        public void start(OperationContext context) {
            steps.accept(context);
        }
    }

    static final class Client implements PlainRequester {
        final List<Decision> decisions = new ArrayList<>();
        boolean isDryRun;
        boolean wasLetPass;
        boolean isAnswered;
        @Nullable ApiError error;

        @Override
        public void answer(ApiResponse response) {
            isAnswered = true;
        }

        @Override
        public void fail(ApiError failure) {
            error = failure;
        }

        @Override
        public void decided(AccessRequest request, Decision decision, boolean isEnforced) {
            decisions.add(decision);
            wasLetPass |= !isEnforced;
        }

        @Override
        public boolean isDryRun() {
            return isDryRun;
        }

        boolean hasEnded() {
            return isAnswered || error != null;
        }

        /** Returns "answered", or the error's message. */
        String end() {
            return isAnswered ? "answered" : Objects.requireNonNull(error).message();
        }
    }

    final SmallWorld world;
    final Map<NodeId, Router> routers = new TreeMap<>();

    /** What the routers have sent. */
    final List<Envelope> sent = new ArrayList<>();

    boolean onlyLogs;

    /** Holds for the routers that start from now on. */
    boolean isAnyRegion;

    GatedWorld(long seed, int level) {
        world = new SmallWorld(seed);
        world.offeredLevel = level;
        SampleTables.NODES.forEach(node -> startRouter(node.node()));
        world.routers =
                envelope -> {
                    Router router = routerOf(envelope.to().node());
                    router.receive(envelope, world.nowNanos());
                    router.flush();
                };
        world.lead(NODE_A);
        run(500);
        ask(new AdminRequest.CreateTable(wanted(ORDERS)));
    }

    /** Starts a router with empty caches. */
    void startRouter(NodeId node) {
        RouterEnvironment place =
                new RouterEnvironment(
                        new Address(node, Address.Role.ROUTER, 1),
                        SampleTables.NODES,
                        "eu-west-1",
                        false,
                        () -> 0,
                        () -> Throttling.OFF,
                        () -> world.levelInForce);
        Authorizer authorizer = new Authorizer(_ -> onlyLogs, GatedWorld::read, isAnyRegion);
        routers.put(
                node,
                new Router(
                        place,
                        RouterLimits.DEFAULT,
                        node.high() + world.nowMillis,
                        authorizer,
                        envelope -> {
                            sent.add(envelope);
                            world.transmit(envelope);
                        }));
    }

    private Router routerOf(NodeId node) {
        return Objects.requireNonNull(routers.get(node));
    }

    private static Policy read(String name, String document) {
        String[] words = document.split(" ", -1);
        return Policy.of(
                name,
                Policy.Kind.RESOURCE,
                Map.of(
                        "Statement",
                        Map.of(
                                "Effect",
                                words[0],
                                "Sid",
                                words[1],
                                "Principal",
                                Map.of("AWS", ALICE.principal().arn()),
                                "Action",
                                "*",
                                "Resource",
                                words.length > 2 ? words[2] : "*")));
    }

    static Caller caller(Principal principal) {
        return new Caller(ACCOUNT, "key", "eu-west-1", principal, Caller.Connection.LOCAL);
    }

    /** Returns an operation that answers as soon as it has the table, and fails without one. */
    static ApiRequest getting(Operation operation, IamResource resource, String tableName) {
        return new Script(
                operation,
                context -> {
                    context.authorize(resource);
                    context.findTable(
                            tableName,
                            found ->
                                    found.ifPresentOrElse(
                                            _ -> context.answer(LittleCluster.DONE),
                                            () -> context.fail(RouterErrors.NO_SUCH_TABLE)));
                });
    }

    static ApiRequest getting(String tableName) {
        return getting(Operation.GET_ITEM, TableReference.named(tableName), tableName);
    }

    static AdminRequest change(@Nullable String policy) {
        return new AdminRequest.ChangePolicy(
                ACCOUNT, ORDERS, Optional.ofNullable(policy), Optional.empty());
    }

    /** Asks auto-admin, and waits until MemDS knows the outcome. */
    AdminResponse ask(AdminRequest request) {
        AdminResponse response = world.ask(request);
        assertThat(response).isNotInstanceOf(AdminResponse.Failed.class);
        run(1_000);
        return response;
    }

    void run(int millis) {
        for (int passed = 0; passed < millis; passed += TICK_MILLIS) {
            world.run(TICK_MILLIS);
            for (Router router : routers.values()) {
                router.tick(world.nowNanos(), world.wallMillis());
                router.flush();
            }
        }
    }

    Client start(NodeId node, Client client, Caller caller, ApiRequest request) {
        routerOf(node).start(client, request, caller, world.nowNanos(), world.wallMillis());
        routerOf(node).flush();
        return client;
    }

    /** Runs a request on the router of node B until it ends. */
    Client run(Client client, Caller caller, ApiRequest request) {
        start(NODE_B, client, caller, request);
        for (int i = 0; i < 600 && !client.hasEnded(); i++) {
            run(TICK_MILLIS);
        }
        return client;
    }

    String end(Caller caller, ApiRequest request) {
        return run(new Client(), caller, request).end();
    }

    long fetches() {
        return sent.stream().filter(GatedWorld::isFetch).count();
    }

    static boolean isFetch(Envelope envelope) {
        return envelope.message() instanceof AdminCall(long _, AdminRequest.DescribeAccess _);
    }
}
