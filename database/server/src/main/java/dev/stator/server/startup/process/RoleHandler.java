package dev.stator.server.startup.process;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.router.routing.Router;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.endpoint.Routers;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Handles a node's HTTP requests according to its roles. Only a router serves clients. Every node
 * answers readiness probes, and is ready under these conditions, unless it has withdrawn or is
 * opening its replicas:
 *
 * <pre>
 * router          a quorum has the list of tables, and a MemDS node has answered once
 * else memds      its MemDS knows which tables there are
 * storage, log    a quorum has the list of tables
 * </pre>
 *
 * <p>Without MemDS a router serves the tables that it knows. If all failed their probes, a load
 * balancer would turn that into an outage.
 */
record RoleHandler(
        NodeEntry self,
        String clusterId,
        Routers routers,
        NodeRuntime node,
        BooleanSupplier isWithdrawn,
        AtomicBoolean hasReachedMemDs)
        implements ApiHandler {
    private static final ApiResponse READY =
            new ListTablesRequest.Response(List.of(), Optional.empty());
    private static final ApiError NOT_READY =
            new ApiError.ServiceUnavailable("The node does not know which tables there are");

    RoleHandler(
            NodeEntry self,
            String clusterId,
            Routers routers,
            NodeRuntime node,
            BooleanSupplier isWithdrawn) {
        this(self, clusterId, routers, node, isWithdrawn, new AtomicBoolean());
    }

    @Override
    public long roundTripNanos() {
        return routers.roundTripNanos();
    }

    @Override
    public void handle(ApiCall call) {
        boolean isRouter = self.roles().has(NodeRole.ROUTER);
        if (!call.isProbe()) {
            if (isRouter) {
                routers.handle(call);
            } else {
                call.fail(
                        new ApiError.ServiceUnavailable(
                                "Node '%s' takes no requests: it does not have the role router"
                                        .formatted(self.name())));
            }
        } else if (isWithdrawn.getAsBoolean()) {
            call.fail(new ApiError.ServiceUnavailable("The node has withdrawn"));
        } else if (!node.hasOpenedReplicas()) {
            call.fail(new ApiError.ServiceUnavailable("The node is opening its replicas"));
        } else if (isRouter && hasReachedMemDs.get()) {
            routers.handle(call);
        } else if (isRouter) {
            routers.probeMemDs(
                    call,
                    knows -> {
                        if (knows) {
                            hasReachedMemDs.set(true);
                            // This callback runs inside the router, which must not be re-entered.
                            call.eventLoop().execute(() -> routers.handle(call));
                        } else {
                            call.fail(NOT_READY);
                        }
                    });
        } else if (self.roles().has(NodeRole.MEMDS)) {
            node.probeMemDs(knows -> answerProbe(call, knows));
        } else {
            routers.handle(call);
        }
    }

    private static void answerProbe(Router.Requester probe, boolean isReady) {
        if (isReady) {
            probe.answer(READY);
        } else {
            probe.fail(NOT_READY);
        }
    }
}
