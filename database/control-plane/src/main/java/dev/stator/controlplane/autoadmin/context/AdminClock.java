package dev.stator.controlplane.autoadmin.context;

/** The time of the event that auto-admin is handling, and its source of call identifiers. */
public final class AdminClock {
    private long nowNanos;
    private long wallMillis;
    private long lastCallId;

    public void set(long newNowNanos, long newWallMillis) {
        nowNanos = newNowNanos;
        wallMillis = newWallMillis;
    }

    public long nowNanos() {
        return nowNanos;
    }

    long wallMillis() {
        return wallMillis;
    }

    /** Returns an identifier that no term of this process has used. */
    long newCallId() {
        return ++lastCallId;
    }
}
