package dev.stator.controlplane.autoadmin.records;

/** The outcome of a conditional write to the system group. */
public enum Commit {
    DONE,
    /** The stored item differs from the one that was read. Nothing was changed. */
    CONFLICT,
    /** A new item was not found, but its write may still take effect. Only creations end so. */
    UNKNOWN,
    /** This auto-admin seems to have lost the leadership. Nothing was changed. */
    REFUSED
}
