package dev.stator.storageengine.disk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** Counts the bytes that Linux fetches from a block device for the calling thread. */
public final class DeviceReads {
    private static final Path COUNTERS = Path.of("/proc/thread-self/io");
    private static final String COUNTER = "read_bytes: ";

    /** Something that reads files. */
    public interface Work {
        void run() throws IOException;
    }

    private DeviceReads() {}

    /** Skips the test unless the directory is on a device whose direct reads are counted. */
    public static void assumeCountedIn(Path directory) throws IOException {
        assumeTrue(Files.isReadable(COUNTERS), "the system does not count the reads of a thread");
        Path probe = Files.write(directory.resolve("probe"), new byte[DiskFile.PAGE_BYTES]);
        try (FileDisk disk = FileDisk.open(directory);
                DiskFile file = disk.openUncached("probe")) {
            assumeTrue(
                    file instanceof UncachedFile
                            && of(() -> file.read(ByteBuffer.allocate(1), 0)) > 0,
                    "the file system has no device, or refuses O_DIRECT");
        } finally {
            Files.delete(probe);
        }
    }

    public static long of(Work work) throws IOException {
        long before = bytes();
        work.run();
        return bytes() - before;
    }

    private static long bytes() throws IOException {
        return Files.readAllLines(COUNTERS).stream()
                .filter(line -> line.startsWith(COUNTER))
                .mapToLong(line -> Long.parseLong(line.substring(COUNTER.length())))
                .sum();
    }
}
