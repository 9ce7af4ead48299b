package dev.stator.core.routing;

import dev.stator.core.wire.Waiter;
import java.util.concurrent.TimeUnit;

/**
 * The client or the job for which a router makes calls.
 *
 * @param account see {@link Waiter#account}
 * @param load of that account; its calls retry within its budget
 */
record WaitingClient(long account, long deadlineNanos, AccountLoad load) {
    /** Returns what a call says of its client. The time left is at least one millisecond. */
    Waiter at(long nowNanos) {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
        return new Waiter(account, Math.clamp(leftMillis, 1, Integer.MAX_VALUE));
    }

    RetryBudget retries() {
        return load.retries();
    }
}
