package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.hc.client5.http.DnsResolver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Each process in turn gets SIGTERM and is started again, while clients write that have the SDK's
 * default retries and one name for all nodes.
 */
class RollingRestartTest {
    private static final KeyedTable TABLE = new KeyedTable("restarts", "p");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int WRITES = 50;

    /** So that clients go back to a node as soon as it listens again, ready or not. */
    private static final Duration CONNECTION_LIFE = Duration.ofMillis(100);

    /** A name with several addresses: a client connects to the first one that accepts. */
    private record AllNodes(List<InetSocketAddress> addresses) implements DnsResolver {
        @Override
        public List<InetSocketAddress> resolve(String host, int port) {
            return addresses;
        }

        @Override
        public InetAddress[] resolve(String host) {
            return addresses.stream()
                    .map(InetSocketAddress::getAddress)
                    .toArray(InetAddress[]::new);
        }

        @Override
        public String resolveCanonicalHostname(String host) {
            return host;
        }
    }

    private static DynamoDbClient clientOfAll(ThreeProcesses cluster, String first) {
        List<String> names = new ArrayList<>(ThreeProcesses.NAMES);
        Collections.rotate(names, -names.indexOf(first));
        List<InetSocketAddress> addresses =
                names.stream()
                        .map(cluster::endpoint)
                        .map(uri -> new InetSocketAddress(uri.getHost(), uri.getPort()))
                        .toList();
        return cluster.clientBuilder(first)
                .httpClientBuilder(
                        Apache5HttpClient.builder()
                                .dnsResolver(new AllNodes(addresses))
                                .connectionTimeToLive(CONNECTION_LIFE))
                .build();
    }

    private static void awaitReady(ThreeProcesses cluster, String name) {
        await(name).atMost(PATIENCE).until(() -> cluster.status(name, "/ready") == 200);
    }

    @Test
    void noRequestFailsAndNoWriteIsLost(@TempDir Path directory) throws Exception {
        ThreeProcesses cluster = new ThreeProcesses(directory);
        try {
            for (String name : ThreeProcesses.NAMES) {
                cluster.start(name);
            }
            cluster.createTable(TABLE);
            ThreeProcesses.NAMES.forEach(name -> awaitReady(cluster, name));
            Writers writers = new Writers(TABLE, cluster, 1, name -> clientOfAll(cluster, name));
            try {
                writers.awaitMore(WRITES, ThreeProcesses.NAMES);
                for (String name : ThreeProcesses.NAMES) {
                    assertThat(cluster.terminate(name)).as(cluster.output(name)).isZero();
                    writers.awaitMore(WRITES, ThreeProcesses.NAMES);
                    cluster.start(name);
                    awaitReady(cluster, name);
                    writers.awaitMore(WRITES, ThreeProcesses.NAMES);
                }
            } finally {
                writers.stop();
            }

            assertThat(writers.lastFailure()).isEmpty();
            try (DynamoDbClient client = clientOfAll(cluster, "alpha")) {
                assertThat(TABLE.storedKeys(client)).isEqualTo(writers.acknowledged());
            }
        } finally {
            cluster.stop();
        }
    }
}
