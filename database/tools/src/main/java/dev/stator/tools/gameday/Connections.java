package dev.stator.tools.gameday;

import dev.stator.interchange.json.Json;
import dev.stator.model.admin.OperatorCall;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The connections of one account to the routers, behind the balancer. Thread-safe. */
final class Connections implements AutoCloseable {

    /** What is done on one connection. */
    interface Use<T> {
        T on(WaitingClient client) throws IOException, InterruptedException;
    }

    private final ClientLoop loop = new ClientLoop();
    private final Balancer balancer;
    private final String accessKey;
    private final int timeoutSeconds;

    /** As many as were ever in use at one time. */
    private final Map<Node, Deque<WaitingClient>> idle = new ConcurrentHashMap<>();

    Connections(Balancer balancer) {
        this(balancer, Node.USUAL_KEY, Node.TIMEOUT_SECONDS);
    }

    Connections(Balancer balancer, String accessKey, int timeoutSeconds) {
        this.balancer = balancer;
        this.accessKey = accessKey;
        this.timeoutSeconds = timeoutSeconds;
    }

    /** Uses the next router that takes a connection. */
    <T> T use(Use<T> use) throws IOException, InterruptedException {
        for (Node router : balancer.next()) {
            try {
                return use(router, use);
            } catch (ConnectException e) {
                // Nothing was sent, so the balancer goes on to the next one.
            }
        }
        throw new ConnectException("no router takes a connection");
    }

    <T> T use(Node router, Use<T> use) throws IOException, InterruptedException {
        Deque<WaitingClient> clients =
                idle.computeIfAbsent(router, _ -> new ConcurrentLinkedDeque<>());
        WaitingClient kept = clients.pollFirst();
        WaitingClient client =
                kept == null ? router.connect(loop, accessKey, timeoutSeconds) : kept;
        try {
            return use.on(client);
        } finally {
            clients.addFirst(client);
        }
    }

    /** Makes one attempt at an operation of the API; every error is an IOException. */
    Json ask(String operation, String body) throws IOException, InterruptedException {
        return use(client -> client.ask(operation, body));
    }

    /** The same for an operation of {@code stator admin}. */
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
