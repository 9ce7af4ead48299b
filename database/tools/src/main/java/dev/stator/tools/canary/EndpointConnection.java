package dev.stator.tools.canary;

import dev.stator.interchange.canary.Connection;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import java.io.IOException;

/**
 * The connection of one round. Each round opens a new one, to detect a server that no longer
 * accepts connections.
 */
public final class EndpointConnection implements Connection, AutoCloseable {
    private final BlockingClient tables;
    private final BlockingClient streams;

    public EndpointConnection(ClientLoop loop, CanaryPlan.Target target, Credentials credentials) {
        tables = new BlockingClient(loop, target.tables(), credentials, TIMEOUT_SECONDS);
        streams =
                target.streams().uri().equals(target.tables().uri())
                        ? tables
                        : new BlockingClient(loop, target.streams(), credentials, TIMEOUT_SECONDS);
    }

    @Override
    public Reply call(String target, byte[] body) throws IOException, InterruptedException {
        BlockingClient.Response response =
                (target.startsWith(STREAMS) ? streams : tables).call(target, body);
        return new Reply(response.status(), response.body());
    }

    @Override
    public void close() {
        tables.close();
        streams.close();
    }
}
