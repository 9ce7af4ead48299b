package dev.stator.tools.cluster;

/** Thrown when a test finds that the cluster has violated a guarantee. */
public final class ViolationException extends Exception {
    private static final long serialVersionUID = 1L;

    public ViolationException(String violation) {
        super(violation);
    }
}
