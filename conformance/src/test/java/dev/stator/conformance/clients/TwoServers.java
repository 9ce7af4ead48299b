package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/** Two servers behind proxies, and a table's name of its own for each test. */
abstract class TwoServers {
    private static final AtomicInteger TABLES = new AtomicInteger();

    /** Each subclass has its own, since several may run in one process at once. */
    private static final Map<Class<?>, List<Stator>> SERVERS = new ConcurrentHashMap<>();

    @TempDir Path directory;
    ApiProxy from;
    ApiProxy to;
    CopiedTable source;
    CopiedTable target;
    private final List<ToolRun> runs = new ArrayList<>();

    @BeforeAll
    static void startServers(TestInfo test) throws Exception {
        SERVERS.put(
                test.getTestClass().orElseThrow(),
                List.of(Stator.startInMemory(), Stator.startInMemory()));
    }

    @AfterAll
    static void stopServers(TestInfo test) {
        Objects.requireNonNull(SERVERS.remove(test.getTestClass().orElseThrow()))
                .forEach(Stator::close);
    }

    @BeforeEach
    void startProxies() throws IOException {
        String name = "orders" + TABLES.incrementAndGet();
        List<Stator> servers = Objects.requireNonNull(SERVERS.get(getClass()));
        Stator first = servers.getFirst();
        Stator second = servers.getLast();
        from = new ApiProxy(first.endpoint());
        to = new ApiProxy(second.endpoint());
        source = new CopiedTable(first.client(), name);
        target = new CopiedTable(second.client(), name);
    }

    @AfterEach
    void stopProxies() {
        runs.forEach(ToolRun::close);
        from.close();
        to.close();
        source.client().close();
        target.client().close();
    }

    Path state() {
        return directory.resolve("state");
    }

    /** Starts a command from the source to the target. */
    ToolRun run(String command, String... flags) {
        return run(from, to, command, flags);
    }

    ToolRun runBack(String command, String... flags) {
        return run(to, from, command, flags);
    }

    private ToolRun run(ApiProxy origin, ApiProxy destination, String command, String... flags) {
        List<String> all = new ArrayList<>(List.of(command, "--table=" + source.name()));
        all.addAll(List.of("--from=" + origin.endpoint(), "--to=" + destination.endpoint()));
        all.addAll(List.of(flags));
        for (String usual : List.of("--state=" + state(), "--late-writes=0")) {
            if (all.stream()
                    .noneMatch(flag -> flag.startsWith(usual.substring(0, usual.indexOf('='))))) {
                all.add(usual);
            }
        }
        runs.add(new ToolRun(all));
        return runs.getLast();
    }

    /** Creates a source with a stream and ten items, and follows it. */
    ToolRun follow(String... flags) {
        source.create("NEW_IMAGE").fill(10);
        return run(
                        "copy",
                        Stream.concat(Stream.of("--follow"), Stream.of(flags))
                                .toArray(String[]::new))
                .says("caught up");
    }

    void awaitEqual() {
        await().atMost(ToolRun.PATIENCE)
                .untilAsserted(() -> assertThat(target.items()).isEqualTo(source.items()));
    }

    /** Returns the files of replaced items. */
    List<Path> replaced() throws IOException {
        try (Stream<Path> files = Files.list(state())) {
            return files.filter(file -> file.toString().endsWith(".jsonl")).toList();
        }
    }
}
