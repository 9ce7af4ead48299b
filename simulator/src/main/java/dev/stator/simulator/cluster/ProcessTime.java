package dev.stator.simulator.cluster;

/** The clock and the timers of one incarnation of a node. */
interface ProcessTime {
    long clockNanos();

    /** Runs the action later, unless the incarnation has ended by then. */
    void after(long realNanos, Runnable action);
}
