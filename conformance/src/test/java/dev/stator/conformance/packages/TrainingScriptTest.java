package dev.stator.conformance.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** bin/train where it cannot finish, with a script in the place of Java. */
@EnabledOnOs(OS.LINUX)
class TrainingScriptTest {
    private static final String HANGS = "echo $$ >>\"$0.pids\"; exec tail -f /dev/null";

    @TempDir private Path home;

    private Process train(String script) throws IOException {
        Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\n" + script + "\n");
        Files.createFile(java.resolveSibling("java.pids"));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(
                Files.createDirectory(home.resolve("lib")).resolve("server.aot"), "earlier");
        return new ProcessBuilder("../bin/train", home.toString())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile())
                .start();
    }

    private List<String> nodes() throws IOException {
        return Files.readAllLines(home.resolve("runtime/bin/java.pids"));
    }

    private void assertThatOnlyTheEarlierCacheIsLeft() {
        await().until(() ->
                nodes().stream().allMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isEmpty()));
        assertThat(home.resolve("lib/server.aot")).hasContent("earlier");
    }

    @Test
    void aNodeThatFailsEndsTheOthers() throws Exception {
        Process training = train("case \"$*\" in *n2) echo broken; exit 1 ;; esac; " + HANGS);
        assertThat(training.waitFor()).isEqualTo(1);
        assertThat(home.resolve("log")).content().contains("a node did not start", "broken");
        assertThat(home.resolve("stator-server.cluster")).doesNotExist();
        assertThatOnlyTheEarlierCacheIsLeft();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNodesEndWithTheScript(boolean isKilled) throws Exception {
        Process training = train(HANGS);
        try {
            await().until(() -> nodes().size() == 3);
        } finally {
            if (isKilled) {
                training.destroyForcibly();
            } else {
                training.destroy();
            }
        }
        assertThat(training.waitFor()).isNotZero();
        assertThatOnlyTheEarlierCacheIsLeft();
    }
}
