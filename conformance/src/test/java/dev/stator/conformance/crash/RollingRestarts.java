package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.apache.hc.client5.http.DnsResolver;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.PutItemRequest;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/**
 * Gives one node after the other SIGTERM and starts it again. Meanwhile clients write that have the
 * SDK's default retries and one name for all nodes. No request may fail, and no write be lost.
 */
final class RollingRestarts {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int WRITES = 10;

    /** Between the writes of a client, so that a node that starts has the processors. */
    private static final Duration INTERVAL = Duration.ofMillis(60);

    /** So that clients go back to a node as soon as it listens again, ready or not. */
    private static final Duration CONNECTION_LIFE = Duration.ofMillis(100);

    private final ThreeProcesses cluster;
    private final KeyedTable table;
    private final Writers writers;

    interface Start {
        void start(String name) throws IOException;
    }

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
            if (call.request() instanceof PutItemRequest) {
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }
    }

    /** Starts the clients, once all nodes are ready. */
    RollingRestarts(ThreeProcesses cluster, KeyedTable table) {
        this.cluster = cluster;
        this.table = table;
        ThreeProcesses.NAMES.forEach(this::awaitReady);
        writers = new Writers(table, cluster, 1, "rolling-", this::clientOfAll);
    }

    DynamoDbClient clientOfAll(String first) {
        return cluster.clientBuilder(first)
                .overrideConfiguration(options -> options.addExecutionInterceptor(new Paced()))
                .httpClientBuilder(connectionsToAll(first))
                .build();
    }

    DynamoDbStreamsClient streamsOfAll(String first) {
        return DynamoDbStreamsClient.builder()
                .endpointOverride(cluster.endpoint(first))
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("any", "any")))
                .httpClientBuilder(connectionsToAll(first))
                .build();
    }

    private Apache5HttpClient.Builder connectionsToAll(String first) {
        List<String> names = new ArrayList<>(ThreeProcesses.NAMES);
        Collections.rotate(names, -names.indexOf(first));
        List<InetSocketAddress> addresses =
                names.stream()
                        .map(cluster::endpoint)
                        .map(uri -> new InetSocketAddress(uri.getHost(), uri.getPort()))
                        .toList();
        return Apache5HttpClient.builder()
                .dnsResolver(new AllNodes(addresses))
                .connectionTimeToLive(CONNECTION_LIFE);
    }

    private void awaitReady(String name) {
        await(name)
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .until(() -> cluster.status(name, "/ready") == 200);
    }

    /**
     * Restarts these nodes one by one, and then reads every acknowledged write through each.
     *
     * @return the keys of these writes
     */
    Set<String> restart(List<String> names, Start start) throws Exception {
        awaitWrites();
        for (String name : names) {
            assertThat(cluster.terminate(name)).as(cluster.output(name)).isZero();
            awaitWrites();
            start.start(name);
            awaitReady(name);
            awaitWrites();
        }
        Set<String> acknowledged = Set.copyOf(writers.acknowledged());
        for (String name : names) {
            try (DynamoDbClient client = clientOfAll(name)) {
                assertThat(table.storedKeys(client).containsAll(acknowledged)).as(name).isTrue();
            }
        }
        assertThat(writers.lastFailure()).isEmpty();
        return acknowledged;
    }

    private void awaitWrites() throws IOException {
        writers.awaitMore(WRITES, ThreeProcesses.NAMES);
    }

    /** Waits until the cluster is healthy, which none below feature level 9 is known to be. */
    void awaitLevelNine() throws IOException {
        await("level 9")
                .atMost(TIMEOUT)
                .until(() -> cluster.tool("admin", "health").startsWith("healthy"));
        awaitWrites();
    }

    /** Stops the clients, and returns the keys of all their writes. */
    Set<String> finish() throws InterruptedException {
        stop();
        assertThat(writers.lastFailure()).isEmpty();
        return writers.acknowledged();
    }

    void stop() throws InterruptedException {
        writers.stop();
    }
}
