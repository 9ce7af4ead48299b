package dev.stator.server.network.rpc;

/**
 * The pauses after attempts to connect that failed: each is twice the one before, up to a bound.
 */
final class ConnectBackoff {
    static final long MILLIS_MIN = 50;
    static final long MILLIS_MAX = 1_000;

    private long millis = MILLIS_MIN;

    long nextMillis() {
        long pause = millis;
        millis = Math.min(2 * pause, MILLIS_MAX);
        return pause;
    }

    /** An attempt has succeeded. */
    void reset() {
        millis = MILLIS_MIN;
    }
}
