package dev.stator.model.admin;

/**
 * Distinguishes errors of the same type. It is the member {@code Reason} in the error of an
 * operator's call.
 */
public enum ErrorReason {
    /** The node has timed out waiting for the control plane, which needs a quorum to answer. */
    NO_QUORUM,
    /** The call needs a feature level that is not in force. */
    FEATURE_LEVEL,
    /**
     * The error's type needs no further reason. Only servers up to feature level 9 send no reason.
     */
    OTHER
}
