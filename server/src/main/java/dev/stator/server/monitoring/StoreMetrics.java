package dev.stator.server.monitoring;

import static dev.stator.server.monitoring.ProcessMetrics.gauge;
import static dev.stator.server.monitoring.ProcessMetrics.point;

import dev.stator.server.memory.MemoryBudget;
import dev.stator.server.node.NodeRuntime;
import dev.stator.storage.store.StoreStatus;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Metrics of the stores on disk, and of the memory budget that sizes their caches. */
public final class StoreMetrics {
    private static final double MICROS_PER_SECOND = 1e6;

    private final MetricSnapshots.Builder all;
    private final Map<Labels, StoreStatus> stores = new LinkedHashMap<>();

    private StoreMetrics(MetricSnapshots.Builder all, List<NodeRuntime> nodes) {
        this.all = all;
        for (NodeRuntime node : nodes) {
            node.store().status().ifPresent(of -> stores.put(Labels.of("node", node.name()), of));
        }
    }

    public static void addTo(
            MetricSnapshots.Builder all, List<NodeRuntime> nodes, MemoryBudget memory) {
        new StoreMetrics(all, nodes).add();
        all.metricSnapshot(
                gauge("stator_memory_budget_bytes", "What the process may have resident.")
                        .dataPoint(point((double) memory.totalBytes(), Labels.EMPTY))
                        .build());
    }

    private void add() {
        addCounter(
                "stator_store_gets",
                "Single items that were read from the store.",
                store -> store.gets().count());
        addCounter(
                "stator_store_get_cache_hits",
                "Gets that the memtables and the block cache have answered.",
                store -> store.gets().cacheHits());
        addCounter(
                "stator_store_get_read_bytes",
                "What gets have read from the files of the store.",
                store -> store.gets().readBytes());
        addCounter(
                "stator_store_stall_seconds",
                "For how long writes to the store have waited for flushes and compactions.",
                store -> store.stalledMicros() / MICROS_PER_SECOND);
        addGauge(
                "stator_store_pending_compaction_bytes",
                "What compactions have to write until all levels of the store have their size.",
                StoreStatus::pendingCompactionBytes);
        addGauge(
                "stator_store_level0_files",
                "Files of level 0; writes are slowed down from 20 on.",
                StoreStatus::newestFiles);
        addGauge("stator_store_bytes", "The table files of the store.", StoreStatus::fileBytes);
        addGauge(
                "stator_store_block_cache_bytes",
                "What the block cache of the store holds.",
                StoreStatus::cacheBytes);
    }

    private void addCounter(String name, String help, ToDoubleFunction<StoreStatus> value) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        stores.forEach((labels, store) ->
                counter.dataPoint(
                        CounterDataPointSnapshot.builder()
                                .value(value.applyAsDouble(store))
                                .labels(labels)
                                .build()));
        all.metricSnapshot(counter.build());
    }

    private void addGauge(String name, String help, ToDoubleFunction<StoreStatus> value) {
        GaugeSnapshot.Builder gauge = gauge(name, help);
        stores.forEach(
                (labels, store) -> gauge.dataPoint(point(value.applyAsDouble(store), labels)));
        all.metricSnapshot(gauge.build());
    }
}
