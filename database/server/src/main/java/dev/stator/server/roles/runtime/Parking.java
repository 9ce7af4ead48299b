package dev.stator.server.roles.runtime;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Parks an idle thread without losing a wake-up. Producers unpark the thread only if it is parked,
 * because waking a thread costs microseconds on both sides.
 *
 * <p>A producer first publishes its work, and then calls {@link #wake}. The thread first sets its
 * flag, and then checks for work once more. So at least one of the two sees the other.
 */
final class Parking {
    private final AtomicBoolean parked = new AtomicBoolean();

    /** Written before {@link #parked} becomes true. */
    private @Nullable Thread sleeper;

    /**
     * Parks until a wake-up or the timeout, unless there is work. It may return early. Only one
     * thread at a time may call it.
     *
     * @param nothingToDo must check every condition for which {@link #wake} is called
     */
    void park(BooleanSupplier nothingToDo, long nanosMax) {
        sleeper = Thread.currentThread();
        parked.set(true);
        if (nothingToDo.getAsBoolean()) {
            LockSupport.parkNanos(this, nanosMax);
        }
        parked.set(false);
    }

    /** Signals that there is work. Any thread may call it. */
    void wake() {
        if (parked.get() && parked.compareAndSet(true, false)) {
            LockSupport.unpark(sleeper);
        }
    }
}
