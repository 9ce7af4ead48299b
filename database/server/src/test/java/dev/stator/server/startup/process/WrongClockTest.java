package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.network.rpc.WallClocks;
import dev.stator.server.startup.launch.ApiCalls;
import dev.stator.server.startup.launch.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Three nodes on loopback addresses of this process; the wall clock of one jumps. */
@Tag("slow")
class WrongClockTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String WRONG = "c";
    private static final Pattern LEADER = Pattern.compile("\"Leader\":\"(\\w*)\"");

    @TempDir private Path directory;
    private final List<NodeProcess> running = new ArrayList<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(WallClocks.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private volatile long aheadMillis;
    private final WallClocks wrongClocks =
            new WallClocks(() -> System.currentTimeMillis() + aheadMillis, System::nanoTime);

    @AfterEach
    void stop() {
        logger.detachAppender(log);
        running.parallelStream().forEach(NodeProcess::close);
    }

    private void startAll(String settings, Function<String, WallClocks> clocksOf) throws Exception {
        StringBuilder text = new StringBuilder(settings + "nodes:\n");
        for (String name : NAMES) {
            text.append(
                    "  - {name: %s, zone: %s, rpc: \"127.0.0.1:%d\", http: \"127.0.0.1:0\", dataDir: %s}%n"
                            .formatted(name, name, FreePorts.next(), name));
        }
        ConfigFile file =
                ConfigFile.read(Files.writeString(directory.resolve("cluster.yaml"), text));
        List<Future<NodeProcess>> starting = new ArrayList<>();
        try (ExecutorService starters = Executors.newCachedThreadPool()) {
            for (String name : NAMES) {
                WallClocks clocks = clocksOf.apply(name);
                starting.add(
                        starters.submit(() ->
                                new NodeProcess(
                                        file.node(Settings.NONE.with(Setting.NAME, name)),
                                        1,
                                        clocks)));
            }
        }
        for (Future<NodeProcess> started : starting) {
            running.add(started.get());
        }
    }

    private String call(String operation, String body) throws IOException, InterruptedException {
        return ApiCalls.call(running.getLast(), operation, body);
    }

    /** Returns the leader of each group, or an empty name for a group without one. */
    private List<String> leaders() throws IOException, InterruptedException {
        return LEADER.matcher(ApiCalls.administer(running.getFirst(), "ListGroups", "{}"))
                .results()
                .map(leader -> leader.group(1))
                .toList();
    }

    @Test
    void aNodeWhoseClockIsWrongLeadsNothingSaysSoAndRoutesByTheTimeOfTheOthers() throws Exception {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        startAll("", name -> name.equals(WRONG) ? wrongClocks : new WallClocks());
        String table =
                "{'TableName':'things','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],"
                        + "'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'}]}";
        await().atMost(TIMEOUT)
                .until(() -> call("CreateTable", table).matches(".*(TableArn|ResourceInUse).*"));
        await().atMost(TIMEOUT)
                .until(() -> call("DescribeTable", "{'TableName':'things'}").contains("ACTIVE"));
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(leaders()).contains(WRONG));
        assertThat(log.list).isEmpty();

        aheadMillis = 1_000;

        await().atMost(TIMEOUT)
                .during(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(leaders()).isNotEmpty().isSubsetOf("a", "b"));
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .containsPattern(
                        "wall clock of this node is \\d+ ms off .*: it leads no partitions");
        String put = "{'TableName':'things','Item':{'k':{'S':'served'}}}";
        await("its router goes on").atMost(TIMEOUT).until(() -> call("PutItem", put), "{}"::equals);

        // Leaders refuse a transaction whose timestamp is more than 10 s off their clocks.
        aheadMillis = Duration.ofHours(1).toMillis();
        await().atMost(TIMEOUT).until(() -> wrongClocks.offMillis() > aheadMillis / 2);
        await("its router dates transactions by the clocks of the others")
                .atMost(TIMEOUT)
                .until(
                        () -> call("TransactWriteItems", "{'TransactItems':[{'Put':" + put + "}]}"),
                        "{}"::equals);
        await().atMost(TIMEOUT)
                .until(
                        () -> ApiCalls.administer(running.getFirst(), "ListAlarms", "{}"),
                        alarms -> alarms.contains("NodeClockWrong"));
    }

    @Test
    void signaturesAreCheckedByTheTimeOfMostNodes() throws Exception {
        long offsetMillis =
                Instant.parse("2099-06-01T12:00:00Z").toEpochMilli() - System.currentTimeMillis();
        startAll(
                "credentials: [{accessKeyId: any, secretAccessKey: any}]\n",
                name ->
                        name.equals(WRONG)
                                ? new WallClocks()
                                : new WallClocks(
                                        () -> System.currentTimeMillis() + offsetMillis,
                                        System::nanoTime));

        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(call("ListTables", "{}"))
                                .contains("Signature expired", "20990601T"));
        HttpURLConnection plain =
                (HttpURLConnection)
                        ApiCalls.uri(running.getLast().httpAddress(), "/")
                                .toURL()
                                .openConnection(Proxy.NO_PROXY);
        assertThat(plain.getHeaderField("Date")).contains("01 Jun 2099");
        plain.disconnect();
    }
}
