package dev.stator.server.monitoring.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.management.MemoryUsage;

/** Metrics of the JVM and its process. */
public final class JvmMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private JvmMetrics() {}

    public static void addTo(Scrape all) {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        addMemory(all, memory.getHeapMemoryUsage(), "heap");
        addMemory(all, memory.getNonHeapMemoryUsage(), "nonheap");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            all.addSummary(
                    Metric.JVM_GC_COLLECTION_SECONDS,
                    Math.max(collector.getCollectionCount(), 0),
                    collector.getCollectionTime() / MILLIS_PER_SECOND,
                    collector.getName());
        }
        all.add(Metric.JVM_THREADS_CURRENT, ManagementFactory.getThreadMXBean().getThreadCount());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean os) {
            all.add(Metric.PROCESS_CPU_SECONDS, os.getProcessCpuTime() / NANOS_PER_SECOND);
            all.add(Metric.PROCESS_OPEN_FDS, os.getOpenFileDescriptorCount());
        }
    }

    private static void addMemory(Scrape all, MemoryUsage usage, String area) {
        all.add(Metric.JVM_MEMORY_USED_BYTES, usage.getUsed(), area);
        all.add(Metric.JVM_MEMORY_COMMITTED_BYTES, usage.getCommitted(), area);
        all.add(Metric.JVM_MEMORY_MAX_BYTES, usage.getMax(), area);
    }
}
