package dev.stator.conformance.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.conformance.kubernetes.Kubelet.Pod;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.NodeEntry;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The pods' start script, with a program in the place of stator that prints its arguments. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "Each pod needs a loopback address")
class StartScriptTest {
    private static final String CONFIG = "/run/stator/cluster.yaml";

    private final Path directory;
    private final Kubelet kubelet;
    private final Manifest plain = Manifest.read(Manifest.PLAIN);

    StartScriptTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        kubelet = new Kubelet(directory);
        kubelet.program("stator", "echo \"$@\"");
        Files.writeString(
                kubelet.secret("stator-keys").resolve("credentials.yaml"),
                "credentials: [{accessKeyId: operator, secretAccessKey: secret}]");
    }

    @AfterEach
    void stop() {
        kubelet.close();
    }

    private static String run(Pod pod) throws Exception {
        assertThat(pod.start().waitFor(1, TimeUnit.MINUTES)).isTrue();
        return pod.log().strip();
    }

    private static NodeConfig config(Pod pod, String name, Settings flags) {
        return ConfigFile.read(pod.file(CONFIG))
                .node(flags.with(Setting.NAME, name).with(Setting.DISK_REPLACED, "true"));
    }

    @Test
    void theFirstPodOfEachZoneFormsTheCluster() throws Exception {
        Pod pod = kubelet.create(plain, "stator-b-0");
        assertThat(run(pod)).startsWith("node ").endsWith("--name stator-b-0 --disk-replaced");
        NodeConfig config = config(pod, "stator-b-0", Settings.NONE);
        assertThat(config.nodes()).extracting(NodeEntry::zone).containsExactly("a", "b", "c");
        assertThat(config.access().credentials()).hasSize(1);
        assertThat(config.settings().get(Setting.ARCHIVE)).isPresent();
    }

    @Test
    void theNextOneJoinsIt() throws Exception {
        Pod pod = kubelet.create(plain, "stator-c-10");
        assertThat(run(pod)).endsWith("--name stator-c-10 --disk-replaced --join");
        NodeEntry self =
                config(pod, "stator-c-10", Settings.NONE.with(Setting.JOIN, "true")).self();
        assertThat(self.zone()).isEqualTo("c");
        assertThat(self.rpc().host()).isEqualTo("stator-c-10.stator-nodes");
    }

    @Test
    void aPodWaitsUntilItsNameLeadsToItButAMinuteAtMost() throws Exception {
        Pod pod = kubelet.create(plain, "stator-a-0");
        Files.move(kubelet.hosts(), directory.resolve("later"));
        Files.writeString(kubelet.hosts(), pod.address() + "0 stator-a-0.stator-nodes\n");
        kubelet.program("sleep", "echo waits");
        assertThat(run(pod)).startsWith("waits\n".repeat(60) + "node ");

        kubelet.program("sleep", "echo waits; cd '" + directory + "'; cp later hosts");
        assertThat(run(pod)).startsWith("waits\nnode ");
    }

    @Test
    void aRestartedContainerKeepsItsConfigurationWhileANewPodGetsTheNewOne() throws Exception {
        for (String name : new String[] {"stator-a-0", "stator-a-1"}) {
            Pod old = kubelet.create(plain, name);
            old.mount(Manifest.read(Manifest.RELEASED));
            String call = run(old);
            String first = Files.readString(old.file(CONFIG));
            old.mount(plain);
            assertThat(run(old)).isEqualTo(call).startsWith("node ");
            assertThat(old.file(CONFIG)).content().isEqualTo(first).doesNotContain("shutdownDelay");

            Pod next = kubelet.create(plain, name);
            run(next);
            assertThat(next.file(CONFIG)).content().contains("shutdownDelay");
        }
    }

    @Test
    void aPodWithoutACertificateSaysWhatToDoAndStartsOnceItHasOne() throws Exception {
        Pod pod = kubelet.create(new Chart(directory).render("shop-db", ""), "shop-db-b-1");
        assertThat(run(pod))
                .contains("Run 'stator certificates shop-db-b-1'")
                .doesNotContain("--name");
        Files.createFile(kubelet.secret("certificates").resolve("shop-db-b-1.crt"));
        assertThat(run(pod)).startsWith("node ").endsWith("--join");
    }
}
