package dev.stator.server.monitoring;

import dev.stator.core.routing.Overload;
import dev.stator.server.metrics.RequestMeter;
import dev.stator.server.node.NodeRuntime;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Locale;

/** Metrics of the requests that a process has refused under load. */
final class OverloadMetrics {
    private OverloadMetrics() {}

    static void addTo(
            MetricSnapshots.Builder all, List<RequestMeter> meters, List<NodeRuntime> nodes) {
        CounterSnapshot.Builder requests =
                CounterSnapshot.builder()
                        .name("stator_overload_refusals")
                        .help("Requests that were refused under load, with nothing done.");
        for (Overload cause : Overload.values()) {
            long count = meters.stream().mapToLong(meter -> meter.refusals(cause)).sum();
            requests.dataPoint(
                    point(count, Labels.of("cause", cause.name().toLowerCase(Locale.ROOT))));
        }
        all.metricSnapshot(requests.build());
        CounterSnapshot.Builder calls =
                CounterSnapshot.builder()
                        .name("stator_overload_dropped_calls")
                        .help(
                                "Calls of routers that waited too long for a node, and were not begun.");
        for (NodeRuntime node : nodes) {
            calls.dataPoint(point(node.refusedCalls(), Labels.of("node", node.name())));
        }
        all.metricSnapshot(calls.build());
    }

    private static CounterDataPointSnapshot point(long count, Labels labels) {
        return CounterDataPointSnapshot.builder().value((double) count).labels(labels).build();
    }
}
