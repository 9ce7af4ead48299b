package dev.stator.router.routing;

/** A call that an operation has made through its router, and that is not answered yet. */
interface PendingCall {
    /** Ends the call at its deadline, with the outcome that is known so far. */
    void expire();
}
