package dev.stator.server.endpoint.heap;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import javax.management.JMException;
import javax.management.ObjectName;

/** The old generation of this virtual machine. */
final class JavaHeap implements Heap {
    /** With every collector, the old generation may take at least this part of the heap. */
    private static final double OLD_PART_MIN = 0.6;

    /** A young generation of a fixed size has room for requests too, so a part of it counts. */
    private static final double OLD_PART_OF_LIMIT = 0.88;

    private final Runtime runtime = Runtime.getRuntime();
    private final double oldBytesMin = runtime.maxMemory() * OLD_PART_MIN;

    @Override
    public double usedAtMost() {
        return (runtime.totalMemory() - runtime.freeMemory()) / oldBytesMin;
    }

    @Override
    public double used() {
        MemoryUsage old = OldGeneration.POOL.getUsage();
        double limit = old.getMax() > 0 ? old.getMax() / OLD_PART_OF_LIMIT : Double.MAX_VALUE;
        return old.getUsed() / Math.min(limit, (double) runtime.maxMemory());
    }

    /** Loading the management classes would delay the first write. */
    private static final class OldGeneration {
        static final MemoryPoolMXBean POOL =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool ->
                                pool.getType() == MemoryType.HEAP
                                        && pool.isUsageThresholdSupported())
                        .reduce((_, older) -> older)
                        .orElseThrow();
    }

    /**
     * Asks for a histogram of the live objects, which begins with a full collection. With the
     * server's flags, {@code System.gc()} only marks, and leaves most garbage where it is.
     */
    @Override
    public void collect() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException _) {
            System.gc();
        }
    }
}
