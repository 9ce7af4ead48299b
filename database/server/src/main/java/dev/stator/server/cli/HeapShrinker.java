package dev.stator.server.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns heap memory to the operating system soon after the server becomes idle. The garbage
 * collector shrinks the heap only at the end of a marking cycle, and an idle server never starts
 * one.
 *
 * <p>A cycle is requested only if the heap has grown since the last request, so an idle server
 * marks only once.
 */
final class HeapShrinker {
    /**
     * With this JVM flag, a requested collection runs concurrently with the program. Without it,
     * only a server for tests is collected.
     */
    private static final String CONCURRENT = "-XX:+ExplicitGCInvokesConcurrent";

    /** The JVM option that bounds the percentage of free heap after a marking cycle. */
    private static final String FREE_MAX = "MaxHeapFreeRatio";

    private static final String FREE_MIN = "MinHeapFreeRatio";
    private static final int IDLE_FREE_PERCENT = 40;

    /**
     * The interval is long because memory that is soon needed again must be faulted back in page by
     * page.
     */
    private static final long POLL_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(30);

    private static final Logger LOG = LoggerFactory.getLogger(HeapShrinker.class);

    private final LongSupplier collections;
    private final LongSupplier heapBytes;
    private final Runnable collect;
    private long collectionsSeen;
    private long heapBytesKept;

    /**
     * @param collections returns the number of collections so far
     * @param heapBytes returns the committed size of the heap
     * @param collect shrinks the heap as far as possible before it returns
     */
    HeapShrinker(LongSupplier collections, LongSupplier heapBytes, Runnable collect) {
        this.collections = collections;
        this.heapBytes = heapBytes;
        this.collect = collect;
        this.collectionsSeen = collections.getAsLong();
        this.heapBytesKept = heapBytes.getAsLong();
    }

    /** Starts a daemon thread that polls for as long as the process runs. */
    static void start() {
        List<String> flags = ManagementFactory.getRuntimeMXBean().getInputArguments();
        if (flags.contains(CONCURRENT) || flags.contains(GarbageBound.FLAG)) {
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
            LOG.debug("the heap is no longer shrunk when idle", e);
        }
    }

    /**
     * Shrinks the heap as far as the JVM allows. The free ratio is lowered only for this cycle:
     * other cycles would release memory that is soon needed again.
     */
    private static void collect() {
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        String usualMin = jvm.getVMOption(FREE_MIN).getValue();
        String usualMax = jvm.getVMOption(FREE_MAX).getValue();
        String idle = Integer.toString(Math.min(Integer.parseInt(usualMin), IDLE_FREE_PERCENT));
        jvm.setVMOption(FREE_MIN, idle);
        jvm.setVMOption(FREE_MAX, idle);
        try {
            System.gc();
        } finally {
            jvm.setVMOption(FREE_MAX, usualMax);
            jvm.setVMOption(FREE_MIN, usualMin);
        }
    }

    private static long collections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }

    /** Shrinks the heap if it has grown, and no collection has run since the last poll. */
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
