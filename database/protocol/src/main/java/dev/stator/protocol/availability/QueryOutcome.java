package dev.stator.protocol.availability;

/** The outcome of asking a node for its history or its alarms. */
public enum QueryOutcome {
    ANSWERED,
    /** The node is down, cut off or too slow. */
    NO_ANSWER,
    /** The node cannot be asked, because the feature level is too low. */
    OLDER
}
