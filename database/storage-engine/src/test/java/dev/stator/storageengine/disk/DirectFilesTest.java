package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirectFilesTest {
    @Test
    void onlyLinuxWritesWithoutASync() {
        assertThat(FileDisk.direct("Linux")).isPresent();
        assertThat(FileDisk.direct("Mac OS X")).isEmpty();
        assertThat(FileDisk.direct("Windows 11")).isEmpty();
    }

    @Test
    void anUncachedFileGivesAnyRangeUpToItsEnd(@TempDir Path directory) throws IOException {
        byte[] content = new byte[200_001];
        new Random(1).nextBytes(content);
        Files.write(directory.resolve("file"), content);
        List<Integer> edges = List.of(0, 1, 4_095, 4_096, 4_097, 65_536, 70_000, content.length);
        try (FileDisk disk = FileDisk.open(directory);
                DiskFile file = disk.openUncached("file")) {
            for (int from : edges) {
                for (int to : edges.subList(edges.indexOf(from), edges.size())) {
                    ByteBuffer read = ByteBuffer.allocate(to - from);
                    file.read(read, from);
                    assertThat(read.array()).isEqualTo(Arrays.copyOfRange(content, from, to));
                }
                assertThatThrownBy(() ->
                                file.read(ByteBuffer.allocate(content.length - from + 1), from))
                        .isInstanceOf(EOFException.class);
            }
            assertThatThrownBy(() -> disk.openUncached("other"))
                    .isInstanceOf(NoSuchFileException.class);
        }
    }

    /** The proc file system refuses O_DIRECT, as tmpfs does before Linux 6.6. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileSystemMayRefuseUncachedReads() {
        assertThat(FileDisk.readsUncached(Path.of("/proc/version"))).isFalse();
    }

    @Test
    void aDurableFileCanBeReadFromTheDevice(@TempDir Path directory) throws IOException {
        DeviceReads.assumeCountedIn(directory);
        try (FileDisk disk = FileDisk.open(directory)) {
            DurableFile file = new DurableFile(disk, "file");
            file.replace(new byte[100_000]);
            assertThat(file.read()).isPresent();

            assertThat(DeviceReads.of(file::readUncached)).isGreaterThan(100_000);
        }
    }
}
