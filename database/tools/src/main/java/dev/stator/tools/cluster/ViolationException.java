package dev.stator.tools.cluster;

/** The cluster did what it must not. */
public final class ViolationException extends Exception {
    private static final long serialVersionUID = 1L;

    public ViolationException(String violation) {
        super(violation);
    }
}
