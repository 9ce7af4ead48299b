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
public final class FaultWatch implements Supplier<List<Condition>> {
    private final HealthWatch health;
    private final Consumer<Scrape> others;
    private final MetricRecorder recorder;
    private final ReadingPace pace = new ReadingPace();
    private long readStep = -1;
    private List<Condition> ofMetrics = List.of();

    /**
     * @param others adds the metrics of scrub, archive and certificates
     * @param recorder gets each reading of the nodes' state
     */
    public FaultWatch(HealthWatch health, Consumer<Scrape> others, MetricRecorder recorder) {
        this.recorder = recorder;
        this.health = health;
        this.others = others;
    }

    @Override
    public List<Condition> get() {
        long second = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        if (second / MetricHistory.FINEST_STEP_SECONDS != readStep) {
            readStep = second / MetricHistory.FINEST_STEP_SECONDS;
            read(second);
        }
        List<Condition> all = new ArrayList<>(health.conditions());
        for (String node : health.unheard()) {
            all.add(
                    new Condition(
                            AlarmKind.NODE_UNREACHABLE,
                            node,
                            "the node is down or cut off; stop no other node"));
        }
        all.addAll(ofMetrics);
        return all;
    }

    /** While a running node does not give its state, the last conditions still hold. */
    private void read(long second) {
        if (!pace.nextStep()) {
            recorder.record(List.of(), second);
            return;
        }
        List<NodeRuntime> running = health.nodes().stream().filter(NodeRuntime::isRunning).toList();
        List<NodeStatus> told = running.stream().flatMap(node -> node.status().stream()).toList();
        if (told.size() == running.size()) {
            Scrape all = new Scrape();
            ProcessMetrics.addReplicas(all, told);
            MemberMetrics.addTo(all, told, health.hearing());
            HealthMetrics.addTo(all, told, health);
            others.accept(all);
            ofMetrics = MetricAlarms.of(all);
            for (NodeStatus node : told) {
                ofMetrics =
                        new ReplicaCauses(
                                        node.name(),
                                        node.member().id(),
                                        node.replicas(),
                                        health.hearing())
                                .addTo(ofMetrics);
            }
        }
        pace.read(told.stream().mapToInt(node -> node.replicas().size()).sum(), ofMetrics);
        recorder.record(told, second);
    }
}
