package dev.stator.server.network.rpc;

/** Bounded exponential backoff between failed attempts to connect. */
final class ConnectBackoff {
    static final long MILLIS_MIN = 50;
    static final long MILLIS_MAX = 1_000;

    private long millis = MILLIS_MIN;

    long nextMillis() {
        long pause = millis;
        millis = Math.min(2 * pause, MILLIS_MAX);
        return pause;
    }

    /** Returns to the shortest pause. */
    void reset() {
        millis = MILLIS_MIN;
    }
}
