package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.storageengine.disk.VolatileDisk.Syncs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing it is what the end of its process is: nothing is written then. */
class VolatileDiskTest extends DiskContractTest {
    private static final long SEED = 1;

    @TempDir Path directory;

    @Override
    Disk open() throws IOException {
        return open(Syncs.ALL);
    }

    private Disk open(Syncs syncs) throws IOException {
        return new VolatileDisk(
                FileDisk.open(directory.resolve("node")), syncs, new SplittableRandom(SEED));
    }

    private static void writeSynced(Disk disk, String name, String text) throws IOException {
        try (DiskFile file = disk.create(name)) {
            file.write(bytes(text), 0);
            file.sync();
        }
        disk.syncDirectory();
    }

    private static String content(Disk disk, String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            return read(file, 0, (int) file.size());
        }
    }

    @Test
    void changedNamesAreLostUnlessTheDirectoryIsSynced() throws IOException {
        try (Disk disk = open()) {
            writeSynced(disk, "deleted", "d");
            writeSynced(disk, "old", "o");
            disk.delete("deleted");
            disk.rename("old", "new");
            try (DiskFile file = disk.create("created")) {
                file.sync();
            }
            assertThat(disk.list()).containsExactly("created", "new");
            assertThat(content(disk, "new")).isEqualTo("o");
        }
        try (Disk disk = open()) {
            assertThat(disk.list()).containsExactly("deleted", "old");
            disk.rename("old", "deleted");
            disk.syncDirectory();
        }
        try (Disk disk = open()) {
            assertThat(disk.list()).containsExactly("deleted");
            assertThat(content(disk, "deleted")).isEqualTo("o");
        }
    }

    /** Some pages may survive, as on a real disk; a hundred writes do not all. */
    @Test
    void unsyncedWritesAreLost() throws IOException {
        int page = DiskFile.PAGE_BYTES;
        int pages = 100;
        try (Disk disk = open()) {
            writeSynced(disk, "a", "x".repeat(pages * page));
            try (DiskFile file = disk.open("a")) {
                for (int i = 0; i < pages; i++) {
                    file.write(bytes("y"), (long) i * page);
                }
                assertThat(read(file, 0, 2)).isEqualTo("yx");
            }
            // What another one of the process reads is what was written last.
            assertThat(content(disk, "a").chars().filter(c -> c == 'y')).hasSize(pages);
        }
        try (Disk disk = open()) {
            assertThat(content(disk, "a").chars().filter(c -> c == 'y').count())
                    .isLessThan(pages / 2);
        }
    }

    @Test
    void aCutIsLostUnlessItIsSynced() throws IOException {
        try (Disk disk = open()) {
            writeSynced(disk, "a", "hello");
            try (DiskFile file = disk.open("a")) {
                file.truncate(2);
                assertThat(file.size()).isEqualTo(2);
            }
        }
        try (Disk disk = open()) {
            assertThat(content(disk, "a")).isEqualTo("hello");
            try (DiskFile file = disk.open("a")) {
                file.truncate(2);
                file.sync();
            }
        }
        try (Disk disk = open()) {
            assertThat(content(disk, "a")).isEqualTo("he");
        }
    }

    @Test
    void theSyncThatIsLeftOutMakesNothingDurable() throws IOException {
        ByteBuffer page = ByteBuffer.allocate(DiskFile.PAGE_BYTES).put(0, (byte) 'y');
        int writes = 20;
        for (Syncs syncs : Syncs.values()) {
            String name = syncs.name();
            try (Disk disk = open(syncs)) {
                writeSynced(disk, name, "x".repeat(writes * DiskFile.PAGE_BYTES));
                try (DiskFile file = disk.openForPages(name)) {
                    for (int i = 0; i < writes; i++) {
                        file.write(page.duplicate(), (long) i * DiskFile.PAGE_BYTES);
                        file.sync();
                    }
                }
            }
            try (Disk disk = open()) {
                boolean whole = content(disk, name).chars().noneMatch(c -> c == 'x');
                assertThat(whole).as(name).isEqualTo(syncs == Syncs.ALL);
            }
        }
    }
}
