package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import dev.stator.replication.Timing;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.endpoint.http.HttpServer;
import dev.stator.server.endpoint.http.HttpServerConfig;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.runtime.LoopThread;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.RouterCaches;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.startup.directory.NodeFiles;
import dev.stator.server.startup.launch.ApiCalls;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoleHandlerTest {
    private static final Endpoint UNUSED = new Endpoint("127.0.0.1", 1);

    /** The node is not started, so it would leave any question of the handler unanswered. */
    @Test
    @SuppressWarnings("NullAway") // A node that is no router does not use its routers.
    void aNodeWhoseReplicasAreNotOpenSaysAtOnceThatItIsNotReady() throws Exception {
        NodeFiles files = NodeFiles.inMemory();
        NodePlan plan =
                new NodePlan(
                        "a",
                        files.nodeId(),
                        List.of(new ClusterNode(files.nodeId(), "a")),
                        1,
                        Timing.DEFAULT,
                        RouterCaches.ELSEWHERE,
                        new MemoryBudget(4L << 30, 2L << 30, 1));
        NodeRoles roles = NodeRoles.of(NodeRole.STORAGE, NodeRole.MEMDS);
        NodeEntry self = new NodeEntry("a", "a", UNUSED, UNUSED, Path.of("unused"), roles, "", "");
        try (NodeRuntime node = new NodeRuntime(plan, files, _ -> {}, LoopThread::new, _ -> {});
                HttpServer server = serve(new RoleHandler(self, "", null, node, () -> false));
                HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest probe =
                    HttpRequest.newBuilder(ApiCalls.uri(server.address(), "/ready"))
                            .timeout(Duration.ofSeconds(10))
                            .build();
            assertThat(node.hasOpenedReplicas()).isFalse();
            assertThat(client.send(probe, BodyHandlers.discarding()).statusCode()).isEqualTo(503);
        }
    }

    private static HttpServer serve(RoleHandler roles) throws Exception {
        ApiHandler handler =
                new ApiHandler() { // It leaves out the round trip, which the routers know.
                    @Override
                    public void handle(ApiCall call) {
                        roles.handle(call);
                    }
                };
        return HttpServer.start(
                HttpServerConfig.local(0),
                SigV4Verifier.permissive(InstantSource.system()),
                handler);
    }
}
