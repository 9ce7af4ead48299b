package dev.stator.tools.cluster;

/** The cluster did what it must not. */
public final class FindingException extends Exception {
    private static final long serialVersionUID = 1L;

    public FindingException(String finding) {
        super(finding);
    }
}
