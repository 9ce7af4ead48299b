package dev.stator.router.routing;

import dev.stator.protocol.capacity.ConsumedUnits;

/**
 * The sender of a request, as the calls to partitions see it: it waits for them and pays for them.
 */
public interface CallOwner {
    /** Whether the client is known to have given up. Nothing more is sent for it then. */
    boolean hasLeft();

    /**
     * Reports that the request waits for a partition to become available. That delay does not
     * indicate load.
     */
    void awaitsLeader();

    /** Adds the estimated cost of a call that a node has served for the request. */
    void charge(long costNanos);

    /** Reports capacity that the request has consumed. */
    void consumed(ConsumedUnits units);

    /** Reports where the time of a call for the request went. It may come after the answer. */
    void called(TimedCall call);
}
