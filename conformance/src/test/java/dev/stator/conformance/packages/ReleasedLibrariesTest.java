package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.clients.Installed;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles a program against the released testing and reporter, and runs it with today's. */
class ReleasedLibrariesTest {
    private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();
    private static final Path TESTING =
            Checkout.ROOT.resolve("client-libraries/testing/target/stator-testing.jar");

    /** It has the SDK, JUnit and today's reporter. */
    private static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    @Test
    void aProgramForTheReleasedLibrariesRunsUnchanged(@TempDir Path directory) throws Exception {
        Installed.require(
                Files.exists(TESTING), "the module testing is not built: ./build does it");
        Path source =
                Files.copy(
                        RELEASED.resolve("LibraryUser.java.txt"),
                        directory.resolve("LibraryUser.java"));
        String released =
                RELEASED.resolve("libraries-1ba1ada7.jar") + File.pathSeparator + CLASS_PATH;
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-proc:none",
                                        "-cp",
                                        released,
                                        source.toString()))
                .isZero();

        String output =
                Program.run(
                        directory,
                        List.of(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                String.join(
                                        File.pathSeparator, ".", TESTING.toString(), CLASS_PATH),
                                "LibraryUser"),
                        Map.of(
                                "XDG_CACHE_HOME",
                                directory.toString(),
                                "AWS_EC2_METADATA_DISABLED",
                                "true"));

        assertThat(output.lines().filter(line -> line.startsWith("> ")))
                .as(output)
                .containsExactly(
                        "> plain: written",
                        "> always: ProvisionedThroughputExceededException",
                        "> at capacity: written",
                        "> stopped: written",
                        "> no table: true",
                        "> region: eu-west-1",
                        "> functions: http",
                        "> extension: true");
    }
}
