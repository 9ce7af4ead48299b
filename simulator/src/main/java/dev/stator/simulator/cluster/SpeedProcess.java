package dev.stator.simulator.cluster;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.speed.MeanTime;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.speed.SpeedMonitor;
import dev.stator.replication.NodeId;
import dev.stator.replication.Timing;
import dev.stator.simulator.plant.PlantedBug;
import dev.stator.storagenode.shard.port.TimingPort;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** Runs a node's {@link SpeedMonitor}, and measures the machine for it, as the server does. */
final class SpeedProcess implements TimingPort {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(SpeedMonitor.TICK_MILLIS);
    private static final long PROBE_NANOS_MAX = 100_000_000;

    /** What the server's fixed computation counts on a healthy processor. */
    private static final long WORK_NANOS = 500_000;

    private static final long REPORT_FROM_NANOS = 5_000_000;

    private final ArchiveHost process;
    private final IntSupplier level;
    private final SplittableRandom random;
    private final SpeedMonitor monitor;
    private final MeanTime waits = new MeanTime();
    private final MeanTime syncs = new MeanTime();
    private final MeanTime calls = new MeanTime();
    private long longestWaitNanos;

    /**
     * @param level supplies the feature level that is in force
     */
    SpeedProcess(ArchiveHost process, Timing timing, Consumer<Envelope> send, IntSupplier level) {
        this.level = level;
        this.process = process;
        this.random = process.simulation().split();
        long roundTripNanos =
                process.bug() == PlantedBug.DISTANCE_AS_SLOWNESS ? 0 : timing.roundTripNanos();
        this.monitor =
                new SpeedMonitor(
                        new SpeedMonitor.Setup(process.id(), roundTripNanos, true),
                        send,
                        process.clockNanos());
    }

    void start(List<ClusterNode> nodes) {
        setNodes(nodes);
        probe();
        tick();
    }

    void setNodes(List<ClusterNode> nodes) {
        monitor.setNodes(nodes);
    }

    void receive(NodeId from, SpeedMessage message) {
        monitor.receive(from, message, process.clockNanos());
    }

    NodeSpeeds speeds() {
        return monitor.speeds();
    }

    /** Measures by how much a timer is late, and then how long a sync takes. */
    private void probe() {
        long delayNanos = random.nextLong(PROBE_NANOS_MAX);
        long dueNanos = process.simulation().nowNanos() + delayNanos;
        process.after(
                delayNanos,
                () -> {
                    long nowNanos = process.simulation().nowNanos();
                    waits.add(nowNanos - dueNanos);
                    longestWaitNanos = Math.max(longestWaitNanos, nowNanos - dueNanos);
                    process.after(
                            process.conditions().sync().draw(random),
                            () -> syncs.add(process.simulation().nowNanos() - nowNanos));
                    probe();
                });
    }

    private void tick() {
        if (level.getAsInt() >= FeatureLevel.SLOW_NODES) {
            long waitNanos = waits.takeNanos();
            monitor.tick(
                    new SpeedMonitor.Sample(
                            WORK_NANOS + waitNanos,
                            waitNanos,
                            syncs.takeNanos(),
                            calls.takeNanos(),
                            longestWaitNanos),
                    process.clockNanos());
            longestWaitNanos = 0;
        }
        process.after(process.clock().realNanos(TICK_NANOS), this::tick);
    }

    @Override
    @NotSimulated
    public long queuedNanos() {
        return 0;
    }

    @Override
    @NotSimulated
    public long pausedNanos(long callNanos) {
        return 0;
    }

    @Override
    public long reportFromNanos() {
        return REPORT_FROM_NANOS;
    }

    @Override
    public void served(long callNanos) {
        calls.add(callNanos);
    }
}
