package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.core.wire.ArchiveReport.Spool;
import dev.stator.core.wire.ArchiveStatus;
import dev.stator.server.node.NodeRuntime;
import dev.stator.storage.archive.objects.CountingObjectStore;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.ToDoubleFunction;

/**
 * Metrics of the archive. Each node tells of its spool, and the node that runs the archivist of the
 * archive as a whole.
 */
public final class ArchiveMetrics {
    private static final double MILLIS_PER_SECOND = 1e3;
    private static final double MICROS_PER_SECOND = 1e6;

    private ArchiveMetrics() {}

    public static void addTo(
            MetricSnapshots.Builder all, List<NodeRuntime> nodes, CountingObjectStore store) {
        Map<Labels, Spool> spools = new LinkedHashMap<>();
        Map<Labels, ArchiveStatus> archivists = new LinkedHashMap<>();
        Map<Labels, OptionalLong> slowest = new LinkedHashMap<>();
        for (NodeRuntime node : nodes) {
            Labels labels = Labels.of("node", node.name());
            node.archive()
                    .filter(_ -> node.isRunning())
                    .ifPresent(archive -> {
                        spools.put(labels, archive.report().spool());
                        archive.status()
                                .ifPresent(status -> {
                                    archivists.put(labels, status);
                                    slowest.put(labels, archive.slowestMicros());
                                });
                    });
        }
        addSpools(all, spools);
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_lag_seconds",
                        "The age of the latest restorable time of the table that is furthest behind.",
                        slowest,
                        ArchiveMetrics::lagSeconds));
        addArchivists(all, archivists);
        addRequests(all, store);
        Map<Labels, String> errors = new LinkedHashMap<>();
        spools.forEach((node, spool) -> errors.put(node, spool.lastError()));
        archivists.forEach(
                (node, status) -> errors.merge(node, status.lastError(), String::concat));
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_failing",
                        "1 while the uploads or the archivist of a node fail.",
                        errors,
                        error -> error.isEmpty() ? 0 : 1));
    }

    private static void addSpools(MetricSnapshots.Builder all, Map<Labels, Spool> spools) {
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_spool_bytes",
                        "What waits in a node's spool for an upload.",
                        spools,
                        spool -> (double) spool.bytes()));
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_spool_age_seconds",
                        "For how long the oldest of it has waited.",
                        spools,
                        spool -> spool.ageMillis() / MILLIS_PER_SECOND));
        all.metricSnapshot(
                counterOf(
                        "stator_archive_spool_lost_bytes",
                        "What has given way to the bound of a node's spool.",
                        spools,
                        spool -> (double) spool.lostBytes()));
    }

    private static void addArchivists(
            MetricSnapshots.Builder all, Map<Labels, ArchiveStatus> archivists) {

        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_stored_bytes",
                        "The size of the archive's layers.",
                        archivists,
                        status -> (double) status.manifest().storedBytes()));
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_gaps",
                        "Gaps in the windows of all tables.",
                        archivists,
                        status ->
                                status.windows().stream()
                                        .mapToInt(each -> each.gaps().size())
                                        .sum()));
        all.metricSnapshot(
                gaugeOf(
                        "stator_archive_open_findings",
                        "Findings in the archive that are still open.",
                        archivists,
                        status ->
                                (double)
                                        status.findings().stream()
                                                .filter(ArchiveStatus.Finding::isOpen)
                                                .count()));
    }

    /** Is not a number while the archivist cannot read the manifest. */
    private static double lagSeconds(OptionalLong latestMicros) {
        double nowSeconds = System.currentTimeMillis() / MILLIS_PER_SECOND;
        return latestMicros.isEmpty()
                ? Double.NaN
                : Math.max(0, nowSeconds - latestMicros.getAsLong() / MICROS_PER_SECOND);
    }

    private static void addRequests(MetricSnapshots.Builder all, CountingObjectStore store) {
        Map<Labels, Long> requests = new LinkedHashMap<>();
        for (CountingObjectStore.Request kind : CountingObjectStore.Request.values()) {
            requests.put(
                    Labels.of("kind", kind.name().toLowerCase(Locale.ROOT)), store.requests(kind));
        }
        all.metricSnapshot(
                counterOf(
                        "stator_archive_requests",
                        "Requests to the object store.",
                        requests,
                        Long::doubleValue));
        all.metricSnapshot(
                counterOf(
                        "stator_archive_failed_requests",
                        "Requests that the object store has refused or not answered.",
                        Map.of(Labels.EMPTY, store.failures()),
                        Long::doubleValue));
        all.metricSnapshot(
                counterOf(
                        "stator_archive_written_bytes",
                        "Bytes written to the object store.",
                        Map.of(Labels.EMPTY, store.writtenBytes()),
                        Long::doubleValue));
        all.metricSnapshot(
                counterOf(
                        "stator_archive_read_bytes",
                        "Bytes read from the object store.",
                        Map.of(Labels.EMPTY, store.readBytes()),
                        Long::doubleValue));
    }

    private static <T> GaugeSnapshot gaugeOf(
            String name, String help, Map<Labels, T> sources, ToDoubleFunction<T> value) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        sources.forEach(
                (labels, source) -> gauge.dataPoint(point(value.applyAsDouble(source), labels)));
        return gauge.build();
    }

    private static <T> CounterSnapshot counterOf(
            String name, String help, Map<Labels, T> sources, ToDoubleFunction<T> value) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        sources.forEach((labels, source) ->
                counter.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value(value.applyAsDouble(source))
                                .labels(labels)
                                .build()));
        return counter.build();
    }
}
