package dev.stator.conformance.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.faults.kinds.FaultKind;
import dev.stator.tools.cli.ToolsCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Real clients and Stator's own tools, on a server with all faults. */
class FaultyClientsTest {
    private static final int ITEMS = 300;

    @TempDir private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    static Settings withFaults(String faults) {
        int seed = Integer.getInteger("stator.seed", new Random().nextInt(1_000_000));
        System.out.println("-Dstator.seed=" + seed);
        return Settings.NONE
                .with(Setting.FAULTS, faults)
                .with(Setting.FAULT_SEED, Integer.toString(seed));
    }

    @Test
    void eachKindFindsItsMistakeAndBlamesNoCorrection() throws Exception {
        String python = Installed.pythonWithBoto3(directory);
        int port = Loopback.freePort("127.0.0.1");
        Settings settings =
                withFaults("none")
                        .with(Setting.REGIONS, "us-east-1,eu-west-1")
                        .with(Setting.LAMBDA_ENDPOINT, "http://127.0.0.1:" + port);
        try (Stator stator = Stator.startInMemory(settings)) {
            String script = Path.of("../examples/python/mistakes.py").toAbsolutePath().toString();
            Installed.Result result =
                    Installed.run(
                            directory,
                            List.of(python, script, stator.endpoint().toString(), "" + port));

            assertThat(result.exitCode()).as(result.output()).isZero();
            for (FaultKind kind : FaultKind.values()) {
                assertThat(result.output()).contains("found " + kind.word() + ":");
            }
        }
    }

    private void run(Stator stator, String... arguments) {
        var err = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--endpoint=" + stator.endpoint());
        int exitCode =
                new ToolsCommand(
                                new PrintStream(out, true, UTF_8),
                                new PrintStream(err, true, UTF_8))
                        .execute(all.toArray(String[]::new));
        assertThat(exitCode).as("%s%s", out.toString(UTF_8), err.toString(UTF_8)).isZero();
    }

    @Test
    void importExportAndTailLoseNothing() throws Exception {
        List<String> rows =
                IntStream.range(0, ITEMS).mapToObj("{\"id\":\"%d\"}"::formatted).toList();
        String input = Files.write(directory.resolve("in.jsonl"), rows).toString();
        Path output = directory.resolve("out.jsonl");
        String state = "--state=" + directory.resolve("state");
        try (Stator stator = Stator.startInMemory(withFaults("all=0.3,slow-answer,slow-table=1"));
                DynamoDbClient client = stator.client()) {
            run(stator, "import", "--key=id", "--table=rows", state, input);
            run(stator, "export", "--table=rows", "--consistent", "--output=" + output);
            assertThat(Files.readAllLines(output)).hasSize(ITEMS).doesNotHaveDuplicates();

            client.updateTable(it ->
                    it.tableName("rows")
                            .streamSpecification(stream ->
                                    stream.streamEnabled(true).streamViewType("KEYS_ONLY")));
            Waiters.of(client).waitUntilTableExists(it -> it.tableName("rows"));
            Files.write(
                    Path.of(input), rows.stream().map(it -> it.replace(":\"", ":\"x")).toList());
            run(stator, "import", "--table=rows", state, input);
            assertThat(
                            client.scanPaginator(it -> it.tableName("rows").consistentRead(true))
                                    .items())
                    .hasSize(2 * ITEMS)
                    .doesNotHaveDuplicates();

            out.reset();
            var tail = new FutureTask<>(() -> run(stator, "tail", "rows", "--from-start"), true);
            Thread.ofVirtual().start(tail);
            await().atMost(Duration.ofMinutes(2)).until(() -> out.size() > 0 || tail.isDone());
            client.updateTable(it ->
                    it.tableName("rows")
                            .streamSpecification(stream -> stream.streamEnabled(false)));
            tail.get(2, TimeUnit.MINUTES);
            assertThat(out.toString(UTF_8).lines()).hasSize(ITEMS).doesNotHaveDuplicates();
        }
    }
}
