package dev.stator.server.monitoring;

import dev.stator.archive.objects.CountingObjectStore;
import dev.stator.protocol.archive.ArchiveReport.Spool;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.archive.NodeArchive;
import dev.stator.server.roles.node.NodeRuntime;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Metrics of the archive. Each node reports its spool. The node that runs the archiver also reports
 * the archive as a whole.
 */
public final class ArchiveMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double MICROS_PER_SECOND = 1e6;

    private ArchiveMetrics() {}

    public static void addTo(Scrape all, List<NodeRuntime> nodes, CountingObjectStore store) {
        for (NodeRuntime node : nodes) {
            node.archive()
                    .filter(_ -> node.isRunning())
                    .ifPresent(archive -> addNode(all, archive, node.name(), node.agreedMillis()));
        }
        for (CountingObjectStore.Request kind : CountingObjectStore.Request.values()) {
            all.add(Metric.ARCHIVE_REQUESTS, store.requests(kind), Scrape.word(kind));
        }
        all.add(Metric.ARCHIVE_FAILED_REQUESTS, store.failures());
        all.add(Metric.ARCHIVE_WRITTEN_BYTES, store.writtenBytes());
        all.add(Metric.ARCHIVE_READ_BYTES, store.readBytes());
    }

    private static void addNode(Scrape all, NodeArchive archive, String node, long nowMillis) {
        Spool spool = archive.report().spool();
        Optional<ArchiveStatus> archiver = archive.status();
        String errors = spool.lastError() + archiver.map(ArchiveStatus::lastError).orElse("");
        all.add(Metric.ARCHIVE_FAILING, !errors.isEmpty(), node);
        all.add(Metric.ARCHIVE_SPOOL_BYTES, spool.bytes(), node);
        all.add(Metric.ARCHIVE_SPOOL_AGE_SECONDS, spool.ageMillis() / MILLIS_PER_SECOND, node);
        all.add(Metric.ARCHIVE_SPOOL_LOST_BYTES, spool.lostBytes(), node);
        archiver.ifPresent(status -> {
            long gaps = status.windows().stream().mapToInt(each -> each.gaps().size()).sum();
            long open = status.findings().stream().filter(ArchiveStatus.Finding::isOpen).count();
            all.add(
                    Metric.ARCHIVE_LAG_SECONDS,
                    lagSeconds(archive.slowestMicros(), nowMillis),
                    node);
            all.add(Metric.ARCHIVE_STORED_BYTES, status.manifest().storedBytes(), node);
            all.add(Metric.ARCHIVE_GAPS, gaps, node);
            all.add(Metric.ARCHIVE_OPEN_FINDINGS, open, node);
            all.add(
                    Metric.ARCHIVE_CLOCK_GAP_OPEN,
                    status.findings().stream()
                            .anyMatch(each ->
                                    each.isOpen()
                                            && each.kind()
                                                    == ArchiveStatus.Finding.Kind.LATE_WRITE),
                    node);
        });
    }

    /**
     * Returns the age of the latest restorable time, or NaN while the archiver cannot read the
     * manifest.
     */
    private static double lagSeconds(OptionalLong latestMicros, long nowMillis) {
        double nowSeconds = nowMillis / MILLIS_PER_SECOND;
        return latestMicros.isEmpty()
                ? Double.NaN
                : Math.max(0, nowSeconds - latestMicros.getAsLong() / MICROS_PER_SECOND);
    }
}
