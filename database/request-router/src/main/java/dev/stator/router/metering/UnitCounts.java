package dev.stator.router.metering;

import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.error.ThrottlingReason.Limit;
import dev.stator.protocol.throttling.Consumption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;

/** The units that one resource has consumed, was refused, and has left for bursts. */
@SuppressWarnings("EnumOrdinal") // The ordinals are never stored or sent.
public final class UnitCounts {
    private static final int ACCESSES = Access.values().length;
    private static final int LIMITS = Limit.values().length;

    private final double[] consumed = new double[ACCESSES];
    private final double[] throttledUnits = new double[ACCESSES * LIMITS];
    private final long[] throttledCalls = new long[ACCESSES * LIMITS];

    /** NaN until admission control has reported a value. */
    private final double[] burst = new double[ACCESSES];

    /** In units per second; zero for an on-demand table. */
    private final long[] provisioned = new long[ACCESSES];

    UnitCounts() {
        Arrays.fill(burst, Double.NaN);
    }

    void consume(Access access, double units) {
        consumed[access.ordinal()] += units;
    }

    void throttle(Access access, Limit limit, double units) {
        throttledUnits[slot(access, limit)] += units;
        throttledCalls[slot(access, limit)]++;
    }

    void noteBurst(Access access, double units) {
        burst[access.ordinal()] = Math.max(0, units);
    }

    void noteProvision(Access access, long unitsPerSecond) {
        provisioned[access.ordinal()] = unitsPerSecond;
    }

    Consumption.Units toReport(Access access) {
        List<Consumption.Throttles> throttles = new ArrayList<>();
        for (Limit limit : Limit.values()) {
            if (throttledCalls(access, limit) > 0) {
                throttles.add(
                        new Consumption.Throttles(
                                limit,
                                throttledCalls(access, limit),
                                throttledUnits(access, limit)));
            }
        }
        return new Consumption.Units(
                consumed(access),
                provisioned[access.ordinal()],
                burst(access).orElse(-1),
                throttles);
    }

    /** Adds another process's {@linkplain #toReport report}. */
    void addReport(Access access, Consumption.Units reported) {
        consume(access, reported.consumed());
        noteProvision(access, reported.provisioned());
        if (reported.burst() >= 0) {
            noteBurst(access, reported.burst());
        }
        for (Consumption.Throttles throttles : reported.throttles()) {
            throttledUnits[slot(access, throttles.limit())] += throttles.units();
            throttledCalls[slot(access, throttles.limit())] += throttles.calls();
        }
    }

    /** Adds later counts. Their bursts and provisions replace the earlier ones. */
    void add(UnitCounts later) {
        for (int i = 0; i < ACCESSES; i++) {
            consumed[i] += later.consumed[i];
            provisioned[i] = later.provisioned[i];
            burst[i] = Double.isNaN(later.burst[i]) ? burst[i] : later.burst[i];
        }
        for (int i = 0; i < throttledCalls.length; i++) {
            throttledUnits[i] += later.throttledUnits[i];
            throttledCalls[i] += later.throttledCalls[i];
        }
    }

    public double consumed(Access access) {
        return consumed[access.ordinal()];
    }

    /** Returns the least that the refused calls would have cost. */
    public double throttledUnits(Access access, Limit limit) {
        return throttledUnits[slot(access, limit)];
    }

    public long throttledCalls(Access access, Limit limit) {
        return throttledCalls[slot(access, limit)];
    }

    long throttledCalls(Access access) {
        int first = access.ordinal() * LIMITS;
        return Arrays.stream(throttledCalls, first, first + LIMITS).sum();
    }

    public OptionalDouble burst(Access access) {
        double units = burst[access.ordinal()];
        return Double.isNaN(units) ? OptionalDouble.empty() : OptionalDouble.of(units);
    }

    private static int slot(Access access, Limit limit) {
        return access.ordinal() * LIMITS + limit.ordinal();
    }
}
