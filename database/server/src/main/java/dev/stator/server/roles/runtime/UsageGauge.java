package dev.stator.server.roles.runtime;

import dev.stator.protocol.nodes.NodeUsage;
import dev.stator.storageengine.disk.DiskSpace;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Measures how full and how busy a node is. Any thread may use it. */
public final class UsageGauge {
    /**
     * The time constant of the load's moving average. It keeps a short burst from making a node
     * seem busy.
     */
    static final long DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Optional<FreeSpace> disk;
    private final LongSupplier busyNanos;
    private final LongSupplier clock;
    private long measuredAtNanos;
    private long busyBeforeNanos;
    private double load;

    /**
     * @param disk empty if the node's data is in memory
     * @param busyNanos the average time that a shard thread has worked since the start
     */
    UsageGauge(Optional<FreeSpace> disk, LongSupplier busyNanos, LongSupplier clock) {
        this.disk = disk;
        this.busyNanos = busyNanos;
        this.clock = clock;
        this.measuredAtNanos = clock.getAsLong();
    }

    public static UsageGauge of(Optional<FreeSpace> disk, List<EventLoop> shards) {
        long threads = threadsOf(shards);
        return new UsageGauge(
                disk,
                () -> shards.stream().mapToLong(EventLoop::busyNanos).sum() / threads,
                System::nanoTime);
    }

    /** Shards that share a thread count once: their busy times add up to that of the thread. */
    static long threadsOf(List<EventLoop> shards) {
        return shards.stream().map(EventLoop::thread).distinct().count();
    }

    public NodeUsage measure() {
        DiskSpace space = disk.map(FreeSpace::space).orElse(new DiskSpace(0, 0));
        return new NodeUsage(space.freeBytes(), space.totalBytes(), loadPercent());
    }

    private synchronized int loadPercent() {
        long passedNanos = clock.getAsLong() - measuredAtNanos;
        if (passedNanos > 0) {
            long workedNanos = busyNanos.getAsLong() - busyBeforeNanos;
            double weight = 1 - Math.exp(-(double) passedNanos / DECAY_NANOS);
            load += weight * ((double) workedNanos / passedNanos - load);
            measuredAtNanos += passedNanos;
            busyBeforeNanos += workedNanos;
        }
        return Math.clamp(Math.round(100 * load), 0, 100);
    }
}
