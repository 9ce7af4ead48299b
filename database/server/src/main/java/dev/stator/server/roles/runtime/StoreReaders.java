package dev.stator.server.roles.runtime;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The threads that read a node's store and change log for its shards. Gets and scans have threads
 * of their own, so that no get waits behind a long scan. A thread waits for the disk most of the
 * time, so there are more of them than processors; each is started when it is first needed.
 *
 * <p>The results that wait for their shards are bounded in bytes. At the bound the readers wait.
 */
public final class StoreReaders {
    private static final int GET_THREADS_PER_PROCESSOR = 4;
    private static final int GET_THREADS_MAX = 64;
    private static final int SCAN_THREADS_PER_PROCESSOR = 2;
    private static final int SCAN_THREADS_MIN = 4;
    private static final int SCAN_THREADS_MAX = 32;
    private static final int KIB_SHIFT = 10;

    private final GetThreads getThreads;
    private final ExecutorService scanThreads;
    private final ScanScheduler scans;
    private final int resultKibMax;
    private final Semaphore resultKib;

    /**
     * @param name the node's name
     * @param resultBytes bounds the results that wait for the shards
     */
    public StoreReaders(String name, int processors, long resultBytes) {
        int scanners =
                Math.clamp(
                        (long) processors * SCAN_THREADS_PER_PROCESSOR,
                        SCAN_THREADS_MIN,
                        SCAN_THREADS_MAX);
        int getters = Math.min(processors * GET_THREADS_PER_PROCESSOR, GET_THREADS_MAX);
        this.getThreads = new GetThreads(getters, threads(name + "-read-"));
        this.scanThreads = Executors.newFixedThreadPool(scanners, threads(name + "-scan-"));
        this.scans =
                new ScanScheduler(
                        scanThreads,
                        new ScanScheduler.ThreadLimits(
                                scanners,
                                scanners / 2,
                                Math.clamp(processors / 2, 1, scanners / 2)),
                        System::nanoTime);
        this.resultKibMax = Math.toIntExact(resultBytes >> KIB_SHIFT);
        this.resultKib = new Semaphore(resultKibMax, true);
    }

    private static ThreadFactory threads(String name) {
        return Thread.ofPlatform().daemon().name(name, 0).factory();
    }

    /** See {@link GetThreads#execute}. */
    void get(Runnable gets, double load) {
        getThreads.execute(gets, load);
    }

    /** See {@link ScanScheduler}. */
    void scan(long queueId, long account, Runnable scan) {
        scans.execute(queueId, account, scan);
    }

    /** Passes a reader's result to a loop. It blocks while too many bytes of results are queued. */
    void deliver(EventLoop loop, long bytes, Runnable result) {
        int kib = (int) Math.min(bytes >> KIB_SHIFT, resultKibMax);
        if (kib == 0) {
            loop.execute(result);
            return;
        }
        resultKib.acquireUninterruptibly(kib);
        loop.execute(() -> {
            resultKib.release(kib);
            result.run();
        });
    }

    /**
     * Drops the reads that have not begun, and waits for the others. The shards must have ended.
     *
     * @return false if reads still run after the timeout
     */
    public boolean stop(long millisMax) {
        // An interrupt would close the files of the change log that a reader has open.
        scans.stop();
        getThreads.stop();
        scanThreads.shutdown();
        resultKib.release(Integer.MAX_VALUE / 2);
        try {
            return getThreads.awaitEnd(millisMax)
                    && scanThreads.awaitTermination(millisMax, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
