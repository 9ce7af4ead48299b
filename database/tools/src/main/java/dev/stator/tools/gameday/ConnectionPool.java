package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.OperatorCall;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.cluster.LocalNode;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The connections of one account to the routers, behind the balancer. Thread-safe. */
final class ConnectionPool implements AutoCloseable {

    /** An action that borrows one connection. */
    interface ClientAction<T> {
        T on(BlockingClient client) throws IOException, InterruptedException;
    }

    private final ClientLoop loop = new ClientLoop();
    private final LoadBalancer balancer;
    private final String accessKey;
    private final int timeoutSeconds;

    /** The idle connections of each router. The pool grows to the peak of concurrent use. */
    private final Map<LocalNode, Deque<BlockingClient>> idle = new ConcurrentHashMap<>();

    ConnectionPool(LoadBalancer balancer) {
        this(balancer, LocalNode.USUAL_KEY, LocalNode.TIMEOUT_SECONDS);
    }

    ConnectionPool(LoadBalancer balancer, String accessKey, int timeoutSeconds) {
        this.balancer = balancer;
        this.accessKey = accessKey;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Uses the next router that takes a connection. */
    <T> T use(ClientAction<T> action) throws IOException, InterruptedException {
        for (LocalNode router : balancer.next()) {
            try {
                return use(router, action);
            } catch (ConnectException e) {
                // Nothing was sent, so the balancer goes on to the next one.
            }
        }
        throw new ConnectException("no router takes a connection");
    }

    <T> T use(LocalNode router, ClientAction<T> action) throws IOException, InterruptedException {
        Deque<BlockingClient> clients =
                idle.computeIfAbsent(router, _ -> new ConcurrentLinkedDeque<>());
        BlockingClient kept = clients.pollFirst();
        BlockingClient client =
                kept == null ? router.connect(loop, accessKey, timeoutSeconds) : kept;
        try {
            return action.on(client);
        } finally {
            clients.addFirst(client);
        }
    }

    /** Makes one attempt at an operation of the API; every error is an IOException. */
    Json ask(String operation, String body) throws IOException, InterruptedException {
        return use(client -> client.ask(operation, body));
    }

    /** Like {@link #ask}, for an operation of {@code stator admin}. */
    <A> A askAdmin(OperatorCall<A> call) throws IOException, InterruptedException {
        return use(client -> new AdminClient(client).ask(call));
    }

    Health health() throws IOException, InterruptedException {
        return use(client -> new AdminClient(client).health());
    }

    @Override
    public void close() {
        loop.close();
    }
}
