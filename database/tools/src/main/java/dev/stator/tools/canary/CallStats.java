package dev.stator.tools.canary;

/**
 * Success and latency of some calls.
 *
 * @param p50Millis the median; 0 where no call succeeded
 */
public record CallStats(long calls, long failed, double p50Millis, double p99Millis) {
    public long succeeded() {
        return calls - failed;
    }

    public double failedShare() {
        return calls == 0 ? 0 : (double) failed / calls;
    }
}
