package dev.stator.server.startup.seed;

/**
 * Signals that a seed cannot be loaded. The message has the file and the line, if they are known.
 */
public final class SeedException extends Exception {
    private static final long serialVersionUID = 1L;

    SeedException(String message) {
        super(message);
    }
}
