package dev.stator.server.monitoring;

import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.ArrayList;
import java.util.List;

/** Metrics of the scrub. Each node reports the partitions of which it has a storage replica. */
public final class ScrubMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;

    private ScrubMetrics() {}

    public static void addTo(Scrape all, List<NodeRuntime> nodes) {
        for (NodeRuntime node : nodes) {
            node.scrubs().ifPresent(reports -> addReports(all, reports, node.name()));
            all.add(Metric.SCRUB_DAMAGED_FILES, node.fileReport().damaged().size(), node.name());
        }
    }

    private static void addReports(Scrape all, List<ScrubReport> reports, String node) {
        long oldestMillis = reports.stream().mapToLong(ScrubReport::ageMillis).max().orElse(0);
        long overdue = reports.stream().filter(ScrubReport::isOverdue).count();
        all.add(Metric.SCRUB_AGE_SECONDS, oldestMillis / MILLIS_PER_SECOND, node);
        all.add(Metric.SCRUB_OVERDUE_PARTITIONS, overdue, node);
        List<ScrubFinding> findings = new ArrayList<>();
        reports.forEach(report -> findings.addAll(report.state().findings()));
        for (ScrubFinding.Kind kind : ScrubFinding.Kind.values()) {
            long count = findings.stream().filter(finding -> finding.kind() == kind).count();
            all.add(Metric.SCRUB_FINDINGS, count, node, Scrape.word(kind));
        }
    }
}
