package dev.stator.storageengine.background;

import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Lets long work yield its processor to requests. A scheduler leaves a processor to a thread for
 * milliseconds, and a request can wait that long at each thread that it passes. Unlike a low
 * priority, yielding leaves the work a lowest rate; see {@link YieldBudget}.
 */
public final class BackgroundWork {
    /** Null on a thread that does not yield. */
    private static final ThreadLocal<@Nullable YieldBudget> BUDGET = new ThreadLocal<>();

    private BackgroundWork() {}

    /** Returns a factory whose threads always yield. */
    public static ThreadFactory threads(ThreadFactory factory) {
        return work ->
                factory.newThread(() -> {
                    setYielding(true);
                    work.run();
                });
    }

    /** Decides whether {@link #yieldIfDue} has an effect on the calling thread. */
    public static void setYielding(boolean yields) {
        if (!yields) {
            BUDGET.remove();
        } else if (BUDGET.get() == null) {
            BUDGET.set(new YieldBudget(System::nanoTime, Thread::yield));
        }
    }

    /**
     * Is called for each row or block of long work. The caller must hold no lock that a request may
     * need.
     */
    public static void yieldIfDue() {
        YieldBudget budget = BUDGET.get();
        if (budget != null) {
            budget.yieldIfDue();
        }
    }
}
