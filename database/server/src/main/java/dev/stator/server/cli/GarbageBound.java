package dev.stator.server.cli;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.function.LongSupplier;

/**
 * Keeps the heap of a server for tests near the size of its data. The serial collector leaves the
 * garbage of the old generation until the heap has reached its maximum.
 */
final class GarbageBound {
    /** The launcher gives this JVM flag to a server for tests. Without it, nothing is done. */
    static final String FLAG = "-XX:-ShrinkHeapInSteps";

    /** So much garbage is left even in a heap that holds little. */
    static final long GARBAGE_BYTES_MIN = 16 << 20;

    private static final long POLL_INTERVAL_MILLIS = 1_000;

    private final LongSupplier oldBytes;
    private final Runnable collect;
    private long keptBytes;

    /**
     * @param oldBytes returns what the old generation holds, with its garbage
     */
    GarbageBound(LongSupplier oldBytes, Runnable collect) {
        this.oldBytes = oldBytes;
        this.collect = collect;
        this.keptBytes = oldBytes.getAsLong();
    }

    /** Starts a daemon thread that polls for as long as the process runs. */
    static void start() {
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(FLAG)) {
            Thread.ofPlatform().daemon().name("garbage-bound").start(GarbageBound::run);
        }
    }

    private static void run() {
        try {
            Thread.sleep(POLL_INTERVAL_MILLIS); // The first requests need the processors.
            for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
                if (pool.getName().equals("Tenured Gen")) {
                    var bound = new GarbageBound(() -> pool.getUsage().getUsed(), System::gc);
                    while (true) {
                        Thread.sleep(POLL_INTERVAL_MILLIS);
                        bound.poll();
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Collects after a growth by half, so all collections take time in proportion to the data. */
    void poll() {
        long bytes = oldBytes.getAsLong();
        if (bytes - keptBytes > Math.max(GARBAGE_BYTES_MIN, keptBytes / 2)) {
            collect.run();
            keptBytes = oldBytes.getAsLong();
        } else {
            keptBytes = Math.min(keptBytes, bytes); // Others collect too.
        }
    }
}
