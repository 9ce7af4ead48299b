package dev.stator.server.roles.runtime;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The thread that an {@link EventLoop} runs on, in turn with others. */
public interface LoopHost {
    /** Runs the loop from now on, until it has ended. */
    void add(EventLoop loop);

    /** Signals that one of the loops has work. Any thread may call it. */
    void wake();

    /** Whether the caller is on this thread. */
    boolean isCurrent();

    /** Creates a clock for one loop of this thread. */
    default LongSupplier newClock() {
        return new MonotonicClock()::nanos;
    }

    /** Returns a view of this thread whose loops use another clock. */
    default LoopHost withClock(Supplier<LongSupplier> clocks) {
        LoopHost thread = this;
        return new LoopHost() {
            @Override
            public void add(EventLoop loop) {
                thread.add(loop);
            }

            @Override
            public void wake() {
                thread.wake();
            }

            @Override
            public boolean isCurrent() {
                return thread.isCurrent();
            }

            @Override
            public LongSupplier newClock() {
                return clocks.get();
            }
        };
    }
}
