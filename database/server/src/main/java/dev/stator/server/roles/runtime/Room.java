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
public final class Room {
    private static final long RETRY_MILLIS = 200;
    private static final Logger LOG = LoggerFactory.getLogger(Room.class);

    private final Optional<SpaceReserve> reserve;
    private final Action beforeWrites;
    private final AtomicInteger waitingStoreCalls = new AtomicInteger();
    private volatile boolean mayWait;

    /** Work that may be repeated as a whole. */
    public interface Work<T> {
        T run() throws IOException;
    }

    /** The same without a result. */
    public interface Action {
        void run() throws IOException;
    }

    public Room(Optional<SpaceReserve> reserve) {
        this(reserve, () -> {});
    }

    /**
     * @param beforeWrites runs before all work, which fails or waits with it
     */
    public Room(Optional<SpaceReserve> reserve, Action beforeWrites) {
        this.reserve = reserve;
        this.beforeWrites = beforeWrites;
    }

    /** Returns one for work that takes the same reserve, and then fails. */
    public Room withoutWaiting() {
        return new Room(reserve, beforeWrites);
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
    public <T> T forFiles(Object writer, Work<T> work) throws IOException {
        boolean isTold = false;
        while (true) {
            try {
                beforeWrites.run();
                return work.run();
            } catch (IOException e) {
                if (!isLackedBy(e)) {
                    throw e;
                }
                if (reserve.isEmpty() || !reserve.get().release()) {
                    pause(writer, e, isTold);
                    isTold = true;
                }
            }
        }
    }

    /** The same without a result. */
    public void inFiles(Object writer, Action action) throws IOException {
        forFiles(
                writer,
                () -> {
                    action.run();
                    return action;
                });
    }

    /** Runs only what has to precede all writes. */
    public void prepareWrites() throws IOException {
        inFiles("the data directory", () -> {});
    }

    /** Returns whether work has failed for want of room. */
    public boolean isLackedBy(IOException failure) {
        return failure instanceof StoreFullException
                || DiskSpace.isExhaustedBy(failure)
                || reserve.filter(files -> files.wouldHelp(failure)).isPresent();
    }

    /**
     * Runs a call of the store. The store repeats its error until it has recovered, so the reserve
     * is not released for each error, but by {@link SpaceKeeper} as far as the store needs it.
     */
    <T> T forStore(Work<T> work) throws IOException {
        prepareWrites();
        boolean waits = false;
        try {
            while (true) {
                try {
                    return work.run();
                } catch (StoreFullException e) {
                    boolean isTold = waits;
                    if (!waits) {
                        waits = true;
                        waitingStoreCalls.incrementAndGet();
                    }
                    pause("the store", e, isTold);
                }
            }
        } finally {
            if (waits) {
                waitingStoreCalls.decrementAndGet();
            }
        }
    }

    void inStore(Action action) throws IOException {
        forStore(() -> {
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

    private void pause(Object writer, IOException reason, boolean isTold) throws IOException {
        if (!mayWait) {
            throw reason;
        }
        if (!isTold) {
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
