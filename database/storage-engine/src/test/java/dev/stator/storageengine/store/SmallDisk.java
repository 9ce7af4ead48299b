package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A file system of 64 MiB. A test that mounts it is skipped without the right to do so. */
final class SmallDisk {
    private @Nullable Path root;

    void mount(Path directory) throws InterruptedException {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=64m", "stator-test", directory.toString()),
                "no right to mount a file system");
        root = directory;
    }

    void unmount() throws InterruptedException {
        if (root != null) {
            assertThat(run("umount", "-l", root.toString())).isTrue();
        }
    }

    /** Takes the free space as another program would. */
    void fillAllBut(int bytes) throws IOException {
        Path gap = Files.write(file("gap"), new byte[bytes]);
        try (OutputStream filling = Files.newOutputStream(file("other"))) {
            while (true) {
                filling.write(new byte[1 << 20]);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
        Files.delete(gap);
    }

    void freeSpace() throws IOException {
        Files.delete(file("other"));
    }

    /** Waits for a condition, until the test's timeout. */
    static void until(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    private Path file(String name) {
        assertThat(root).as("the mount").isNotNull();
        return root.resolve(name);
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException noSuchCommand) {
            return false;
        }
    }
}
