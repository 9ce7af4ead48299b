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
 * Repeats work that finds the disk full: at once with a part of the node's {@link SpaceReserve},
 * and without one until there is room. Used by any thread.
 */
public final class DiskFullRetry {
    private static final long RETRY_MILLIS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(DiskFullRetry.class);

    private final Optional<SpaceReserve> reserve;
    private final DiskAction beforeWrites;
    private final AtomicInteger waitingStoreCalls = new AtomicInteger();
    private volatile boolean mayWait;

    /** Work that may be repeated as a whole. */
    public interface DiskCall<T> {
        T run() throws IOException;
    }

    /** The same without a result. */
    public interface DiskAction {
        void run() throws IOException;
    }

    public DiskFullRetry(Optional<SpaceReserve> reserve) {
        this(reserve, () -> {});
    }

    /**
     * @param beforeWrites runs before all work, which fails or waits with it
     */
    public DiskFullRetry(Optional<SpaceReserve> reserve, DiskAction beforeWrites) {
        this.reserve = reserve;
        this.beforeWrites = beforeWrites;
    }

    /** Returns one for work that takes the same reserve, and then fails. */
    public DiskFullRetry withoutWaiting() {
        return new DiskFullRetry(reserve, beforeWrites);
    }

    /**
     * Says whether work waits for room. That of a new node, or of one that stops, fails instead.
     */
    public void setWaiting(boolean waits) {
        mayWait = waits;
    }

    /**
     * Runs work on files.
     *
     * @param writer names it in the log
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

    /** The same without a result. */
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

    /** Returns whether work has failed for want of room. */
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
