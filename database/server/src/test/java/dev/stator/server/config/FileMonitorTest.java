package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileMonitorTest {
    @Test
    void aFileThatIsStillBeingWrittenIsNotRead(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys.yaml"), "a key");
        AtomicInteger reads = new AtomicInteger();
        FileMonitor monitor = new FileMonitor(List.of(file), reads::incrementAndGet);
        List<byte[]> half = monitor.contents();
        Files.writeString(file, "a key and its policies");

        monitor.loadIfStable(half);
        assertThat(reads).hasValue(0);
        monitor.loadIfStable(monitor.contents());
        assertThat(reads).hasValue(1);
    }
}
