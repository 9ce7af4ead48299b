package dev.stator.conformance.clients;

import static dev.stator.conformance.clients.Regions.EAST;
import static dev.stator.conformance.clients.Regions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.EmbeddedConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** OpenTofu with the AWS provider, on a server of two regions that checks signatures. */
@Tag("soak")
class OpenTofuTest {
    private static final List<String> PACKAGES =
            List.of("opentofu=1.11", "terraform-provider-aws=6.46");
    private static final String CREDENTIALS =
            """
            credentials:
              - {accessKeyId: ada, secretAccessKey: secret}
            functions:
            """;

    @TempDir private Path directory;

    @Test
    void theSecondPlanIsEmpty() throws Exception {
        Path programs = installed();
        try (InputStream in = getClass().getResourceAsStream("/tables.tf")) {
            Files.copy(Objects.requireNonNull(in), directory.resolve("tables.tf"));
        }
        try (Receiver receiver = new Receiver()) {
            String text = CREDENTIALS + receiver.serve("notify", "", call -> call.answer(200, ""));
            EmbeddedConfig read =
                    ConfigFile.parse(text, directory.resolve("stator.yaml"))
                            .embedded(Settings.NONE.with(Setting.REGIONS, EAST + "," + WEST));
            try (Stator stator =
                    Stator.start(directory.resolve("data"), read.access(), read.settings())) {
                Tofu tofu = new Tofu(programs, directory, stator.endpoint());
                tofu.run("init", "-plugin-dir=" + programs.resolve("plugins"));

                assertThat(tofu.run("apply", "-auto-approve")).contains("5 added");
                assertThat(tablesIn(WEST, stator)).containsExactly("orders", "people");
                assertThat(tofu.run("plan", "-detailed-exitcode")).contains("No changes");

                assertThat(tofu.run("destroy", "-auto-approve")).contains("5 destroyed");
                assertThat(tablesIn(EAST, stator)).isEmpty();
            }
        }
    }

    private static List<String> tablesIn(String region, Stator stator) {
        var key = AwsBasicCredentials.create("ada", "secret");
        try (DynamoDbClient client = Stator.client(stator.endpoint(), key, Region.of(region))) {
            return client.listTables().tableNames();
        }
    }

    /** Returns the conda environment with both programs, and creates it if none is named. */
    private Path installed() throws IOException, InterruptedException {
        String named = System.getenv("OPENTOFU");
        Path programs = Path.of(named == null ? "target/opentofu" : named).toAbsolutePath();
        String output = "";
        if (named == null
                && !hasBoth(programs)
                && Installed.works(directory, "micromamba", "--version")) {
            List<String> create = new ArrayList<>(List.of("micromamba", "create", "-y", "-q"));
            create.addAll(List.of("-p", programs.toString(), "-c", "conda-forge"));
            create.addAll(PACKAGES);
            output = Installed.run(directory, create).output();
        }
        assertThat(hasBoth(programs))
                .withFailMessage(
                        "%s lacks conda-forge's %s. Put micromamba on the PATH, or name an environment with them in OPENTOFU.%n%s",
                        programs, PACKAGES, output)
                .isTrue();
        return programs;
    }

    private static boolean hasBoth(Path programs) {
        return Files.isExecutable(programs.resolve("bin/tofu"))
                && Files.isDirectory(
                        programs.resolve("plugins/registry.terraform.io/hashicorp/aws"));
    }

    /** It has nothing of this process's environment, and every service's endpoint is Stator's. */
    private record Tofu(Path programs, Path directory, URI endpoint) {
        String run(String subcommand, String option) throws IOException, InterruptedException {
            Installed.Result result =
                    Installed.run(
                            directory,
                            List.of(
                                    "env",
                                    "-i",
                                    "HOME=" + directory,
                                    "AWS_EC2_METADATA_DISABLED=true",
                                    "AWS_ENDPOINT_URL=" + endpoint,
                                    "TF_VAR_endpoint=" + endpoint,
                                    programs.resolve("bin/tofu").toString(),
                                    subcommand,
                                    "-input=false",
                                    "-no-color",
                                    option));
            assertThat(result.exitCode()).as(result.output()).isZero();
            return result.output();
        }
    }
}
