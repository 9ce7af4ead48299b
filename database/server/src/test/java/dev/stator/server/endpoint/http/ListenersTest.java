package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.stator.server.security.signature.SigV4Verifier;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;

/** Localhost is two addresses. */
class ListenersTest {
    private static final String[] LOOPBACKS = {"127.0.0.1", "::1"};

    private static HttpServer start(int port) throws IOException {
        HttpServerConfig config =
                new HttpServerConfig(
                        "localhost", port, 1, "us-west-2", Servers.LIMITS, Servers.TIMEOUTS);
        return HttpServer.start(
                config, SigV4Verifier.permissive(InstantSource.system()), Servers.ECHO);
    }

    private static InetAddress address(String literal) throws IOException {
        return InetAddress.getAllByName(literal)[0];
    }

    private static boolean hasIpv6() {
        try (ServerSocket _ = new ServerSocket(0, 1, address("::1"))) {
            return true;
        } catch (IOException absent) {
            return false;
        }
    }

    @Test
    void bothLoopbackAddressesAnswerOnThePortOfTheSystemsChoice() throws Exception {
        try (HttpServer server = start(0)) {
            assertThat(server.address().getAddress().getHostAddress()).isEqualTo("127.0.0.1");
            for (String host : LOOPBACKS) {
                if (host.equals("127.0.0.1") || hasIpv6()) {
                    new Socket(host, server.address().getPort()).close();
                }
            }
        }
    }

    @Test
    void aPortThatIsTakenOnOneOfThemIsTaken() throws Exception {
        for (String host : LOOPBACKS) {
            assumeTrue(host.equals("127.0.0.1") || hasIpv6(), "IPv6");
            try (ServerSocket taken = new ServerSocket(0, 1, address(host))) {
                assertThatThrownBy(() -> start(taken.getLocalPort()))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("in use");
            }
        }
    }
}
