package dev.stator.server.node;

/**
 * Other nodes take no part with this one. It is an answer, not a mistake, and has no stack trace.
 */
final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
        super(reason, null, false, false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // It is printed as the reason of the end.
    public String toString() {
        return String.valueOf(getMessage());
    }
}
