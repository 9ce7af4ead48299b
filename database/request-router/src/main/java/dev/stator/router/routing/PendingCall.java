package dev.stator.router.routing;

/** Something that an operation asked of its router and that is not answered yet. */
interface PendingCall {
    /** The deadline is there: what is known now is the answer. */
    void expire();
}
