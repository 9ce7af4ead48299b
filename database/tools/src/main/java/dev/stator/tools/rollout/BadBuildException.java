package dev.stator.tools.rollout;

/** The changed nodes do not work, so the rollout goes back. The message says what was seen. */
final class BadBuildException extends Exception {
    private static final long serialVersionUID = 1L;

    BadBuildException(String seen) {
        super(seen);
    }
}
