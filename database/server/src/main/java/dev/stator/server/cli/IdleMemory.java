package dev.stator.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives memory back to the system soon after the work for which the heap has grown. The collector
 * shrinks the heap only at the end of a marking, which an idle server has no reason to begin.
 *
 * <p>Only a heap that has grown since is looked at: an idle server marks once, not again and again.
 */
final class IdleMemory {
    /** Stops nobody: the marking runs beside the program. Where it is not set, nothing is done. */
    private static final String CONCURRENT = "-XX:+ExplicitGCInvokesConcurrent";

    /** Percent of the heap that are free after a marking. */
    private static final String FREE_MAX = "MaxHeapFreeRatio";

    private static final String FREE_MIN = "MinHeapFreeRatio";

    /** Memory that is soon needed again is costly to give back: it comes page by page. */
    private static final long LOOK_EVERY_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger(IdleMemory.class);

    private final LongSupplier collections;
    private final LongSupplier heapBytes;
    private final Runnable collect;
    private long collectionsSeen;
    private long heapBytesKept;

    /**
     * @param collections how many there were so far
     * @param heapBytes that the system has given
     * @param collect returns when the heap is as small as it becomes
     */
    IdleMemory(LongSupplier collections, LongSupplier heapBytes, Runnable collect) {
        this.collections = collections;
        this.heapBytes = heapBytes;
        this.collect = collect;
        this.collectionsSeen = collections.getAsLong();
        this.heapBytesKept = heapBytes.getAsLong();
    }

    /** Looks now and then, for as long as the process runs. */
    static void watch() {
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(CONCURRENT)) {
            Thread.ofPlatform().daemon().name("idle-memory").start(IdleMemory::run);
        }
    }

    private static void run() {
        IdleMemory memory =
                new IdleMemory(
                        IdleMemory::collections,
                        () ->
                                ManagementFactory.getMemoryMXBean()
                                        .getHeapMemoryUsage()
                                        .getCommitted(),
                        IdleMemory::collect);
        try {
            while (true) {
                Thread.sleep(LOOK_EVERY_MILLIS);
                memory.look();
            }
        } catch (InterruptedException e) {
            LOG.debug("memory is not looked after any more", e);
        }
    }

    /**
     * The heap becomes as small as it may. It keeps more free at the end of other markings: there,
     * a heap that is soon needed again would be given back.
     */
    private static void collect() {
        var machine = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String usual = machine.getVMOption(FREE_MAX).getValue();
        machine.setVMOption(FREE_MAX, machine.getVMOption(FREE_MIN).getValue());
        try {
            System.gc();
        } finally {
            machine.setVMOption(FREE_MAX, usual);
        }
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Gives memory back if there was no collection since the last look, but one for more heap. */
    void look() {
        long now = collections.getAsLong();
        boolean quiet = now == collectionsSeen;
        collectionsSeen = now;
        if (quiet && heapBytes.getAsLong() > heapBytesKept) {
            collect.run();
            collectionsSeen = collections.getAsLong();
            heapBytesKept = heapBytes.getAsLong();
        }
    }
}
