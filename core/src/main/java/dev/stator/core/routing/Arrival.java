package dev.stator.core.routing;

import dev.stator.core.operations.ApiRequest;
import dev.stator.core.wire.Waiter;
import dev.stator.model.table.SystemAccount;

/** A request as it arrived, the number-th of its router. */
record Arrival(
        long number,
        Router.Requester requester,
        ApiRequest request,
        Caller caller,
        Times times,
        WaitingClient client) {
    /** When a request arrived, and by when it must be answered. */
    record Times(long wallMillis, long arrivedNanos, long deadlineNanos) {}

    /** The number spares the requests of clients a comparison of strings. */
    boolean isOfSystem() {
        return client.account() == Waiter.PROBES && caller.accountId().equals(SystemAccount.ID);
    }
}
