package dev.stator.controlplane.autoadmin.archive;

/** Whether a moment of a table could be read at its last check. */
public sealed interface Verdict {
    record Whole() implements Verdict {}

    record Lost(String cause) implements Verdict {}

    /** This tenure has not read it yet, or its store does not answer. */
    record Unchecked() implements Verdict {}
}
