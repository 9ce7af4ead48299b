package dev.stator.conformance.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.stator.conformance.clients.Installed;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of docs/use/testing.md with the real frameworks, on the built packages. */
@Tag("soak")
class TestFrameworksTest {
    private static final Path LIBRARIES = Checkout.ROOT.resolve("client-libraries");
    private static final int COPIES = 3;
    private static final String FAULT_SEED = "STATOR_FAULT_SEED=7";

    @TempDir private Path directory;

    /** Returns the files of a kind of package, for all platforms with an installed Java. */
    private static List<String> packaged(String kind) throws Exception {
        String script = Checkout.ROOT.resolve("bin/package").toString();
        // Each line has a file's path, and then its size.
        return Checkout.run(Checkout.ROOT, script, kind + ":portable")
                .lines()
                .filter(line -> line.startsWith("/"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .toList();
    }

    private Path copyOf(Path example) throws Exception {
        Checkout.run(directory, "cp", "-R", example.toString(), "a project");
        return directory.resolve("a project");
    }

    /** Runs a command with a profile that does not exist, as a developer's would be in the way. */
    private static String run(Path project, String... command) throws Exception {
        return Checkout.run(project, inEnvironment(command).toArray(String[]::new));
    }

    private static List<String> inEnvironment(String... command) {
        return Stream.concat(
                        Stream.of(
                                "env",
                                "NO_COLOR=1",
                                "AWS_PROFILE=absent",
                                "AWS_EC2_METADATA_DISABLED=true",
                                "JAVA_HOME=" + System.getProperty("java.home")),
                        Stream.of(command))
                .toList();
    }

    @Test
    void jestAndVitest() throws Exception {
        Path project = copyOf(LIBRARIES.resolve("node/examples"));
        List<String> install =
                new ArrayList<>(List.of("npm", "install", "--no-audit", "--no-fund"));
        install.addAll(packaged("npm"));
        run(project, install.toArray(String[]::new));
        for (String type : List.of("cjs", "mjs")) {
            for (int copy = 1; copy < COPIES; copy++) {
                Files.copy(
                        project.resolve("sessions.test." + type),
                        project.resolve(copy + ".test." + type));
            }
        }

        assertThat(run(project, "node_modules/.bin/jest", "--maxWorkers=2", "--no-cache"))
                .contains(6 * COPIES + " passed");
        assertThat(run(project, "node_modules/.bin/vitest", "run", "--maxWorkers=2"))
                .contains(8 * COPIES + " passed");
        // The files of a worker then share the application's client, and the key that it has read.
        assertThat(
                        run(
                                project,
                                "node_modules/.bin/vitest",
                                "run",
                                "--maxWorkers=1",
                                "--no-isolate"))
                .contains(8 * COPIES + " passed");
        theServerEndsWithAKilled(project, "node_modules/.bin/jest");
        theServerEndsWithAKilled(project, "node_modules/.bin/vitest", "run");

        aCallOutlastsAPause(
                project, "node", "-e", "require('stator-db/testing').newAccount().reset()");
        jestTakesAProjectAsItIs(project);
        aFailureShowsItsFaults(project);

        Files.writeString(
                project.resolve("key.test.cjs"),
                "process.env.AWS_ACCESS_KEY_ID = '000000000000'; test('any', () => {});");
        assertThatThrownBy(() -> run(project, "node_modules/.bin/jest", "key.test.cjs"))
                .hasMessageContaining("have changed AWS_ACCESS_KEY_ID");
    }

    private static void aFailureShowsItsFaults(Path project) throws Exception {
        String test =
                """
                test('leaves an order', () => account.injectFault('error-before', { times: 100 }));
                describe('with hooks', () => {
                  beforeAll(() => count());
                  afterEach(async () => {
                    await account.reset();
                    throw new Error('a hook fails');
                  });
                  test('counts', async () => {
                    await account.injectFault('error-after', { operation: 'PutItem', table: 'sessions' });
                    await logIn('second');
                    expect(await count()).toBe(2);
                  });
                });
                test('counts in another account', async () => {
                  const own = newAccount();
                  const client = new DynamoDB(own.config);
                  const key = { id: { S: 'second' } };
                  await client.putItem({ TableName: 'sessions', Item: key });
                  const { Item } = await client.getItem({ TableName: 'sessions', Key: key });
                  await own.drop();
                  expect(Item).toBeDefined();
                });
                test.concurrent('counts beside others', async () => {
                  const own = newAccount();
                  const client = new DynamoDB(own.config);
                  await own.injectFault('stale-read', { operation: 'ExecuteStatement' });
                  await client.deleteItem({ TableName: 'sessions', Key: (await client.scan({ TableName: 'sessions' })).Items.map(({ id }) => ({ id }))[0] });
                  expect((await client.executeStatement({ Statement: 'SELECT * FROM sessions' })).Items).toEqual([]);
                });
                """;
        Path part = Files.createDirectory(project.resolve("faulty"));
        String options = "{ seed: '../seed', faults: 'stale-read=1' }";
        Files.writeString(
                part.resolve("jest.config.cjs"),
                "module.exports = require('stator-db/jest').withStator(%s, { testMatch: ['**/a.cjs'] });"
                        .formatted(options));
        Files.writeString(
                part.resolve("a.cjs"),
                "const { account, newAccount } = require('stator-db/testing'), { count, logIn } = require('../sessions.cjs'), { DynamoDB } = require('@aws-sdk/client-dynamodb');"
                        + test);
        Files.writeString(
                part.resolve("vitest.config.mjs"),
                "import { stator } from 'stator-db/vitest'; export default { plugins: [stator(%s)], test: { globals: true, include: ['a.mjs'] } };"
                        .formatted(options));
        Files.writeString(
                part.resolve("a.mjs"),
                "import { account, newAccount } from 'stator-db/testing'; import { count, logIn } from '../sessions.cjs'; import { DynamoDB } from '@aws-sdk/client-dynamodb';"
                        + test);
        for (String runner : List.of("jest -c jest.config.cjs", "vitest run")) {
            assertThatThrownBy(() ->
                            run(part, (FAULT_SEED + " ../node_modules/.bin/" + runner).split(" ")))
                    .hasMessageContainingAll(
                            FAULT_SEED,
                            "PutItem, error-after",
                            "Scan, stale-read",
                            "of newAccount()",
                            "GetItem, stale-read",
                            "ExecuteStatement, stale-read");
        }
    }

    /** Its configuration is a function in another directory, and mocks all modules. */
    private static void jestTakesAProjectAsItIs(Path project) throws Exception {
        Path part = Files.createDirectory(project.resolve("part"));
        Files.writeString(
                part.resolve("jest.config.cjs"),
                """
                const config = async () => ({ testMatch: ['**/*.own.cjs'], automock: true });
                module.exports = require('stator-db/jest').withStator({ seed: '../seed' }, config);
                """);
        for (String name : List.of("a.own.cjs", "b.own.cjs")) {
            Files.writeString(
                    part.resolve(name),
                    """
                    const { account } = require('stator-db/testing');
                    jest.disableAutomock();
                    process.env.AWS_ACCESS_KEY_ID = 'made-up';
                    const { count, logIn } = require('../sessions.cjs');
                    beforeAll(async () => {
                      expect(await count()).toBe(1);
                      await logIn('saved');
                      await account.saveState('two');
                    });
                    test.each([1, 2])('test %i', async () => {
                      expect(await count()).toBe(1);
                      await account.restoreState('two');
                      expect(await count()).toBe(2);
                    });
                    afterAll(async () => expect(await count()).toBe(2));
                    """);
        }
        assertThat(run(project, "node_modules/.bin/jest", "-i", "-c", "part/jest.config.cjs"))
                .contains("4 passed");
    }

    @Test
    void pytest() throws Exception {
        String pytest = System.getenv("PYTEST");
        String python =
                pytest == null ? "python3" : Path.of(pytest).resolveSibling("python").toString();
        Installed.require(
                Installed.works(directory, python, "-c", "import boto3, xdist"),
                "pytest with xdist and boto3 is not installed");
        Path project = copyOf(LIBRARIES.resolve("python/examples"));
        run(project, python, "-m", "venv", "--system-site-packages", "../venv");
        run(project, "../venv/bin/pip", "install", "--no-index", packaged("wheel").getLast());
        Files.writeString(
                project.resolve("test_environment.py"),
                """
                import os
                import boto3

                client = boto3.client("dynamodb")
                assert client.meta.endpoint_url.startswith(os.environ["STATOR_TEST_ENDPOINT"])

                def test_a_client_from_the_import_has_the_account(stator):
                    stator.empty_table("sessions")
                    assert client.scan(TableName="sessions")["Count"] == 0

                def test_so_has_one_with_a_made_up_key_as_under_moto(stator, monkeypatch):
                    monkeypatch.setenv("AWS_ACCESS_KEY_ID", "FOOBARKEY")
                    boto3.Session().client("dynamodb").list_tables()
                    boto3.Session().client("lambda").list_event_source_mappings()
                    assert len(stator.requests()) == 2
                """);

        assertThat(run(project, "../venv/bin/python", "-m", "pytest", "-n2")).contains("9 passed");
        theServerEndsWithAKilled(project, "../venv/bin/python", "-m", "pytest");
        aCallOutlastsAPause(
                project,
                "../venv/bin/python",
                "-c",
                "import os, stator_db.testing as t; t.Account(os.environ['STATOR_TEST_ENDPOINT']).reset()");

        Files.writeString(
                project.resolve("faulty.py"),
                """
                import boto3
                import pytest

                def test_leaves_an_order(stator):
                    stator.inject_fault("error-before", times=100)

                @pytest.fixture(scope="module")
                def wide():
                    boto3.client("dynamodb").list_tables()

                def test_counts(stator, wide):
                    client = boto3.client("dynamodb")
                    stator.inject_fault("error-after", operation="PutItem", table="sessions")
                    client.put_item(TableName="sessions", Item={"id": {"S": "second"}})
                    assert client.scan(TableName="sessions")["Count"] == 2
                """);
        String faulty =
                " ../venv/bin/python -m pytest -n1 --junitxml=ci.xml -o stator_faults=stale-read=1 faulty.py";
        assertThatThrownBy(() -> run(project, (FAULT_SEED + faulty).split(" ")))
                .hasMessageContainingAll(FAULT_SEED, "PutItem, error-after", "Scan, stale-read");
        assertThat(project.resolve("ci.xml")).content().contains(FAULT_SEED);

        Files.writeString(
                project.resolve("conftest.py"),
                "import os; os.environ['AWS_ACCESS_KEY_ID'] = 'AKIA' + 16 * 'A'");
        assertThatThrownBy(() -> run(project, "../venv/bin/python", "-m", "pytest"))
                .hasMessageContaining("have changed AWS_ACCESS_KEY_ID");
    }

    @Test
    void go() throws Exception {
        Installed.require(Installed.works(directory, "go", "version"), "Go is not installed");
        Path project = copyOf(Checkout.ROOT.resolve("examples/go/sessions"));

        assertThat(
                        run(
                                project,
                                "PATH=" + Checkout.ROOT + ":" + System.getenv("PATH"),
                                "GO111MODULE=off",
                                "GOPATH=/usr/share/gocode",
                                "GOCACHE=" + directory.resolve("cache"),
                                "go",
                                "test",
                                "-v"))
                .contains("--- PASS: TestNoTestSeesAnother/c");
    }

    /** A mock refuses the program's calls for a second, as a server does after a pause. */
    private static void aCallOutlastsAPause(Path project, String... program) throws Exception {
        List<Long> callNanos = new CopyOnWriteArrayList<>();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    callNanos.add(System.nanoTime());
                    boolean refuses = callNanos.getLast() - callNanos.getFirst() < 1_000_000_000;
                    String answer =
                            refuses ? "{\"message\":\"Nothing was done; try again.\"}" : "{}";
                    exchange.getRequestBody().readAllBytes();
                    exchange.sendResponseHeaders(refuses ? 503 : 200, answer.length());
                    exchange.getResponseBody().write(answer.getBytes(UTF_8));
                    exchange.close();
                });
        server.start();
        try {
            String endpoint =
                    "STATOR_TEST_ENDPOINT=http://127.0.0.1:" + server.getAddress().getPort();
            run(
                    project,
                    Stream.concat(Stream.of(endpoint), Stream.of(program)).toArray(String[]::new));
            assertThat(callNanos).hasSizeGreaterThan(1);
        } finally {
            server.stop(0);
        }
    }

    private static void theServerEndsWithAKilled(Path project, String... runner) throws Exception {
        Process process =
                new ProcessBuilder(inEnvironment(runner))
                        .directory(project.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try {
            ProcessHandle server =
                    await().atMost(Duration.ofMinutes(1))
                            .until(
                                    () ->
                                            process.descendants()
                                                    .filter(TestFrameworksTest::isServer)
                                                    .findFirst(),
                                    Optional::isPresent)
                            .orElseThrow();
            process.toHandle().destroyForcibly();
            await().atMost(Duration.ofMinutes(1)).until(() -> !isServer(server));
        } finally {
            process.destroyForcibly();
        }
    }

    /** A process that has ended has no command line, even if nobody has waited for it yet. */
    private static boolean isServer(ProcessHandle process) {
        return process.info().commandLine().orElse("").matches(".*/java .*--stop-on-eof.*");
    }
}
