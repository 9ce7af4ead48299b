package dev.stator.server.network.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<AutoCloseable> parts = new ArrayList<>();

    /** Both ends of a connection that has made one call. */
    private record Open(ClientConnection client, Socket server) {
        /** Throws if the client does not close the connection in time. */
        void awaitClose() throws IOException {
            server.setSoTimeout((int) LONG.toMillis());
            server.getInputStream().readAllBytes();
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : parts) {
            part.close();
        }
    }

    private Open open() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            URI url = URI.create("http://127.0.0.1:" + listener.getLocalPort() + "/");
            var client = new ClientConnection(url, ClientConnection.Route.OWN_NODE, LONG, 100);
            var call = new FutureTask<>(() -> client.post(Map.of(), new byte[0]));
            Thread.startVirtualThread(call);
            Socket server = listener.accept();
            parts.addAll(List.of(client, server));
            assertThat(server.getInputStream().read()).isEqualTo('P');
            server.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
            assertThat(call.get().status()).isEqualTo(200);
            return new Open(client, server);
        }
    }

    private Open keep(IdleConnections<String> idle, String server) throws Exception {
        Open open = open();
        idle.keep(server, open.client);
        return open;
    }

    @Test
    void theNewestOfAServerIsTakenFirstAndTheOldestOfAllIsEvicted() throws Exception {
        var idle = new IdleConnections<String>(3, LONG, Optional.empty());
        Open oldest = keep(idle, "a");
        Open older = keep(idle, "a");
        Open newer = keep(idle, "a");
        Open other = keep(idle, "b");

        oldest.awaitClose();
        assertThat(idle.take("a")).containsSame(newer.client);
        assertThat(idle.take("a")).containsSame(older.client);
        assertThat(idle.take("a")).isEmpty();
        assertThat(idle.take("b")).containsSame(other.client);
    }

    @Test
    void anExpiredConnectionIsNotTaken() throws Exception {
        var idle = new IdleConnections<String>(3, Duration.ZERO, Optional.empty());
        Open expired = keep(idle, "a");

        assertThat(idle.take("a")).isEmpty();
        expired.awaitClose();
    }

    @Test
    void aTimerClosesEachConnectionWhenItExpires() throws Exception {
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            var idle = new IdleConnections<String>(3, Duration.ofMillis(200), Optional.of(timer));
            Open first = keep(idle, "a");
            Open second = keep(idle, "b");

            first.awaitClose();
            second.awaitClose();
            keep(idle, "a").awaitClose();
        }
    }

    @Test
    void oneServersConnectionsCanBeClosedAndAClosedPoolKeepsNone() throws Exception {
        var idle = new IdleConnections<String>(3, LONG, Optional.empty());
        Open failed = keep(idle, "a");
        Open other = keep(idle, "b");

        idle.closeAllOf("a");
        failed.awaitClose();
        assertThat(idle.take("b")).containsSame(other.client);

        idle.keep("b", other.client);
        idle.close();
        other.awaitClose();
        keep(idle, "b").awaitClose();
    }
}
