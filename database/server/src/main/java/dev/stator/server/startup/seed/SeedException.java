package dev.stator.server.startup.seed;

/** Why a directory cannot be loaded, with the file and the line where there is one. */
public final class SeedException extends Exception {
    private static final long serialVersionUID = 1L;

    SeedException(String message) {
        super(message);
    }
}
