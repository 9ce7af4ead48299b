package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lambda's calls from boto3, at a server that checks signatures. Its quotas would stop them if they
 * held for the hidden table.
 */
class MappingClientsTest {
    private static final String CONFIGURATION =
            """
            credentials:
              - {accessKeyId: ada, secretAccessKey: secret, account: "111111111111"}
              - {accessKeyId: olga, secretAccessKey: secret, account: "333333333333", operator: true}
              - {accessKeyId: bob, secretAccessKey: secret, account: "222222222222"}
            bucketStore: buckets
            buckets:
              - {name: failed, accounts: ["111111111111"]}
              - {name: of-bob, accounts: ["222222222222"]}
            lambdaEndpoint: URL
            functions:
              - {name: of-bob, url: "URL", accounts: ["222222222222"]}
            """;

    private static void throttleToOneUnit(Stator stator) throws Exception {
        try (ClientLoop loop = new ClientLoop();
                BlockingClient client =
                        new BlockingClient(
                                loop,
                                new Endpoint("stator", stator.endpoint()),
                                new Credentials("olga", "secret", "us-east-1", "dynamodb"))) {
            client.ask(
                    "StatorAdmin_20261221.ConfigureThrottling",
                    """
                    {"Mode":"provisioned","BurstSeconds":1,"TableReadUnits":1,"TableWriteUnits":1}\
                    """);
        }
    }

    @Test
    void boto3ManagesTheMappingsOfItsAccount(@TempDir Path directory) throws Exception {
        String python = Installed.pythonWithBoto3(directory);
        Path script = directory.resolve("boto3_mappings.py");
        try (InputStream in = getClass().getResourceAsStream("/boto3_mappings.py")) {
            Files.copy(Objects.requireNonNull(in), script);
        }
        Files.createDirectories(directory.resolve("buckets"));
        try (ServerSocket unused = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String text = CONFIGURATION.replace("URL", "http://127.0.0.1:" + unused.getLocalPort());
            var read = ConfigFile.parse(text, directory.resolve("s.yaml")).embedded(Settings.NONE);
            try (Stator stator =
                    Stator.start(directory.resolve("data"), read.access(), read.settings())) {
                throttleToOneUnit(stator);
                Installed.Result result =
                        Installed.run(
                                directory,
                                List.of(python, script.toString(), stator.endpoint().toString()));

                assertThat(result.output()).contains("all passed");
            }
        }
    }
}
