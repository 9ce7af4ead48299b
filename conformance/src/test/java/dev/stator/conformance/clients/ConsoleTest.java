package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.crash.ServerProgram;
import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the checks and the tests of {@code database/console}. Their packages are fetched once. */
class ConsoleTest {
    private static final Path CONSOLE = Path.of("../database/console").toAbsolutePath().normalize();

    /** Each of three nodes has a port for HTTP and one for RPC. */
    private static final int CLUSTER_PORTS = 6;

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

    private static final String SEEDED_TABLE =
            """
            {"TableName": "seeded", "BillingMode": "PAY_PER_REQUEST",
             "KeySchema": [{"AttributeName": "id", "KeyType": "HASH"}],
             "AttributeDefinitions": [{"AttributeName": "id", "AttributeType": "S"}]}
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
        try (Stator stator = Stator.start(directory.resolve("data"), access, refusingFunctions())) {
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

    @Test
    void thePagesForDevelopersWorkInChromium(@TempDir Path directory) throws Exception {
        String browser = "CHROMIUM=" + Installed.chromium();
        Path seed = Files.createDirectory(directory.resolve("seed"));
        Files.writeString(seed.resolve("seeded.json"), SEEDED_TABLE);
        Files.writeString(seed.resolve("seeded.csv"), "id\nfirst\n");
        Path keys = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        Settings settings = Settings.NONE.with(Setting.CREDENTIALS_FILE, keys.toString());
        try (Stator stator = Stator.startInMemory(seed, settings)) {
            String endpoint = "STATOR_ENDPOINT=" + stator.endpoint();
            runs("env", endpoint, browser, "node", "--test", "test/testing.test.js");
        }
    }

    private static ClientAccess requiringKeys(Path directory) throws Exception {
        Path keys = Files.writeString(directory.resolve("keys.yaml"), KEYS);
        return new ClientAccess(
                CredentialsFile.read(keys), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Nothing listens at the port, so each call of a function is refused. */
    private static Settings refusingFunctions() throws IOException {
        return Settings.NONE.with(
                Setting.LAMBDA_ENDPOINT, "http://127.0.0.1:" + Loopback.freePort("127.0.0.1"));
    }

    /** The test starts and kills the nodes itself. The first one listens at the endpoint. */
    @Test
    void thePagesOfAClusterOfProcessesWorkInChromium(@TempDir Path directory) throws Exception {
        String chromium = Installed.chromium();
        String host = Loopback.host(1);
        List<String> ports = new ArrayList<>();
        while (ports.size() < CLUSTER_PORTS) {
            ports.add(Integer.toString(Loopback.freePort(host)));
        }
        List<String> program =
                ServerProgram.current(List.of("-Xmx512m", "-Dstator.canaryPresenceMillis=300"));
        runs(
                "env",
                "STATOR_ENDPOINT=http://" + host + ":" + ports.getFirst(),
                "STATOR_PORTS=" + String.join(",", ports),
                "STATOR_PROGRAM=" + String.join("\n", program),
                "STATOR_DIRECTORY=" + directory,
                "CHROMIUM=" + chromium,
                "node",
                "--test",
                "test/processes/cluster.test.js");
    }
}
