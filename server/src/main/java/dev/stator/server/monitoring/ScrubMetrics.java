package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.core.wire.ScrubFinding;
import dev.stator.core.wire.ScrubReport;
import dev.stator.server.node.NodeRuntime;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.Locale;

/** Metrics of the scrub. Each node tells of the partitions of which it has a replica with items. */
public final class ScrubMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private ScrubMetrics() {}

    public static void addTo(MetricSnapshots.Builder all, List<NodeRuntime> nodes) {
        GaugeSnapshot.Builder age =
                gauge(
                        "stator_scrub_age_seconds",
                        "The age of the oldest verification among the partitions of a node.");
        GaugeSnapshot.Builder overdue =
                gauge(
                        "stator_scrub_overdue_partitions",
                        "Partitions of a node that were not verified for two periods.");
        GaugeSnapshot.Builder findings =
                gauge(
                        "stator_scrub_findings",
                        "Findings of the scrub in the partitions of a node, by kind.");
        GaugeSnapshot.Builder files =
                gauge(
                        "stator_scrub_damaged_files",
                        "Files of a node that have failed their last check.");
        for (NodeRuntime node : nodes) {
            Labels labels = Labels.of("node", node.name());
            node.scrubs()
                    .ifPresent(reports -> {
                        long oldestMillis =
                                reports.stream().mapToLong(ScrubReport::ageMillis).max().orElse(0);
                        age.dataPoint(point(oldestMillis / MILLIS_PER_SECOND, labels));
                        overdue.dataPoint(
                                point(
                                        (double)
                                                reports.stream()
                                                        .filter(ScrubReport::isOverdue)
                                                        .count(),
                                        labels));
                        for (ScrubFinding.Kind kind : ScrubFinding.Kind.values()) {
                            findings.dataPoint(
                                    point(
                                            (double) count(reports, kind),
                                            labels.add(
                                                    "kind", kind.name().toLowerCase(Locale.ROOT))));
                        }
                    });
            files.dataPoint(point(node.fileReport().damaged().size(), labels));
        }
        List.of(age, overdue, findings, files).forEach(gauge -> all.metricSnapshot(gauge.build()));
    }

    private static long count(List<ScrubReport> reports, ScrubFinding.Kind kind) {
        return reports.stream()
                .flatMap(report -> report.state().findings().stream())
                .filter(finding -> finding.kind() == kind)
                .count();
    }
}
