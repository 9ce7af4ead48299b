package dev.stator.conformance.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The AWS SDK for JavaScript v3, and dynamodb-admin in a browser. Their packages are fetched from
 * the registry into {@code target/javascript}, once.
 */
class JavaScriptClientsTest {
    private static final Path PACKAGES = Path.of("target", "javascript").toAbsolutePath();
    private static final List<String> FILES =
            List.of("package.json", "sdk.js", "admin.js", "vectors.js");

    private final Stator stator;
    private final Path buckets;

    JavaScriptClientsTest(@TempDir Path directory) throws Exception {
        stator = Stator.start(directory);
        buckets = directory.resolve("buckets");
    }

    @AfterEach
    void stop() {
        stator.close();
    }

    @BeforeAll
    static void install() throws Exception {
        Files.createDirectories(PACKAGES);
        for (String file : FILES) {
            Files.write(PACKAGES.resolve(file), resource(file));
        }
        Installed.nodePackages(PACKAGES);
    }

    private static byte[] resource(String file) throws IOException {
        try (InputStream in =
                JavaScriptClientsTest.class.getResourceAsStream("/javascript/" + file)) {
            assertThat(in).as(file).isNotNull();
            return in.readAllBytes();
        }
    }

    private void runs(String script, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("node", script));
        command.add(stator.endpoint().toString());
        command.addAll(List.of(more));
        Installed.Result result = Installed.run(PACKAGES, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
        assertThat(result.output()).endsWith("all checks passed\n");
    }

    @Test
    void theSdkWritesReadsPagesAndWaits() throws Exception {
        runs("sdk.js");
    }

    @Test
    void theSdkCreatesSearchesAndRestoresVectorIndexes() throws Exception {
        runs("vectors.js", buckets.toString());
    }

    private String runExample(String name) throws Exception {
        // Node.js looks for packages beside the script.
        Path script = PACKAGES.resolve(name);
        Files.copy(
                Path.of("../examples/javascript").resolve(name),
                script,
                StandardCopyOption.REPLACE_EXISTING);
        Installed.Result result =
                Installed.run(
                        PACKAGES, List.of("node", script.toString(), stator.endpoint().toString()));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    @Test
    void theManualsExampleFindsTheNearestVector() throws Exception {
        String example =
                Files.readString(Path.of("../docs/use/vectors.md")).split("```(js)?", -1)[1];
        assertThat(example).contains("http://localhost:8000");
        Files.writeString(
                PACKAGES.resolve("search.mjs"),
                example.replace("http://localhost:8000", stator.endpoint().toString()));

        assertThat(Installed.run(PACKAGES, List.of("node", "search.mjs")).output())
                .contains("red 50\n");
    }

    @Test
    void theExampleRuns() throws Exception {
        assertThat(runExample("orders.mjs")).contains("total: { N: '3' }");
    }

    @Test
    void theExampleReadsTheChangesOfATable() throws Exception {
        assertThat(runExample("changes.mjs").lines())
                .containsSubsequence(
                        "INSERT { id: { S: '1' } } { id: { S: '1' }, total: { N: '3' } }",
                        "REMOVE { id: { S: '1' } } undefined");
    }

    @Test
    void dynamodbAdminBrowsesAndEditsInABrowser() throws Exception {
        runs("admin.js", Installed.chromium());
    }
}
