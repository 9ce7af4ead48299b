package dev.stator.conformance.packages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The start script of packaging/kubernetes, with programs in the place of stator and DNS. */
class KubernetesTest {
    private static final Path MANIFEST = Path.of("../packaging/kubernetes/stator.yaml");

    @TempDir private Path directory;

    /** A text of several lines in the manifest. */
    private static String block(String name) throws Exception {
        List<String> lines = Files.readAllLines(MANIFEST);
        int first = lines.indexOf("  " + name + ": |") + 1;
        assertThat(first).as(name).isPositive();
        StringBuilder block = new StringBuilder();
        for (String line : lines.subList(first, lines.size())) {
            if (!line.startsWith("    ")) {
                break;
            }
            block.append(line.substring(4)).append('\n');
        }
        return block.toString();
    }

    private void program(String name, String script) throws Exception {
        Path program = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    private String start(String pod) throws Exception {
        return start(pod, "127.0.0.1");
    }

    /** Starts a pod, and returns a line for each second that it waits, then how it calls stator. */
    private String start(String pod, String address) throws Exception {
        Path run = Files.createDirectories(directory.resolve("run"));
        program("stator", "echo \"$@\"");
        // Each second gives the name its next address, from 127.0.0.1 on.
        program("sleep", "echo waits; echo >>\"$0.seconds\"");
        program("getent", "echo \"127.0.0.$(grep -c ^ \"${0%/*}/sleep.seconds\")  STREAM $2\"");
        Files.writeString(directory.resolve("sleep.seconds"), "\n");
        Files.writeString(
                directory.resolve("cluster.yaml"),
                block("cluster.yaml")
                        .replace("/etc/stator-keys/credentials.yaml", directory + "/keys.yaml"));
        Files.writeString(directory.resolve("keys.yaml"), block("credentials.yaml"));
        ProcessBuilder shell =
                new ProcessBuilder(
                        "sh",
                        "-c",
                        block("start")
                                .replace("/etc/stator/", directory + "/")
                                .replace("/run/stator/", run + "/"));
        shell.environment().put("HOSTNAME", pod);
        shell.environment().put("POD_IP", address);
        shell.environment().put("PATH", directory + ":" + System.getenv("PATH"));
        Process started = shell.redirectErrorStream(true).start();
        return new String(started.getInputStream().readAllBytes(), UTF_8).strip();
    }

    private NodeConfig config(String pod, Settings flags) {
        return ConfigFile.read(directory.resolve("run/cluster.yaml"))
                .node(flags.with(Setting.NAME, pod).with(Setting.DISK_REPLACED, "true"));
    }

    @Test
    void theFirstPodOfEachZoneFormsTheCluster() throws Exception {
        assertThat(start("stator-b-0")).endsWith("--name stator-b-0 --disk-replaced");
        NodeConfig config = config("stator-b-0", Settings.NONE);
        assertThat(config.nodes()).extracting(NodeEntry::zone).containsExactly("a", "b", "c");
        assertThat(config.access().credentials()).hasSize(1);
        assertThat(config.settings().get(Setting.ARCHIVE)).isPresent();
    }

    @Test
    void aPodWaitsUntilItsNameLeadsToItButAMinuteAtMost() throws Exception {
        assertThat(start("stator-a-0", "127.0.0.3")).startsWith("waits\nwaits\nnode ");
        assertThat(start("stator-a-0", "127.0.1.1")).startsWith("waits\n".repeat(60) + "node ");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "BSD's sed lacks what the script uses")
    void theNextOneJoinsIt() throws Exception {
        assertThat(start("stator-c-1")).endsWith("--name stator-c-1 --disk-replaced --join");
        NodeEntry self = config("stator-c-1", Settings.NONE.with(Setting.JOIN, "true")).self();
        assertThat(self.zone()).isEqualTo("c");
        assertThat(self.rpc()).hasToString("stator-c-1.stator-nodes:7400");
    }
}
