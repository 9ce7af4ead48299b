package dev.stator.conformance.crash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.KeyedTable;
import dev.stator.interchange.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Compares the report and the alarms with what a client sees that tries every router and partition.
 */
@Tag("soak")
class ReportedOutageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int TRY_EVERY_MILLIS = 100;

    private final ThreeProcesses cluster;
    private final List<DynamoDbClient> clients = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger keys = new AtomicInteger();

    /** The errors of the tries that no router served. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    ReportedOutageTest(@TempDir Path directory) throws IOException {
        cluster = new ThreeProcesses(directory);
    }

    @BeforeEach
    void start() throws IOException {
        cluster.allowCanaries();
        for (String name : ThreeProcesses.NAMES) {
            cluster.start(name);
            clients.add(
                    cluster.clientBuilder(name)
                            .overrideConfiguration(each ->
                                    each.retryStrategy(AwsRetryStrategy.doNotRetry())
                                            .apiCallTimeout(Duration.ofSeconds(1)))
                            .build());
        }
        cluster.createTable(new KeyedTable("outages", "p"));
        await().atMost(TIMEOUT).during(Duration.ofSeconds(5)).until(this::writes);
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.close();
        clients.forEach(DynamoDbClient::close);
        cluster.stop();
    }

    /** Returns whether any router writes the next key. */
    private boolean writes() throws InterruptedException {
        var item = Map.of("p", AttributeValue.fromS("key" + keys.incrementAndGet()));
        List<Callable<Object>> calls = new ArrayList<>();
        clients.forEach(client ->
                calls.add(() -> client.putItem(put -> put.tableName("outages").item(item))));
        List<Future<Object>> ended = threads.invokeAll(calls);
        if (ended.stream().anyMatch(call -> call.state() == Future.State.SUCCESS)) {
            return true;
        }
        ended.forEach(call ->
                failures.merge(call.exceptionNow().getClass().getSimpleName(), 1, Integer::sum));
        return false;
    }

    private double reportedSeconds() {
        return Double.parseDouble(
                Json.parse(cluster.tool("admin", "availability", "--json"))
                        .member("SilentSeconds")
                        .text());
    }

    private static void letPass(int seconds) {
        await().atMost(TIMEOUT).pollDelay(Duration.ofSeconds(seconds)).until(() -> true);
    }

    private void awaitReady() {
        for (String name : ThreeProcesses.NAMES) {
            await().atMost(TIMEOUT).until(() -> cluster.status(name, "/ready") == 200);
        }
    }

    private void kill(String... names) throws Exception {
        cluster.kill(names);
        letPass(15);
        for (String name : names) {
            cluster.start(name);
        }
    }

    /** Returns when the last of the nodes was frozen. */
    private long freeze(String... names) throws Exception {
        for (String name : names) {
            cluster.hang(name);
        }
        long frozenNanos = System.nanoTime();
        letPass(10);
        for (String name : names) {
            cluster.goOn(name);
        }
        return frozenNanos;
    }

    private void assertAgrees(String name, Executable fault) throws Throwable {
        double before = reportedSeconds();
        failures.clear();
        List<Future<Boolean>> tries = new CopyOnWriteArrayList<>();
        try (var timer = Executors.newSingleThreadScheduledExecutor()) {
            var _ =
                    timer.scheduleAtFixedRate(
                            () -> tries.add(threads.submit(this::writes)),
                            0,
                            TRY_EVERY_MILLIS,
                            TimeUnit.MILLISECONDS);
            fault.execute();
            awaitReady();
            letPass(5);
        }
        double seen = 0;
        for (Future<Boolean> each : tries) {
            seen += each.get() ? 0 : TRY_EVERY_MILLIS / 1e3;
        }
        assertThat(reportedSeconds() - before)
                .as(() -> name + ": " + failures + "\n" + cluster.tool("admin", "availability"))
                .isCloseTo(seen, within(Math.max(2, seen / 10)));
    }

    @Test
    void theReportedOutageIsTheClients() throws Throwable {
        assertAgrees("a kill", () -> kill("gamma"));
        assertAgrees("a freeze", () -> freeze("alpha"));
        assertAgrees("a lost quorum", () -> kill("alpha", "gamma"));
        assertAgrees("no node", () -> kill("alpha", "beta", "gamma"));

        double before = reportedSeconds();
        long beganNanos = freeze("alpha", "gamma");
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(this::writes);
        double seen = (System.nanoTime() - beganNanos) / 1e9;
        awaitReady();
        assertThat(reportedSeconds() - before).as("without clients").isCloseTo(seen, within(2.0));
    }

    @Test
    void aDeadNodeIsOneWarning() throws InterruptedException {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() ->
                        cluster.tool("admin", "availability", "--measure", "canary")
                                .contains("a gamma"));
        cluster.kill("gamma");
        letPass(150);

        assertThat(cluster.tool("admin", "alarms").lines())
                .filteredOn(line -> line.matches("(warning|critical): .*"))
                .singleElement()
                .asString()
                .startsWith("warning: NodeUnheard (gamma) on node ")
                .contains("alpha", "beta");
    }
}
