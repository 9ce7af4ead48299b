package dev.stator.router.routing;

import dev.stator.protocol.items.Tenant;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The client or the job for which a router makes calls.
 *
 * @param account see {@link Tenant#account}
 * @param retries of that account
 * @param requester null for a job
 */
record WaitingClient(
        long account, long deadlineNanos, RetryBudget retries, @Nullable CallOwner requester) {
    /** Returns the tenant that a call carries. Its remaining time is at least one millisecond. */
    Tenant tenantAt(long nowNanos) {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - nowNanos);
        return new Tenant(account, Math.clamp(leftMillis, 1, Integer.MAX_VALUE));
    }

    /** Returns whether the client still waits for an answer. */
    boolean waits(long nowNanos) {
        return deadlineNanos - nowNanos > 0 && (requester == null || !requester.hasLeft());
    }

    void charge(long costNanos) {
        if (requester != null) {
            requester.charge(costNanos);
        }
    }

    void awaitLeader() {
        if (requester != null) {
            requester.awaitsLeader();
        }
    }
}
