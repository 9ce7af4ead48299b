package dev.stator.server.startup.directory;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.storageengine.store.RocksStoreOptions;
import java.lang.management.ManagementFactory;

/** Computes the share of memory, open files and processors for a node's store. */
final class StoreSizing {
    /** The assumed limit of open files on a system that does not report one. */
    private static final long DESCRIPTORS_USUAL = 16_384;

    private static final int OPEN_FILES_MIN = 128;

    /** An open file takes a few KiB outside the block cache. This ratio keeps their total small. */
    private static final long CACHE_BYTES_OF_AN_OPEN_FILE = 64 << 10;

    private static final int COMPACTIONS_MAX = 16;

    private StoreSizing() {}

    static RocksStoreOptions of(MemoryBudget memory) {
        long descriptors =
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os
                        ? os.getMaxFileDescriptorCount()
                        : DESCRIPTORS_USUAL;
        return of(memory, descriptors, Runtime.getRuntime().availableProcessors());
    }

    /**
     * Sizes one store. The stores together take half of the descriptors and of the processors;
     * clients need the rest.
     */
    static RocksStoreOptions of(MemoryBudget memory, long descriptors, int processors) {
        long openFiles =
                Math.min(
                        descriptors / 2 / memory.nodes(),
                        memory.blockCacheBytes() / CACHE_BYTES_OF_AN_OPEN_FILE);
        return new RocksStoreOptions(
                memory.blockCacheBytes(),
                memory.memtableBytes(),
                Math.clamp(openFiles, OPEN_FILES_MIN, Integer.MAX_VALUE),
                Math.clamp(processors / 2, 1, COMPACTIONS_MAX),
                false);
    }
}
