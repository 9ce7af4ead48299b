package dev.stator.router.routing;

import dev.stator.model.table.SystemAccount;
import dev.stator.protocol.items.Tenant;
import dev.stator.router.operations.ApiRequest;

/**
 * A request as it arrived.
 *
 * @param number its sequence number at this router
 */
record Arrival(
        long number,
        Router.Requester requester,
        ApiRequest request,
        Caller caller,
        Times times,
        WaitingClient client) {
    /** When a request arrived, and by when it must be answered. */
    record Times(long wallMillis, long arrivedNanos, long deadlineNanos) {}

    /**
     * Returns whether the system account sent it. Testing the account number first saves clients a
     * string comparison.
     */
    boolean isOfSystem() {
        return client.account() == Tenant.PROBES && caller.accountId().equals(SystemAccount.ID);
    }
}
