package dev.stator.consumers.triggers;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.IntSupplier;

/**
 * Limits the number of concurrent calls. Waiting callers get one permit each, round-robin. Memory
 * never blocks the first call; more may start while the calls hold less than twice the free memory.
 */
final class CallLimiter {
    /** A call may hold this much for its batch even if no memory is free. */
    private static final long BATCH_BYTES_MIN = 32 << 10;

    /** The memory for the calls of all functions. */
    static final class Memory {
        private final long totalBytes;
        private long heldBytes;

        Memory(long totalBytes) {
            this.totalBytes = totalBytes;
        }

        long heldBytes() {
            return heldBytes;
        }

        private long freeBytes() {
            return totalBytes - heldBytes;
        }
    }

    interface Caller {
        /**
         * Starts a call, and runs {@code ended} later.
         *
         * @return false if it has nothing to start
         */
        boolean usePermit(Runnable ended);
    }

    private final SequencedSet<Caller> waiting = new LinkedHashSet<>();
    private final IntSupplier limit;
    private final Memory memory;
    private final Runnable whenIdle;
    private long heldBytes;
    private int running;
    private boolean isGranting;

    /**
     * @param whenIdle runs whenever the last running call has ended
     */
    CallLimiter(IntSupplier limit, Memory memory, Runnable whenIdle) {
        this.whenIdle = whenIdle;
        this.limit = limit;
        this.memory = memory;
    }

    /** Counts what a call holds. The bytes are negative when it has ended. */
    void hold(long bytes) {
        heldBytes += bytes;
        memory.heldBytes += bytes;
    }

    /** Returns how much the next call may hold for its batch. */
    long batchBytesMax() {
        return Math.max(BATCH_BYTES_MIN, memory.freeBytes() / 3 * 2);
    }

    /** Gives the caller permits, at once or later, until it has nothing to start. */
    void await(Caller caller) {
        waiting.add(caller);
        grant();
    }

    void leave(Caller caller) {
        waiting.remove(caller);
    }

    /** Gives permits to waiting callers. It must be called when the limit may have risen. */
    void grant() {
        if (isGranting) {
            return;
        }
        isGranting = true;
        while (!waiting.isEmpty()
                && running < limit.getAsInt()
                && (running == 0 || heldBytes < 2 * memory.freeBytes())) {
            Caller caller = waiting.removeFirst();
            if (caller.usePermit(this::ended)) {
                running++;
                waiting.add(caller);
            }
        }
        isGranting = false;
    }

    boolean isIdle() {
        return running == 0;
    }

    private void ended() {
        running--;
        grant();
        if (isIdle()) {
            whenIdle.run();
        }
    }
}
