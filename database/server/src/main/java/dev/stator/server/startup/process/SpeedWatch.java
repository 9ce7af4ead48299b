package dev.stator.server.startup.process;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.SpeedMessage;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.protocol.nodes.Slowness;
import dev.stator.protocol.speed.NodeSpeeds;
import dev.stator.protocol.speed.SpeedMonitor;
import dev.stator.replication.NodeId;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.monitoring.slow.ProcessPauses;
import dev.stator.server.network.transport.Transport;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs the {@link SpeedMonitor} of {@code stator node} on the thread of the connections between
 * nodes, and turns its findings into metrics and alarms. Any thread may call it.
 */
final class SpeedWatch {
    private final SpeedMonitor monitor;
    private final String name;
    private volatile List<ClusterNode> nodes = List.of();
    private volatile NodeSpeeds speeds = NodeSpeeds.ALL_FAST;

    SpeedWatch(NodeId self, String name, Settings settings, Transport direct) {
        this.name = name;
        var setup =
                new SpeedMonitor.Setup(
                        self,
                        TimeUnit.MILLISECONDS.toNanos(settings.get(Setting.ZONE_ROUND_TRIP_MILLIS)),
                        settings.get(Setting.AVOID_IF_SLOW));
        this.monitor = new SpeedMonitor(setup, direct::send, System.nanoTime());
    }

    /** Starts to measure, and returns what stops it. */
    AutoCloseable start(io.netty.channel.EventLoop thread, NodeRuntime runtime) {
        ProcessorProbe probe = new ProcessorProbe(thread);
        AutoCloseable probing = ProcessPauses.ofProcess().watch(probe::onWake);
        Future<?> ticks =
                thread.scheduleWithFixedDelay(
                        () -> tick(probe, runtime),
                        SpeedMonitor.TICK_MILLIS,
                        SpeedMonitor.TICK_MILLIS,
                        TimeUnit.MILLISECONDS);
        return () -> {
            ticks.cancel(false);
            probing.close();
        };
    }

    private synchronized void tick(ProcessorProbe probe, NodeRuntime runtime) {
        if (runtime.featureLevel() >= FeatureLevel.SLOW_NODES) {
            var sample =
                    new SpeedMonitor.Sample(
                            probe.takeProcessorNanos(),
                            probe.takeTurnNanos(),
                            runtime.takeSyncNanos(),
                            runtime.takeCallNanos(),
                            probe.takeStallNanos());
            monitor.tick(sample, System.nanoTime());
            speeds = monitor.speeds();
        }
    }

    synchronized void receive(NodeId from, SpeedMessage message) {
        monitor.receive(from, message, System.nanoTime());
        speeds = monitor.speeds();
    }

    synchronized void setNodes(List<ClusterNode> present) {
        nodes = present;
        monitor.setNodes(present);
    }

    NodeSpeeds speeds() {
        return speeds;
    }

    /** Every process raises the alarm, since the slow one may not be heard. */
    List<Condition> conditions() {
        Map<NodeId, Slowness> slow = speeds.slow();
        return nodes.stream()
                .flatMap(node ->
                        Stream.ofNullable(slow.get(node.node()))
                                .map(slowness ->
                                        new Condition(
                                                AlarmKind.NODE_SLOW,
                                                node.name(),
                                                slowness.description())))
                .toList();
    }

    synchronized void addTo(Scrape all) {
        for (Slowness.Cause cause : Slowness.Cause.values()) {
            long micros = monitor.speed().micros(cause);
            if (micros > 0) {
                all.add(Metric.NODE_LATENCY_SECONDS, micros / 1e6, name, cause.word());
            }
        }
    }
}
