package dev.stator.tools.gameday;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.Node;
import dev.stator.tools.json.Json;
import dev.stator.tools.report.Health;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/** The connections of one account to the routers, behind the balancer. Thread-safe. */
final class Connections implements AutoCloseable {
    /** The key of the account that owns the clients' table, and of the operator. */
    static final String USUAL_KEY = "any";

    /** Longer than a router looks for a leader. */
    static final int TIMEOUT_SECONDS = 7;

    /** What is done on one connection. */
    interface Use<T> {
        T on(WaitingClient client) throws IOException, InterruptedException;
    }

    private final ClientLoop loop = new ClientLoop();
    private final Balancer balancer;
    private final Credentials credentials;
    private final int timeoutSeconds;

    /** As many as were ever in use at one time. */
    private final Map<Node, Deque<WaitingClient>> idle = new ConcurrentHashMap<>();

    Connections(Balancer balancer, String accessKey, int timeoutSeconds) {
        this.balancer = balancer;
        this.credentials = new Credentials(accessKey, "any", "us-east-1", "dynamodb");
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
                kept == null
                        ? new WaitingClient(loop, router.endpoint(), credentials, timeoutSeconds)
                        : kept;
        try {
            return use.on(client);
        } finally {
            clients.addFirst(client);
        }
    }

    /** Makes one attempt at an operation of the API; every error is an IOException. */
    Json ask(String operation, String body) throws IOException, InterruptedException {
        return use(client -> ask(client, operation, body));
    }

    static Json ask(WaitingClient client, String operation, String body)
            throws IOException, InterruptedException {
        WaitingClient.Response response =
                client.call(operation, body.getBytes(StandardCharsets.UTF_8));
        if (!response.isSuccess()) {
            throw new IOException(
                    operation + ": " + response.errorType() + ": " + response.message());
        }
        return Json.parse(new String(response.body(), StandardCharsets.UTF_8));
    }

    /** The same for an operation of {@code stator admin}. */
    Json askAdmin(String operation, String body) throws IOException, InterruptedException {
        return Json.parse(use(client -> new AdminClient(client).ask(operation, body)));
    }

    Health health() throws IOException, InterruptedException {
        return use(client -> new AdminClient(client).health());
    }

    @Override
    public void close() {
        loop.close();
    }
}
