package dev.stator.tools.load;

import java.util.concurrent.TimeUnit;

/** Builds request statistics for tests. */
public final class SampleStats {
    private SampleStats() {}

    /** Of one second in which that many puts took 2 ms each, and that many failed. */
    public static RequestStats ofSecond(int successes, int errors) {
        RequestStats stats = new RequestStats();
        for (int i = 0; i < successes; i++) {
            stats.success(Operation.PUT, TimeUnit.MILLISECONDS.toNanos(2));
        }
        for (int i = 0; i < errors; i++) {
            stats.error("Oops");
        }
        stats.elapsed(TimeUnit.SECONDS.toNanos(1));
        return stats;
    }
}
