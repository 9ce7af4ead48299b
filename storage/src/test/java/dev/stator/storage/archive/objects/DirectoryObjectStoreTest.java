package dev.stator.storage.archive.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a directory adds to the contract of all stores, which a conformance test checks. */
class DirectoryObjectStoreTest {
    private static final byte[] BYTES = {1, 2, 3};

    @TempDir private Path directory;

    @Test
    void anUnmountedDirectoryIsDownAndLacksNoObject() throws IOException {
        Path root = directory.resolve("store");
        CountingObjectStore store = new CountingObjectStore(new DirectoryObjectStore(root));
        store.create("a/b", BYTES);
        Files.move(root, directory.resolve("elsewhere"));
        Files.createDirectory(root);

        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> store.read("a/b"),
                        () -> store.create("a/c", BYTES),
                        () -> store.list("", "", 1),
                        () -> store.delete("a/b"))) {
            assertThatThrownBy(call)
                    .isExactlyInstanceOf(IOException.class)
                    .hasMessageContaining("not mounted");
        }

        Files.delete(root);
        Files.move(directory.resolve("elsewhere"), root);
        assertThat(store.read("a/b")).isEqualTo(BYTES);
        assertThatThrownBy(() -> store.read("a/c")).isInstanceOf(MissingObjectException.class);
        assertThat(store.failures()).isEqualTo(4);
        assertThat(store.requests(CountingObjectStore.Request.READ)).isEqualTo(3);
        assertThat(store.writtenBytes()).isEqualTo(store.readBytes()).isEqualTo(BYTES.length);
    }

    @Test
    void nothingIsLeftOfDeletedObjectsAndKilledWriters() throws IOException {
        Path incoming = Files.createDirectory(directory.resolve(".incoming"));
        Files.setLastModifiedTime(
                Files.write(incoming.resolve("abandoned"), BYTES), FileTime.fromMillis(0));
        Path underWay = Files.write(incoming.resolve("recent"), BYTES);
        ObjectStore store = new DirectoryObjectStore(directory);

        store.create("a/b/c", BYTES);
        store.delete("a/b/c");

        try (var left = Files.walk(directory)) {
            assertThat(left).containsExactlyInAnyOrder(directory, incoming, underWay);
        }
        assertThat(store.list("", "", 10)).isEmpty();
    }
}
