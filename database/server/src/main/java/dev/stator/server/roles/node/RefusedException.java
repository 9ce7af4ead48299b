package dev.stator.server.roles.node;

/**
 * The reason why a node stops when its cluster refuses it. It is no bug, so it has no stack trace.
 */
final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String reason) {
        super(reason, null, false, false);
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // It is printed as the reason for the stop.
    public String toString() {
        return String.valueOf(getMessage());
    }
}
