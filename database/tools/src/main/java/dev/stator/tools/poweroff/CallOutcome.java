package dev.stator.tools.poweroff;

/** What a client knows of its call. */
enum CallOutcome {
    DONE,
    /** The condition of the write was false, and nothing was done. */
    CONDITION_FAILED,
    NOT_DONE,
    UNKNOWN;

    boolean isRefused() {
        return this == CONDITION_FAILED || this == NOT_DONE;
    }
}
