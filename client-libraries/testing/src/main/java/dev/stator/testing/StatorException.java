package dev.stator.testing;

/** Stator could not be started, or ended by itself; the message says why. */
public final class StatorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StatorException(String message) {
        super(message);
    }

    StatorException(String message, Throwable cause) {
        super(message, cause);
    }
}
