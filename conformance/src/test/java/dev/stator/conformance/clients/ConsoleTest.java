package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.crash.ServerProgram;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the checks and the tests of {@code database/console}. Their packages are fetched once. */
class ConsoleTest {
    private static final Path CONSOLE = Path.of("../database/console").toAbsolutePath().normalize();

    /** Those of the tests in database/console/test. */
    private static final String KEYS =
            """
            - {accessKeyId: operator, secretAccessKey: secret-of-the-operator, operator: true}
            - {accessKeyId: tenant, secretAccessKey: secret-of-the-tenant, sessionToken: a-session-token, account: "000000000002"}
            - accessKeyId: restricted
              secretAccessKey: secret-of-the-restricted
              policies:
                - Statement:
                    Effect: Allow
                    Action: [dynamodb:DescribeTable, dynamodb:Query]
                    Resource: arn:aws:dynamodb:*:*:table/guarded
                    Condition: {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": mine}}
            - accessKeyId: viewer
              secretAccessKey: secret-of-the-viewer
              policies: [{Statement: {Effect: Allow, Action: ["stator:List*", "stator:Describe*"], Resource: "*"}}]
            """;

    @BeforeAll
    static void install() throws Exception {
        Installed.nodePackages(CONSOLE);
    }

    private static void runs(String... command) throws Exception {
        Installed.Result result = Installed.run(CONSOLE, List.of(command));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void theSourcesAreTypedLintedAndFormattedAndTheLibrariesUnchanged() throws Exception {
        runs("npm", "run", "check");
    }

    @Test
    void thePagesWorkInChromium(@TempDir Path directory) throws Exception {
        String chromium = Installed.chromium();
        ClientAccess access = requiringKeys(directory);
        // The socket is bound and does not listen, so each call of a function is refused.
        try (Socket function = new Socket();
                Stator stator =
                        Stator.start(directory.resolve("data"), access, invoking(function))) {
            String endpoint = "STATOR_ENDPOINT=" + stator.endpoint();
            String browser = "CHROMIUM=" + chromium;
            runs("env", endpoint, browser, "npm", "test");
            runs("env", endpoint, browser, "node", "--test", "test/tables.test.js");
            runs("env", endpoint, browser, "node", "--test", "test/triggers.test.js");
            runs("env", endpoint, browser, "node", "--test", "test/slow-calls.test.js");
            runs("env", endpoint, browser, "node", "--test", "test/listings.test.js");
            runs("env", endpoint, browser, "node", "--test", "test/policies.test.js");
            // These run the code that the console copies.
            String python = "PYTHON=" + Installed.pythonWithBoto3(directory);
            Installed.require(
                    Installed.works(directory, "aws", "--version"), "the AWS CLI is not installed");
            runs("env", endpoint, browser, python, "node", "--test", "test/items.test.js");
        }
    }

    @Test
    void thePagesOfGlobalTablesWorkInChromium(@TempDir Path directory) throws Exception {
        String browser = "CHROMIUM=" + Installed.chromium();
        Settings regions = Settings.NONE.with(Setting.REGIONS, Regions.EAST + "," + Regions.WEST);
        try (Stator stator =
                Stator.start(directory.resolve("data"), requiringKeys(directory), regions)) {
            String endpoint = "STATOR_ENDPOINT=" + stator.endpoint();
            runs("env", endpoint, browser, "node", "--test", "test/global-tables.test.js");
        }
    }

    private static ClientAccess requiringKeys(Path directory) throws Exception {
        Path keys = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        return new ClientAccess(
                CredentialsFile.read(keys), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static Settings invoking(Socket function) throws IOException {
        function.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return Settings.NONE.with(
                Setting.LAMBDA_ENDPOINT, "http://127.0.0.1:" + function.getLocalPort());
    }

    /** The test starts and kills the nodes itself. The first one listens at the endpoint. */
    @Test
    void thePagesOfAClusterOfProcessesWorkInChromium(@TempDir Path directory) throws Exception {
        String chromium = Installed.chromium();
        // At 127.0.0.1 a connection of anybody could take the port of a node that is down.
        String host = "127.2." + ProcessHandle.current().pid() % 256 + ".1";
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            port = free.getLocalPort();
        }
        List<String> program =
                ServerProgram.current(List.of("-Xmx512m", "-Dstator.canaryPresenceMillis=300"));
        runs(
                "env",
                "STATOR_ENDPOINT=http://" + host + ":" + port,
                "STATOR_PROGRAM=" + String.join("\n", program),
                "STATOR_DIRECTORY=" + directory,
                "CHROMIUM=" + chromium,
                "node",
                "--test",
                "test/processes/cluster.test.js");
    }
}
