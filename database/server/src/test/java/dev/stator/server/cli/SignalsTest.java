package dev.stator.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the process ends, seen from outside. */
@Tag("slow")
class SignalsTest {
    @Test
    void whoIsAskedToStopHasDoneSoWell(@TempDir Path directory) throws Exception {
        Process server = start("--data-dir=" + directory).redirectErrorStream(true).start();
        try (BufferedReader output = server.inputReader(UTF_8)) {
            StringBuilder said = new StringBuilder();
            for (String line = output.readLine();
                    line != null && !line.startsWith("Ctrl-C");
                    line = output.readLine()) {
                said.append(line).append('\n');
            }
            assertThat(said).contains("Stator runs");
            server.toHandle().destroy(); // SIGTERM
            assertThat(output.lines()).isEmpty();
            assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(server.exitValue()).isZero();
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void aProgramReadsOneLineAndTheEndOfItsPipeStopsTheServer() throws Exception {
        Process server =
                start("--in-memory", "--json", "--stop-on-eof")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        try (BufferedReader output = server.inputReader(UTF_8)) {
            assertThat(output.readLine())
                    .matches(
                            "\\{\"endpoint\":\"http://localhost:\\d+\",\"pid\":"
                                    + server.pid()
                                    + "}");
            server.getOutputStream().close();
            assertThat(server.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(output.lines()).isEmpty();
            assertThat(server.exitValue()).isZero();
        } finally {
            server.destroyForcibly();
        }
    }

    private static ProcessBuilder start(String... flags) {
        ProcessBuilder builder =
                new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "start",
                        "--port=0");
        builder.command().addAll(List.of(flags));
        return builder;
    }
}
