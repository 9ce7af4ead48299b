package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowDiskTest {
    @Test
    void syncsWaitAndAreCountedWhileTheControlFileExists(@TempDir Path directory)
            throws IOException {
        Path control = directory.resolve("slow");
        try (Disk disk = new SlowDisk(new MemoryDisk(), control);
                Disk inner = disk.subdirectory("wal");
                DiskFile file = inner.create("segment")) {
            file.sync();
            assertThat(control).doesNotExist();

            Files.writeString(control, "20\n");
            long beganNanos = System.nanoTime();
            file.sync();
            inner.syncDirectory();
            assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                    .isGreaterThanOrEqualTo(Duration.ofMillis(40));
            assertThat(Files.readAllLines(control)).containsExactly("20", "waited", "waited");

            Files.writeString(control, "soon\n");
            assertThatThrownBy(file::sync).hasMessageContaining("a number of milliseconds");
        }
    }
}
