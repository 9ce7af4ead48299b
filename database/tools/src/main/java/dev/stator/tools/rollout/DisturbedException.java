package dev.stator.tools.rollout;

/** What was seen says nothing about the build, as when an unchanged node has stopped. */
final class DisturbedException extends Exception {
    private static final long serialVersionUID = 1L;

    DisturbedException(String message) {
        super(message);
    }
}
