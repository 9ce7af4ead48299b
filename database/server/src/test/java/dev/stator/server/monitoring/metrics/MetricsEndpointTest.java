package dev.stator.server.monitoring.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetricsEndpointTest {
    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD"})
    void aHalfSentRequestHoldsUpNoOther(String method) throws Exception {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (MetricsEndpoint endpoint =
                        MetricsEndpoint.start(
                                new InetSocketAddress(host, 0), _ -> true, Scrape::new);
                Socket slow = new Socket(host, endpoint.address().getPort())) {
            slow.getOutputStream().write("GET /metrics HTTP/1.1\r\nHo".getBytes(US_ASCII));
            // The first of these may overtake the slow one.
            for (int i = 0; i < 2; i++) {
                try (Socket scrape = new Socket(host, endpoint.address().getPort())) {
                    scrape.setSoTimeout(8_000);
                    scrape.getOutputStream()
                            .write((method + " /metrics HTTP/1.0\r\n\r\n").getBytes(US_ASCII));
                    assertThat(new String(scrape.getInputStream().readAllBytes(), US_ASCII))
                            .startsWith("HTTP/1.1 200");
                }
            }
        }
    }
}
