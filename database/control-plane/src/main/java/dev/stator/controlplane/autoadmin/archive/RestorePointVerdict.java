package dev.stator.controlplane.autoadmin.archive;

/** Whether a restore point could be read at its last check. */
public sealed interface RestorePointVerdict {
    record Intact() implements RestorePointVerdict {}

    record Lost(String cause) implements RestorePointVerdict {}

    /** This term has not read it yet, or its store does not answer. */
    record Unchecked() implements RestorePointVerdict {}
}
