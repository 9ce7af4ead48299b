package dev.stator.api.shapes;

/** The state of the time-to-live setting of a table. */
public enum TimeToLiveStatus {
    ENABLING,
    DISABLING,
    ENABLED,
    DISABLED
}
