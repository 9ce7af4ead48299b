package dev.stator.tools.rollout;

import java.time.Duration;

/** A time limit, for loops that poll. */
final class Deadline {
    private static final long STEP_MILLIS = 500;

    private final long startNanos = System.nanoTime();
    private final Duration limit;

    Deadline(Duration limit) {
        this.limit = limit;
    }

    Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    boolean hasPassed() {
        return elapsed().compareTo(limit) >= 0;
    }

    /** Waits for the next attempt, and returns false instead if the time is over. */
    boolean pause() throws InterruptedException {
        if (hasPassed()) {
            return false;
        }
        Thread.sleep(STEP_MILLIS);
        return true;
    }

    @Override
    public String toString() {
        return limit.toSeconds() + " s";
    }
}
