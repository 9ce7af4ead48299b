package dev.stator.server.monitoring.canary;

import dev.stator.interchange.canary.Connection;
import dev.stator.protocol.messages.CanaryMessage.CanaryEndpoint;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.security.signature.CanaryKey;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;

/** The connection to a node's client port for one round of canary checks. One thread owns it. */
final class NodeConnection implements Connection, AutoCloseable {
    /** This exceeds the largest page that the API returns. */
    private static final int ANSWER_BYTES_MAX = 10_000_000;

    private final ClientConnection connection;
    private final CanaryKey.Signer signer;
    private final InstantSource clock;

    NodeConnection(CanaryEndpoint endpoint, InstantSource clock) {
        this.clock = clock;
        URI url = URI.create(endpoint.url());
        connection =
                new ClientConnection(
                        url,
                        ClientConnection.Route.OWN_NODE,
                        Duration.ofSeconds(TIMEOUT_SECONDS),
                        ANSWER_BYTES_MAX);
        signer = new CanaryKey(endpoint.secret()).signerFor(url.getRawAuthority());
    }

    @Override
    public Reply call(String target, byte[] body) throws IOException {
        Map<String, String> headers =
                new LinkedHashMap<>(signer.headers(target, body, clock.instant()));
        headers.put("Content-Type", "application/x-amz-json-1.0");
        ClientConnection.BufferedAnswer answer = connection.post(headers, body);
        return new Reply(answer.status(), answer.body());
    }

    @Override
    public void close() {
        connection.close();
    }
}
