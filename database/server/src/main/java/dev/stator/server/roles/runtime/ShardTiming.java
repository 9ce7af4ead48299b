package dev.stator.server.roles.runtime;

import dev.stator.protocol.speed.MeanTime;
import dev.stator.server.monitoring.slow.ProcessPauses;
import dev.stator.storagenode.shard.port.TimingPort;

/** Gives a shard the times of its calls that only its process knows. The shard's loop owns it. */
final class ShardTiming implements TimingPort {
    private final ShardCalls calls;
    private final long reportFromNanos;
    private final ProcessPauses pauses = ProcessPauses.ofProcess();
    private final MeanTime served = new MeanTime();

    ShardTiming(ShardCalls calls, long reportFromNanos) {
        this.calls = calls;
        this.reportFromNanos = reportFromNanos;
    }

    @Override
    public long queuedNanos() {
        return calls.queuedNanos();
    }

    @Override
    public long pausedNanos(long callNanos) {
        long nowNanos = System.nanoTime();
        long arrivedNanos = nowNanos - callNanos;
        return pauses.unreadNanos(arrivedNanos, nowNanos)
                + pauses.pausedNanos(arrivedNanos, nowNanos);
    }

    @Override
    public long reportFromNanos() {
        return reportFromNanos;
    }

    @Override
    public void served(long callNanos) {
        served.add(callNanos);
    }

    /**
     * Returns the mean time of the clients' calls since it was last taken. Any thread may call it.
     */
    long takeCallNanos() {
        return served.takeNanos();
    }
}
