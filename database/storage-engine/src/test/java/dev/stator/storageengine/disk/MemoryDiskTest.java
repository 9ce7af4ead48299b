package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import org.junit.jupiter.api.Test;

class MemoryDiskTest {
    private final MemoryDisk disk = new MemoryDisk();

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private String content(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            ByteBuffer all = ByteBuffer.allocate((int) file.size());
            file.read(all, 0);
            return new String(all.array(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void smallFilesAreKept() throws IOException {
        new DurableFile(disk, "identity").replace("me".getBytes(StandardCharsets.UTF_8));
        new DurableFile(disk, "identity").replace("you".getBytes(StandardCharsets.UTF_8));
        assertThat(new DurableFile(disk, "identity").read().orElseThrow())
                .isEqualTo("you".getBytes(StandardCharsets.UTF_8));
        try (DiskFile file = disk.create("text")) {
            file.write(bytes("abcdef"), 0);
            file.write(bytes("X"), 1);
            file.truncate(4);
        }
        assertThat(content("text")).isEqualTo("aXcd");
        disk.rename("text", "other");
        assertThat(disk.list()).containsExactly("identity", "other");
        disk.delete("other");
        assertThatThrownBy(() -> disk.open("other")).isInstanceOf(FileNotFoundException.class);
        assertThatThrownBy(() -> disk.create("identity"))
                .isInstanceOf(FileAlreadyExistsException.class);
    }
}
