package dev.stator.tools.gameday;

/** One call of a client with all its attempts. Times count from the start of the scenario. */
record ClientCall(long dueMillis, long endMillis, boolean succeeded, int attempts) {
    /**
     * The server's availability report counts a call as failed if its client hangs up after this
     * time.
     */
    static final long SLOW_MILLIS = 500;

    long latencyMillis() {
        return endMillis - dueMillis;
    }

    boolean isDisrupted() {
        return !succeeded || latencyMillis() > SLOW_MILLIS;
    }
}
