package dev.stator.tools.gameday;

/** One call of a client with all its attempts. Times count from the start of the scenario. */
record ClientCall(long dueMillis, long endMillis, boolean succeeded, int attempts) {
    /** The server's own measure takes a call for failed whose client hangs up after so long. */
    static final long SLOW_MILLIS = 500;

    long latencyMillis() {
        return endMillis - dueMillis;
    }

    boolean isDisrupted() {
        return !succeeded || latencyMillis() > SLOW_MILLIS;
    }
}
