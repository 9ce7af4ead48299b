package dev.stator.server.monitoring;

import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.monitoring.metrics.Metric;
import dev.stator.server.monitoring.metrics.Scrape;
import dev.stator.server.roles.node.NodeRuntime;
import dev.stator.storageengine.store.StoreStatus;
import java.util.List;

/** Metrics of the stores on disk, and of the memory budget that sizes their caches. */
public final class StoreMetrics {
    private static final double MICROS_PER_SECOND = 1e6;

    private StoreMetrics() {}

    public static void addTo(Scrape all, List<NodeRuntime> nodes, MemoryBudget memory) {
        for (NodeRuntime node : nodes) {
            node.store().status().ifPresent(store -> addStore(all, store, node.name()));
        }
        all.add(Metric.MEMORY_BUDGET_BYTES, memory.totalBytes());
    }

    private static void addStore(Scrape all, StoreStatus store, String node) {
        all.add(Metric.STORE_GETS, store.gets().count(), node);
        all.add(Metric.STORE_GET_CACHE_HITS, store.gets().cacheHits(), node);
        all.add(Metric.STORE_GET_READ_BYTES, store.gets().readBytes(), node);
        all.add(Metric.STORE_STALL_SECONDS, store.stalledMicros() / MICROS_PER_SECOND, node);
        all.add(Metric.STORE_PENDING_COMPACTION_BYTES, store.pendingCompactionBytes(), node);
        all.add(Metric.STORE_LEVEL0_FILES, store.level0Files(), node);
        all.add(Metric.STORE_BYTES, store.fileBytes(), node);
        all.add(Metric.STORE_BLOCK_CACHE_BYTES, store.cacheBytes(), node);
    }
}
