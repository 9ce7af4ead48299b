package dev.stator.model.admin;

/**
 * Tells apart errors of one type, as the member {@code Reason} of the error of an operator's call.
 */
public enum ErrorReason {
    /** The node has waited in vain for the control plane, which needs a quorum to answer. */
    NO_QUORUM,
    /** The call needs a feature level that is not in force. */
    FEATURE_LEVEL,
    /** The type says all. Only servers up to feature level 9 send no reason. */
    OTHER
}
