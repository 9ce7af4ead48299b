package dev.stator.server.roles.runtime;

import dev.stator.storageengine.disk.DiskSpace;
import dev.stator.storageengine.disk.SpaceReserve;
import dev.stator.storageengine.store.StoreFullException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries operations that fail because the disk is full. It releases a part of the node's {@link
 * SpaceReserve} and retries at once. When the reserve is used up, it retries periodically until
 * there is space. Any thread may use it.
 */
public final class DiskFullRetry {
    private static final long RETRY_MILLIS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(DiskFullRetry.class);

    private final Optional<SpaceReserve> reserve;
    private final DiskAction beforeWrites;
    private final AtomicInteger waitingStoreCalls = new AtomicInteger();
    private volatile boolean mayWait;

    /** An operation that is safe to retry as a whole. */
    public interface DiskCall<T> {
        T run() throws IOException;
    }

    /** An operation without a result that is safe to retry as a whole. */
    public interface DiskAction {
        void run() throws IOException;
    }

    public DiskFullRetry(Optional<SpaceReserve> reserve) {
        this(reserve, () -> {});
    }

    /**
     * @param beforeWrites runs before each operation; if it fails or waits, so does the operation
     */
    public DiskFullRetry(Optional<SpaceReserve> reserve, DiskAction beforeWrites) {
        this.reserve = reserve;
        this.beforeWrites = beforeWrites;
    }

    /** Returns an instance that uses the same reserve, but fails when that is used up. */
    public DiskFullRetry withoutWaiting() {
        return new DiskFullRetry(reserve, beforeWrites);
    }

    /** Sets whether operations wait for space. While a node starts or stops, they fail instead. */
    public void setWaiting(boolean waits) {
        mayWait = waits;
    }

    /**
     * Runs an operation on files, and returns its result.
     *
     * @param writer names the operation in the log
     */
    public <T> T callFiles(Object writer, DiskCall<T> work) throws IOException {
        boolean isLogged = false;
        while (true) {
            try {
                beforeWrites.run();
                return work.run();
            } catch (IOException e) {
                if (!isDiskFull(e)) {
                    throw e;
                }
                if (reserve.isEmpty() || !reserve.get().release()) {
                    pause(writer, e, isLogged);
                    isLogged = true;
                }
            }
        }
    }

    /** Runs an operation on files that has no result. */
    public void runOnFiles(Object writer, DiskAction action) throws IOException {
        callFiles(
                writer,
                () -> {
                    action.run();
                    return action;
                });
    }

    /** Runs only what has to precede all writes. */
    public void prepareWrites() throws IOException {
        runOnFiles("the data directory", () -> {});
    }

    /** Returns whether a full disk has caused the failure. */
    public boolean isDiskFull(IOException failure) {
        return failure instanceof StoreFullException
                || DiskSpace.isExhaustedBy(failure)
                || reserve.filter(files -> files.wouldHelp(failure)).isPresent();
    }

    /**
     * Runs a call of the store. The store repeats its error until it has recovered, so the reserve
     * is not released for each error, but by {@link DiskSpaceMonitor} as far as the store needs it.
     */
    <T> T callStore(DiskCall<T> work) throws IOException {
        prepareWrites();
        boolean waits = false;
        try {
            while (true) {
                try {
                    return work.run();
                } catch (StoreFullException e) {
                    boolean isLogged = waits;
                    if (!waits) {
                        waits = true;
                        waitingStoreCalls.incrementAndGet();
                    }
                    pause("the store", e, isLogged);
                }
            }
        } finally {
            if (waits) {
                waitingStoreCalls.decrementAndGet();
            }
        }
    }

    void runOnStore(DiskAction action) throws IOException {
        callStore(() -> {
            action.run();
            return action;
        });
    }

    boolean storeWaits() {
        return waitingStoreCalls.get() > 0;
    }

    Optional<SpaceReserve> reserve() {
        return reserve;
    }

    private void pause(Object writer, IOException reason, boolean isLogged) throws IOException {
        if (!mayWait) {
            throw reason;
        }
        if (!isLogged) {
            LOG.error("{} waits for room on the disk: {}", writer, reason.getMessage());
        }
        try {
            Thread.sleep(RETRY_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw reason;
        }
    }
}
