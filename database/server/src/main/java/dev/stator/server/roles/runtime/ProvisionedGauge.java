package dev.stator.server.roles.runtime;

import java.util.concurrent.TimeUnit;

/**
 * A node's capacity, and what auto-admin has last said is provisioned on it, in read units a
 * second. Any thread may use it.
 */
public final class ProvisionedGauge {
    /** Auto-admin repeats the figure every second, and stops when throttling is turned off. */
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final long capacityUnits;
    private long units;
    private long knownAtNanos;

    ProvisionedGauge(long capacityUnits) {
        this.capacityUnits = capacityUnits;
    }

    public long capacityUnits() {
        return capacityUnits;
    }

    synchronized void set(long provisionedUnits) {
        units = provisionedUnits;
        knownAtNanos = System.nanoTime();
    }

    /** Returns zero while throttling is off. */
    public synchronized long units() {
        return System.nanoTime() - knownAtNanos < FRESH_NANOS ? units : 0;
    }
}
