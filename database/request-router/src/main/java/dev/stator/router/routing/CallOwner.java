package dev.stator.router.routing;

/**
 * The sender of a request, as the calls to partitions see it: it waits for them and pays for them.
 */
public interface CallOwner {
    /** Whether the client is known to have given up. Nothing more is sent for it then. */
    boolean hasLeft();

    /** The request waits for a partition to be served again, which is no sign of load. */
    void awaitsLeader();

    /** A node has served a call of this estimated cost for the request. */
    void charge(long costNanos);
}
