package dev.stator.simulator.capacity;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The outcomes of the offered write units, for each second. */
final class WriteOutcomes {
    /** The units of one second, and the latency of its slowest write that was served. */
    static final class Second {
        double offered;
        double served;
        double throttled;
        double throttledOfOthers;
        double failed;
        long slowestNanos;
    }

    private final List<Second> seconds = new ArrayList<>();

    void clear() {
        seconds.clear();
    }

    Second at(int second) {
        while (seconds.size() <= second) {
            seconds.add(new Second());
        }
        return seconds.get(second);
    }

    void served(int second, int units, long nanos) {
        Second counts = at(second);
        counts.served += units;
        counts.slowestNanos = Math.max(counts.slowestNanos, nanos);
    }

    /** Returns one value for each second from the first to before the last. */
    double[] series(int from, int to, ToDoubleFunction<Second> value) {
        double[] series = new double[to - from];
        for (int i = 0; i < series.length; i++) {
            series[i] = value.applyAsDouble(at(from + i));
        }
        return series;
    }
}
