package dev.stator.server.monitoring.metrics;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The samples of one reading of the metrics. A sample gives the values of its labels in the order
 * of {@link Metric#labels}. One thread uses it.
 */
public final class Scrape {
    private final Map<Metric, List<DataPointSnapshot>> samples;
    private final Labels shared;

    public Scrape() {
        this(new EnumMap<>(Metric.class), Labels.EMPTY);
    }

    private Scrape(Map<Metric, List<DataPointSnapshot>> samples, Labels shared) {
        this.samples = samples;
        this.shared = shared;
    }

    /** Returns a view that gives each sample that it adds the label of a region. */
    public Scrape inRegion(String region) {
        return new Scrape(samples, Labels.of("region", region));
    }

    /** Returns a constant as the value of a label. */
    public static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Adds a sample of a gauge or a counter. */
    public void add(Metric metric, double value, String... labels) {
        Labels named = labelsOf(metric, labels);
        put(
                metric,
                metric.type() == Metric.Type.COUNTER
                        ? CounterDataPointSnapshot.builder().value(value).labels(named).build()
                        : GaugeDataPointSnapshot.builder().value(value).labels(named).build());
    }

    public void add(Metric metric, long value, String... labels) {
        add(metric, (double) value, labels);
    }

    /** Adds 1 for true and 0 for false. */
    public void add(Metric metric, boolean value, String... labels) {
        add(metric, value ? 1 : 0, labels);
    }

    public void addHistogram(
            Metric metric, ClassicHistogramBuckets buckets, double sum, String... labels) {
        put(
                metric,
                HistogramDataPointSnapshot.builder()
                        .classicHistogramBuckets(buckets)
                        .sum(sum)
                        .labels(labelsOf(metric, labels))
                        .build());
    }

    void addSummary(Metric metric, long count, double sum, String... labels) {
        put(
                metric,
                SummaryDataPointSnapshot.builder()
                        .count(count)
                        .sum(sum)
                        .labels(labelsOf(metric, labels))
                        .build());
    }

    private Labels labelsOf(Metric metric, String[] values) {
        return Labels.of(metric.labels(), List.of(values)).merge(shared);
    }

    private void put(Metric metric, DataPointSnapshot sample) {
        samples.computeIfAbsent(metric, _ -> new ArrayList<>()).add(sample);
    }

    public <T extends DataPointSnapshot> List<T> samples(Metric metric, Class<T> type) {
        return samples.getOrDefault(metric, List.of()).stream().map(type::cast).toList();
    }

    MetricSnapshots snapshots() {
        return new MetricSnapshots(samples.keySet().stream().map(this::snapshot).toList());
    }

    private MetricSnapshot snapshot(Metric metric) {
        // The library appends a counter's suffix itself.
        var metadata =
                new MetricMetadata(metric.exposedName().replaceFirst("_total$", ""), metric.help());
        return switch (metric.type()) {
            case COUNTER ->
                    new CounterSnapshot(metadata, samples(metric, CounterDataPointSnapshot.class));
            case GAUGE ->
                    new GaugeSnapshot(metadata, samples(metric, GaugeDataPointSnapshot.class));
            case HISTOGRAM ->
                    new HistogramSnapshot(
                            metadata, samples(metric, HistogramDataPointSnapshot.class));
            case SUMMARY ->
                    new SummarySnapshot(metadata, samples(metric, SummaryDataPointSnapshot.class));
        };
    }

    /** Returns all samples in the text format of Prometheus. */
    public byte[] text() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, snapshots());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }
}
