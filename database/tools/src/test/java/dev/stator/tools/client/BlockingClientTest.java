package dev.stator.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BlockingClientTest {
    private static final byte[] BODY = "{}".getBytes(UTF_8);

    /** The loop stands still until the call has timed out, and connects only then. */
    @Test
    void theConnectionOfACallThatHasTimedOutIsClosedEvenIfItComesLate() throws Exception {
        CountDownLatch stall = new CountDownLatch(1);
        try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                ClientLoop loop = new ClientLoop();
                BlockingClient client =
                        new BlockingClient(
                                loop,
                                new Endpoint(
                                        "test",
                                        URI.create("http://127.0.0.1:" + server.getLocalPort())),
                                new Credentials("any", "any", "us-east-1", "dynamodb"),
                                1)) {
            server.setSoTimeout((int) TimeUnit.MINUTES.toMillis(1));
            loop.thread().execute(new FutureTask<>(() -> stall.await(1, TimeUnit.MINUTES)));
            assertThatThrownBy(() -> client.call("PutItem", BODY))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("no answer in 1 s");
            stall.countDown();

            // A connection that stayed open could carry the answer of one call to another.
            try (Socket late = server.accept();
                    InputStream sent = late.getInputStream()) {
                late.setSoTimeout((int) TimeUnit.SECONDS.toMillis(30));
                assertThat(sent.read()).isEqualTo(-1);
            }
        }
    }
}
