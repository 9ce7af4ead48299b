package dev.stator.server.monitoring;

import dev.stator.protocol.alarms.AlarmKind;
import dev.stator.protocol.alarms.Condition;
import dev.stator.router.metering.MetricHistory;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.server.roles.node.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Supplies the alarms of a process with the faults of its nodes. One thread calls it. */
public final class FaultMonitor implements Supplier<List<Condition>> {
    private final HealthMonitor health;
    private final Consumer<Scrape> otherMetrics;
    private final MetricRecorder recorder;
    private final StatusPollPacer pacer = new StatusPollPacer();
    private long readStep = -1;
    private List<Condition> metricConditions = List.of();

    /**
     * Creates a monitor.
     *
     * @param otherMetrics adds the metrics of the scrub, the archive and the certificates
     * @param recorder receives the nodes' statuses after each poll
     */
    public FaultMonitor(
            HealthMonitor health, Consumer<Scrape> otherMetrics, MetricRecorder recorder) {
        this.recorder = recorder;
        this.health = health;
        this.otherMetrics = otherMetrics;
    }

    @Override
    public List<Condition> get() {
        long second = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        if (second / MetricHistory.FINEST_STEP_SECONDS != readStep) {
            readStep = second / MetricHistory.FINEST_STEP_SECONDS;
            read(second);
        }
        List<Condition> all = new ArrayList<>(health.conditions());
        for (String node : health.unreachable()) {
            all.add(
                    new Condition(
                            AlarmKind.NODE_UNREACHABLE,
                            node,
                            "the node is down or cut off; stop no other node"));
        }
        all.addAll(metricConditions);
        return all;
    }

    /**
     * Polls the nodes if that is due. If a running node does not report its status, the previous
     * conditions stay.
     */
    private void read(long second) {
        if (!pacer.nextStep()) {
            recorder.record(List.of(), second);
            return;
        }
        List<NodeRuntime> running = health.nodes().stream().filter(NodeRuntime::isRunning).toList();
        List<NodeStatus> statuses =
                running.stream().flatMap(node -> node.status().stream()).toList();
        if (statuses.size() == running.size()) {
            Scrape all = new Scrape();
            ProcessMetrics.addReplicas(all, statuses);
            MemberMetrics.addTo(all, statuses, health.reachability());
            HealthMetrics.addTo(all, statuses, health);
            otherMetrics.accept(all);
            metricConditions = MetricAlarms.of(all);
            for (NodeStatus node : statuses) {
                metricConditions =
                        new ReplicaCauses(
                                        node.name(),
                                        node.member().id(),
                                        node.replicas(),
                                        health.reachability())
                                .addTo(metricConditions);
            }
        }
        pacer.onPoll(
                statuses.stream().mapToInt(node -> node.replicas().size()).sum(), metricConditions);
        recorder.record(statuses, second);
    }
}
