package dev.stator.protocol.canary;

/**
 * One write, update, read and delete of an item through one endpoint, by the canary's clock.
 *
 * @param problem empty if every answer was right
 */
public record CanaryProbe(long startNanos, long endNanos, String problem) {
    boolean passed() {
        return problem.isEmpty();
    }
}
