package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.hc.client5.http.DnsResolver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A cluster of the release 1df0cc7d is upgraded as the manual says, with its feature level held. It
 * goes back, and is upgraded for good. Each process in turn gets SIGTERM, while clients write that
 * have the SDK's default retries and one name for all nodes. The archive holds the classes of that
 * release; its libraries are those of this version.
 */
class RollingUpgradeTest {
    private static final KeyedTable TABLE = new KeyedTable("upgrades", "p");
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int WRITES = 20;

    /** Between the writes of a client, so that a node that starts has the processors. */
    private static final Duration PACE = Duration.ofMillis(15);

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

    private static final class Paced implements ExecutionInterceptor {
        @Override
        public void beforeExecution(Context.BeforeExecution call, ExecutionAttributes attributes) {
            LockSupport.parkNanos(PACE.toNanos());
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
                .overrideConfiguration(options -> options.addExecutionInterceptor(new Paced()))
                .httpClientBuilder(
                        Apache5HttpClient.builder()
                                .dnsResolver(new AllNodes(addresses))
                                .connectionTimeToLive(CONNECTION_LIFE))
                .build();
    }

    private static void awaitReady(ThreeProcesses cluster, String name) {
        await(name).atMost(PATIENCE).until(() -> cluster.status(name, "/ready") == 200);
    }

    private interface Start {
        void start(String name) throws IOException;
    }

    /** Restarts these nodes one by one, and then reads every acknowledged write through each. */
    private static void replace(
            ThreeProcesses cluster, Writers writers, List<String> names, Start start)
            throws Exception {
        for (String name : names) {
            assertThat(cluster.terminate(name)).as(cluster.output(name)).isZero();
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
            start.start(name);
            awaitReady(cluster, name);
            writers.awaitMore(WRITES, ThreeProcesses.NAMES);
        }
        Set<String> acknowledged = Set.copyOf(writers.acknowledged());
        for (String name : names) {
            try (DynamoDbClient client = clientOfAll(cluster, name)) {
                assertThat(TABLE.storedKeys(client).containsAll(acknowledged)).as(name).isTrue();
            }
        }
        assertThat(writers.lastFailure()).isEmpty();
    }

    /**
     * The check must cope with nodes of both versions, and find no cause to stop. It may say to
     * wait: below level 9, a replica that is being written can be reported as behind its leader.
     */
    private static void checkUpgrade(ThreeProcesses cluster, Path directory) {
        String state = "--state=" + directory.resolve("upgrade-check.json");
        assertThat(cluster.tool("admin", "upgrade-check", "--accept", state))
                .containsPattern("^(go: |wait: the cluster cannot spare a node now)");
    }

    @Test
    void noRequestFailsAndNoWriteIsLost(@TempDir Path directory) throws Exception {
        Path released =
                Path.of(
                        Objects.requireNonNull(getClass().getResource("/released/1df0cc7d.jar"))
                                .toURI());
        ThreeProcesses cluster = new ThreeProcesses(directory);
        cluster.allowCanaries();
        Start old = name -> cluster.startReleased(name, released);
        Start held = name -> cluster.startWith(name, "featureLevel: 8");
        try {
            for (String name : ThreeProcesses.NAMES) {
                old.start(name);
            }
            cluster.createTable(TABLE);
            ThreeProcesses.NAMES.forEach(name -> awaitReady(cluster, name));
            Writers writers = new Writers(TABLE, cluster, 1, name -> clientOfAll(cluster, name));
            try {
                writers.awaitMore(WRITES, ThreeProcesses.NAMES);
                replace(cluster, writers, List.of("alpha", "beta"), held);
                checkUpgrade(cluster, directory);
                replace(cluster, writers, List.of("gamma"), held);
                assertThat(cluster.tool("admin", "health")).contains("below feature level 9");

                replace(cluster, writers, ThreeProcesses.NAMES, old);
                replace(cluster, writers, ThreeProcesses.NAMES, cluster::start);
                await("level 9, which the verdict needs")
                        .atMost(PATIENCE)
                        .until(() -> cluster.tool("admin", "health").startsWith("healthy"));
                writers.awaitMore(WRITES, ThreeProcesses.NAMES);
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
