package dev.stator.server.endpoint.heap;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.error.ApiError;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.globaltables.RemoteRequest;
import dev.stator.storagenode.partition.MemoryState;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses tables and writes while the data fills the heap. Reads and deletes go on. Any thread may
 * use it.
 *
 * <p>It measures, because items, replicas, logs and caches all share the heap. Only a full
 * collection shows what is live, so it asks for one when the heap seems full, and again before it
 * keeps refusing.
 */
public final class HeapGuard {
    private static final Logger LOG = LoggerFactory.getLogger(HeapGuard.class);

    /** The rest is for requests in flight, and for the collector. */
    static final double LIVE_MAX = 0.7;

    /** The distance from {@link #LIVE_MAX} keeps a heap just below it from constant collections. */
    static final double MEASURE_AT = 0.77;

    /**
     * The global indexes get their copies after a write is acknowledged, so the heap still grows
     * while it is full. From here on they wait.
     */
    static final double EXHAUSTED_AT = 0.81;

    /** A heap that is full but not exhausted is measured at once when it reaches this. */
    static final double MEASURE_AGAIN_AT = 0.85;

    /**
     * While the heap is full, it waits this many times as long as a collection has taken. The pause
     * doubles until something is deleted.
     */
    static final int PAUSE_FACTOR = 10;

    private static final int PAUSE_FACTOR_MAX = 160;

    public static final String ADVICE =
            "The server's memory is full. Delete tables or items, drop the accounts of finished tests, or start it with more memory, such as STATOR_MEMORY=4g.";
    private static final ApiError NO_TABLES = new ApiError.LimitExceeded(ADVICE);

    /** SDKs would retry a LimitExceededException for a long time. */
    private static final ApiError NO_WRITES = new ApiError.Validation(ADVICE);

    private static final ApiError NO_COPIES = new ApiError.ServiceUnavailable(ADVICE);

    private final Heap heap;
    private final LongSupplier nanos;
    private volatile boolean isFull;
    private boolean isExhausted;
    private long measureAtNanos;
    private long earliestNanos;
    private int pauseFactor = PAUSE_FACTOR;

    HeapGuard(Heap heap, LongSupplier nanos) {
        this.heap = heap;
        this.nanos = nanos;
    }

    public static HeapGuard ofProcess() {
        return new HeapGuard(new JavaHeap(), System::nanoTime);
    }

    /** Returns the error for a request that must not run. It may stop the process for a while. */
    public Optional<ApiError> refusalOf(ApiRequest request) {
        if (request instanceof RemoteRequest remote) {
            // Each page of a new replica begins with this call. The writes that a region has
            // acknowledged must get through, or it could not be deleted.
            return remote.call() instanceof RemoteCall.ListVersions && isFull()
                    ? Optional.of(NO_COPIES)
                    : Optional.empty();
        }
        if (isFull && request.operation() == Operation.DELETE_TABLE) {
            onFreed();
        }
        if (request.operation().isReadOnly() || hasRoom()) {
            return Optional.empty();
        }
        boolean addsItems = Growth.addsItems(request);
        if (addsItems || Growth.addsTable(request)) {
            return isFullNow() ? Optional.of(addsItems ? NO_WRITES : NO_TABLES) : Optional.empty();
        }
        if (isFull) {
            shortenPause();
        }
        return Optional.empty();
    }

    /** Returns whether nothing may be added. It may stop the process for a while. */
    public boolean isFull() {
        return !hasRoom() && isFullNow();
    }

    /** It may stop the process for a while. */
    public MemoryState state() {
        if (hasRoom()) {
            return MemoryState.FREE;
        }
        synchronized (this) {
            if (!isFullNow()) {
                return MemoryState.FREE;
            }
            return isExhausted ? MemoryState.EXHAUSTED : MemoryState.FULL;
        }
    }

    private boolean hasRoom() {
        return !isFull && heap.usedAtMost() < MEASURE_AT;
    }

    /** While items are deleted, collections may take half of the time. */
    private synchronized void shortenPause() {
        pauseFactor = PAUSE_FACTOR;
        if (earliestNanos - measureAtNanos < 0) {
            measureAtNanos = earliestNanos;
        }
    }

    /** Has the next request measure again, because tables are deleted. */
    public synchronized void onFreed() {
        pauseFactor = PAUSE_FACTOR;
        measureAtNanos = nanos.getAsLong();
    }

    private boolean isMeasurementDue() {
        if (!isFull) {
            return heap.used() >= MEASURE_AT;
        }
        return nanos.getAsLong() - measureAtNanos >= 0
                || (!isExhausted && heap.used() >= MEASURE_AGAIN_AT);
    }

    private synchronized boolean isFullNow() {
        if (isMeasurementDue()) {
            long beganNanos = nanos.getAsLong();
            heap.collect();
            long endedNanos = nanos.getAsLong();
            measureAtNanos = endedNanos + pauseFactor * (endedNanos - beganNanos);
            earliestNanos = endedNanos + (endedNanos - beganNanos);
            boolean wasFull = isFull;
            boolean wasExhausted = isExhausted;
            double live = heap.used();
            isFull = live >= LIVE_MAX;
            isExhausted = live >= EXHAUSTED_AT;
            pauseFactor = isFull ? Math.min(2 * pauseFactor, PAUSE_FACTOR_MAX) : PAUSE_FACTOR;
            if (isFull && !wasFull) {
                LOG.warn(
                        "the memory is full: until tables or items are deleted, tables and writes are refused, restores and imports fail, and new indexes and replicas wait");
            }
            if (isExhausted && !wasExhausted) {
                LOG.warn(
                        "the memory is exhausted: global indexes get no further changes until there is room, so delete a table or an index, or drop an account");
            }
        }
        return isFull;
    }
}
