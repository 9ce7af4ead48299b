package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RefusedConnectionsTest {
    private final AtomicLong now = new AtomicLong();
    private final RefusedConnections refused = new RefusedConnections(now::get);

    private String line(int host, String reason) {
        return refused.line(InetSocketAddress.createUnresolved("host-" + host, 1), reason);
    }

    @Test
    void theSameIsSaidOnceAMinuteAndOfDifferentOnesTen() {
        assertThat(line(1, "no")).isEqualTo("no connection with host-1: no");
        assertThat(line(1, "no")).isEmpty();
        for (int i = 2; i <= RefusedConnections.LINES_MAX; i++) {
            assertThat(line(i, "no")).isNotEmpty();
        }
        assertThat(line(100, "no")).isEmpty();

        now.addAndGet(TimeUnit.MINUTES.toNanos(1));

        assertThat(line(1, "no"))
                .isEqualTo("no connection with host-1: no (1 more since the last such line)");
        assertThat(line(2, "no")).isEqualTo("no connection with host-2: no");
    }
}
