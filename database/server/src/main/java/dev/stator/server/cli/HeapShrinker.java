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
final class HeapShrinker {
    /** Stops nobody: the marking runs beside the program. Where it is not set, nothing is done. */
    private static final String CONCURRENT = "-XX:+ExplicitGCInvokesConcurrent";

    /** Percent of the heap that are free after a marking. */
    private static final String FREE_MAX = "MaxHeapFreeRatio";

    private static final String FREE_MIN = "MinHeapFreeRatio";

    /** Memory that is soon needed again is costly to give back: it comes page by page. */
    private static final long POLL_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger(HeapShrinker.class);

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
    HeapShrinker(LongSupplier collections, LongSupplier heapBytes, Runnable collect) {
        this.collections = collections;
        this.heapBytes = heapBytes;
        this.collect = collect;
        this.collectionsSeen = collections.getAsLong();
        this.heapBytesKept = heapBytes.getAsLong();
    }

    /** Looks now and then, for as long as the process runs. */
    static void start() {
        if (ManagementFactory.getRuntimeMXBean().getInputArguments().contains(CONCURRENT)) {
            Thread.ofPlatform().daemon().name("idle-memory").start(HeapShrinker::run);
        }
    }

    private static void run() {
        HeapShrinker shrinker =
                new HeapShrinker(
                        HeapShrinker::collections,
                        () ->
                                ManagementFactory.getMemoryMXBean()
                                        .getHeapMemoryUsage()
                                        .getCommitted(),
                        HeapShrinker::collect);
        try {
            while (true) {
                Thread.sleep(POLL_INTERVAL_MILLIS);
                shrinker.poll();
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
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String usual = jvm.getVMOption(FREE_MAX).getValue();
        jvm.setVMOption(FREE_MAX, jvm.getVMOption(FREE_MIN).getValue());
        try {
            System.gc();
        } finally {
            jvm.setVMOption(FREE_MAX, usual);
        }
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Gives memory back if there was no collection since the last look, but one for more heap. */
    void poll() {
        long now = collections.getAsLong();
        boolean isIdle = now == collectionsSeen;
        collectionsSeen = now;
        if (isIdle && heapBytes.getAsLong() > heapBytesKept) {
            collect.run();
            collectionsSeen = collections.getAsLong();
            heapBytesKept = heapBytes.getAsLong();
        }
    }
}
