package dev.stator.server.endpoint.heap;

/** The memory in which data stays, as a fraction of its limit. */
interface Heap {
    /** Returns an upper bound of {@link #used}, quickly. */
    double usedAtMost();

    /** Returns what is in use, with the garbage that no collection has found yet. */
    double used();

    /** Collects all garbage, which stops the process for about a second for each 500 MiB. */
    void collect();
}
